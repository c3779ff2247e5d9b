import { describe, expect, onTestFinished, test } from "vitest";
import { fenceRequest } from "@quorate/policy-engine";
import {
  BmcStage,
  confirmDuringRetries,
  fenceDuringRetries,
  hangAfterReboot,
  pauseAfterReboot,
} from "./directed/slow-bmc-scenarios.ts";
import { replace } from "./faults/patch-methods.ts";
import { Outlets } from "./world/outlets.ts";

const PAIR = { nodes: 2, twoNodes: true };
const BMCS = [
  { habit: "refuses-on", lastsMs: 5_000, offMs: 200 },
  { habit: "lags", lastsMs: 30_000, offMs: 32_500 },
  { habit: "refuses-second-off", lastsMs: 12_000, offMs: 13_500 },
  { habit: "busy", lastsMs: 3_000, offMs: 3_500 },
  { habit: "drops-status", lastsMs: 0, offMs: 5_500 },
] as const;

describe.each([{ nodes: 3 }, PAIR])("$nodes nodes", (options) => {
  test.each(BMCS)("$habit: the first attempt reboots the node", ({ habit, lastsMs, offMs }) => {
    const stage = new BmcStage(habit, lastsMs, options);
    stage.failOver();
    const [fence, ...others] = stage.dc.engine!.replica.fences;
    expect([fence!.outcome, others]).toEqual(["succeeded", []]);
    expect(fence!.detail).not.toContain("attempt");
    expect(fence!.endedAtMs! - fence!.startedAtMs).toBeLessThan(offMs);
    stage.awaitReturn(15_000);
  });

  test("a newer fencing ends the retries", () => {
    expect(() => fenceDuringRetries(options)).not.toThrow();
  });
});

test.each([hangAfterReboot, pauseAfterReboot, confirmDuringRetries])("two nodes: %o", (run) => {
  expect(() => run(PAIR)).not.toThrow();
});

test.each(BMCS)("$habit: the node with the resources wins a split", ({ habit, lastsMs, offMs }) => {
  const stage = new BmcStage(habit, lastsMs, PAIR);
  const winner = stage.node("n1");
  stage.cutOff(winner);
  stage.forbid("n1 is switched off", offMs + 12_000, () => !winner.powered);
  expect(winner.engine!.replica.nodes.get("n2")!.condition).toBe("fenced");
});

test("a rebooted node yields for as long as its stale status holds up the peer", () => {
  const stage = new BmcStage("lags", 25_000, PAIR);
  const [winner, loser] = [stage.node("n1"), stage.node("n2")];
  loser.powerOff();
  stage.await("n2 is not back", 45_000, () => loser.engine?.twoNodes?.phase === "ready");
  stage.run(1_000);
  stage.cutOff(winner);
  stage.forbid("n1 is switched off", 30_000, () => !winner.powered);
  expect(loser.powered).toBe(false);
});

test("the stale off of a device that did not switch confirms no fencing", () => {
  const boardSeesSupply = replace(Outlets, "isOn", (original) => {
    return function (this: Outlets, device, node, lagMs = 0) {
      const seen = device === "board" && lagMs > 0 ? [device, "right"] : [device];
      return seen.every((id) => original.call(this, id, node, lagMs));
    };
  });
  onTestFinished(boardSeesSupply);
  const stage = new BmcStage("lags", 10_000, { layout: "levels" });
  const { victim, world } = stage;
  stage.failOver();
  stage.awaitReturn(10_000);
  world.power.fail("left", "login");
  victim.pause({ lastsMs: 200_000, stopsClock: false, buffered: 0, readsFirst: true });
  stage.await("n1 is not switched off", 30_000, () => !victim.powered);
  expect(world.power.isOff("board", "n1")).toBe(true);
});

test("a new DC continues the retries, for both power supplies", () => {
  const stage = new BmcStage("refuses-on", 10_000, { nodes: 5, layout: "pair" });
  stage.failOver();
  stage.dc.powerOff();
  stage.await("n1 stays off", 30_000, () => stage.victim.powered);
  stage.run(3_000);
  expect(["left", "right"].filter((id) => stage.world.power.isOff(id, "n1"))).toEqual([]);
});

test("a reboot that still polls does not undo the fencing of the next boot", () => {
  const stage = new BmcStage("lags", 0);
  const { victim, world } = stage;
  world.power.fail("pdu", "idle");
  victim.powerOff();
  stage.run(15_000);
  world.power.healAll();
  victim.powerOn();
  stage.await("n1 is not back", 10_000, () => stage.condition === "member");
  const order = { action: "off", by: "root" } as const;
  stage.send(stage.dc, (about) => fenceRequest(order, { ...about, node: "n1" }));
  stage.await("n1 is not switched off", 5_000, () => !victim.powered);
  stage.run(5_000);
  expect(victim.powered).toBe(false);
});

test("after 90 s of retries a problem is raised, until the node is back", () => {
  const stage = new BmcStage("refuses-on", Infinity, { ...PAIR, backgroundTasks: true });
  const reports = (): number =>
    stage.dc.engine!.replica.outbox.filter(({ data }) =>
      Object.values(data).includes("power-on-failed"),
    ).length;
  stage.failOver();
  stage.await("no problem is raised", 150_000, () => reports() === 1);
  const ons = stage.world.power.commands.filter(({ action }) => action === "on");
  expect(ons.at(-1)!.atMs - ons[0]!.atMs).toBeGreaterThan(90_000);
  stage.victim.powerOn();
  stage.await("the problem stays", 90_000, () => reports() === 2);
});

test("a quick device gets one on, and its off is trusted again at once", () => {
  const stage = new BmcStage("lags", 0, { pauseToleranceMs: 6_000 });
  const { power } = stage.world;
  stage.failOver();
  stage.awaitReturn(10_000);
  expect(power.commands.map(({ action }) => action)).toEqual(["off", "on"]);
  power.unplug("n1");
  stage.victim.powerOff();
  stage.await("n1 is not fenced", 2_000, () => stage.condition === "fenced");
});
