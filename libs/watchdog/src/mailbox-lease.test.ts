import { expect, test } from "vitest";
import { type LeaseStatus, WatchdogCore, type WatchdogNoticeRequest } from "./watchdog-core.ts";

/**
 * Runs a script on an armed node, and returns what each `fed?` and `notice?` found. Steps:
 * - `+MS`: time passes. `claim:D`, `clear:D`, `fatal`: events of the mailbox on device D.
 * - `replace`: the path of device 1 now leads to disk 0.
 * - `ask`: a tick that queries the cluster. `commit`: the notice in that query is committed.
 * - `member`, `sentenced`: an answer, with the committed notice.
 */
function trace(devices: number, script: string): string {
  const core = new WatchdogCore({ leaseMs: 10_000, timeoutMs: 5_000, sbdDeviceCount: devices });
  let nowMs = 0;
  let asked: WatchdogNoticeRequest = { number: 0, resetsWithinMs: null };
  let committed = asked;
  const found: string[] = [];
  const tick = (): boolean => {
    const effects = core.step({ kind: "tick" }, nowMs);
    for (const effect of effects) if (effect.kind === "ask") asked = effect.noticeRequest;
    return effects.some(({ kind }) => kind === "pet");
  };
  for (const step of `member armed ${script}`.split(" ")) {
    const [verb = "", device = "0"] = step.split(":");
    const mailbox = { uuid: device.repeat(36), slot: 7 };
    if (verb.startsWith("+")) nowMs += Number(verb);
    if (verb === "armed") core.step({ kind: "armed", timeoutMs: 5_000 }, nowMs);
    if (verb === "claim") core.step({ kind: "mailboxClaimed", device: +device, mailbox }, nowMs);
    if (verb === "replace") core.step({ kind: "mailboxClaimed", device: 1, mailbox }, nowMs);
    if (verb === "clear") core.step({ kind: "mailboxClear", mailbox, readAtMs: nowMs }, nowMs);
    if (verb === "fatal") core.step({ kind: "mailboxFatal", description: "reset" }, nowMs);
    if (verb === "ask") nowMs += 1_000;
    if (verb === "ask") tick();
    if (verb === "commit") committed = asked;
    if (verb === "fed?") found.push(tick() ? "fed" : "starved");
    if (verb === "notice?") found.push(asked.sbd?.replaceAll(/(\d)\1{35}:7/g, "$1") ?? "plain");
    if (verb === "member" || verb === "sentenced") {
      const { resetsWithinMs: announcedMs, sbd } = committed;
      const notice = { announcedMs, ...(sbd === undefined ? {} : { announcedSbd: sbd }) };
      const standing: LeaseStatus = verb;
      core.step({ kind: "answer", askedAtMs: nowMs, standing, ...notice }, nowMs);
    }
  }
  return found.join(" ");
}

const SETTLE = "ask commit member";

test.each([
  {
    name: "a clear mailbox keeps a node without quorum alive, for 2 s from each read",
    devices: 1,
    script: `claim:0 ${SETTLE} notice? +60000 clear:0 +1999 fed? +1 fed? clear:0 fed?`,
    want: "12000ms/1/0 fed starved fed",
  },
  {
    name: "a lease keeps a node without disks alive",
    devices: 1,
    script: `claim:0 ${SETTLE} +60000 member fed?`,
    want: "fed",
  },
  {
    name: "a mailbox does not count before the notice is seen to be committed",
    devices: 1,
    script: "claim:0 ask commit +60000 clear:0 fed?",
    want: "starved",
  },
  {
    name: "one of two mailboxes is enough",
    devices: 2,
    script: `claim:0 claim:1 ${SETTLE} +60000 clear:1 fed?`,
    want: "fed",
  },
  {
    name: "two of three mailboxes are needed",
    devices: 3,
    script: `claim:0 claim:1 claim:2 ${SETTLE} +60000 clear:1 fed? clear:2 fed?`,
    want: "starved fed",
  },
  {
    name: "a message ends the feeding for good, despite a lease",
    devices: 1,
    script: `claim:0 ${SETTLE} fatal fed? member clear:0 fed?`,
    want: "starved starved",
  },
  {
    name: "a fence intent ends the feeding, despite a clear mailbox",
    devices: 1,
    script: `claim:0 ${SETTLE} sentenced clear:0 fed?`,
    want: "starved",
  },
  {
    name: "a notice changes only after the previous one is committed",
    devices: 2,
    script: "ask notice? claim:1 ask notice? commit member ask notice?",
    want: "12000ms/2 12000ms/2 12000ms/2/1",
  },
  {
    name: "a disk that is being replaced in the notice does not count",
    devices: 1,
    script: `claim:1 ${SETTLE} replace ask notice? +60000 clear:0 fed? +2000 clear:1 fed?`,
    want: "12000ms/1/0 starved starved",
  },
])("$name", ({ devices, script, want }) => expect(trace(devices, script)).toBe(want));
