import { parseCib } from "@quorate/cib";
import type { WatchdogNoticeRequest } from "@quorate/watchdog";
import { expect, test } from "vitest";
import {
  type Replica,
  applyCommand,
  createReplica,
  nodeState,
  transientAttributes,
} from "@quorate/replica";
import { watchdogNotice, watchdogView } from "./watchdog-reset-promise.ts";

const BOOT = { node: "a", bootId: "a1" };

/** a and b are members, with boot ids a1 and b1. */
function cluster(): Replica {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
    <cluster_property_set id="o"></cluster_property_set></crm_config><nodes/><resources/>
    <constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("not a CIB");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  view(replica, "a1");
  return replica;
}

function view(replica: Replica, bootId: string): void {
  const members = [BOOT, { node: "b", bootId: "b1" }].map((one) =>
    one.node === "a" ? { ...one, bootId } : one,
  );
  apply(replica, { kind: "view", atMs: 1, dc: "b", members, gone: [] });
}

function apply(replica: Replica, command: Parameters<typeof applyCommand>[2]): void {
  expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
}

function say(replica: Replica, noticeRequest: WatchdogNoticeRequest, session = "s"): boolean {
  const command = watchdogNotice(replica, BOOT, { session, noticeRequest, atMs: 1 });
  if (command !== null) apply(replica, command);
  return command !== null;
}

test("a member's notice is written once, and applies only to its boot", () => {
  const replica = cluster();
  expect(watchdogView(replica, BOOT)).toEqual({
    standing: "member",
    announcedMs: null,
    acceptsSbd: true,
  });
  expect(say(replica, { number: 0, resetsWithinMs: null })).toBe(false);
  expect(say(replica, { number: 1, resetsWithinMs: 20_000 })).toBe(true);
  expect(watchdogView(replica, BOOT)).toEqual({
    standing: "member",
    announcedMs: 20_000,
    acceptsSbd: true,
  });
  expect(say(replica, { number: 1, resetsWithinMs: 20_000 })).toBe(false);
  const other = watchdogView(replica, { node: "a", bootId: "a2" });
  expect(other).toEqual({ standing: "out", announcedMs: null, acceptsSbd: true });
});

test("a late duplicate does not restore a withdrawn notice", () => {
  const replica = cluster();
  const late = watchdogNotice(replica, BOOT, {
    session: "s",
    noticeRequest: { number: 1, resetsWithinMs: 20_000 },
    atMs: 1,
  });
  say(replica, { number: 1, resetsWithinMs: 20_000 });
  say(replica, { number: 2, resetsWithinMs: null });
  apply(replica, late!);
  expect(watchdogView(replica, BOOT).announcedMs).toBeNull();
});

test("a fence intent is reported at once and permanently", () => {
  const replica = cluster();
  say(replica, { number: 1, resetsWithinMs: 20_000 });
  const about = {
    fenceId: "f",
    target: "a",
    bootId: "a1",
    action: "reboot",
    gateway: "b",
  } as const;
  apply(replica, { kind: "fenceStarted", atMs: 2, ...about, devices: ["watchdog"], reason: "" });
  expect(watchdogView(replica, BOOT).standing).toBe("sentenced");
  const ended = { fenceId: "f", outcome: "succeeded", device: "watchdog", detail: "" } as const;
  apply(replica, { kind: "fenceEnded", atMs: 3, ...ended });
  view(replica, "a2");
  expect(watchdogView(replica, BOOT).standing).toBe("sentenced");
});

test("a reboot clears the notice", () => {
  const replica = cluster();
  say(replica, { number: 1, resetsWithinMs: 20_000 });
  view(replica, "a2");
  const standing = watchdogView(replica, { node: "a", bootId: "a2" });
  expect(standing).toEqual({ standing: "member", announcedMs: null, acceptsSbd: true });
});

test("a withdrawn notice leaves a marker until the device is disarmed", () => {
  const replica = cluster();
  const value = () => transientAttributes(nodeState(replica.cib, "a")!).get("quorate-watchdog");
  say(replica, { number: 1, resetsWithinMs: 20_000 });
  expect(say(replica, { number: 2, resetsWithinMs: null, isDisarming: true })).toBe(true);
  expect(say(replica, { number: 2, resetsWithinMs: null, isDisarming: true })).toBe(false);
  expect([watchdogView(replica, BOOT).announcedMs, value()]).toEqual([null, "disarming/a1"]);
  expect(say(replica, { number: 2, resetsWithinMs: null })).toBe(true);
  expect(value()).toBeUndefined();
});
