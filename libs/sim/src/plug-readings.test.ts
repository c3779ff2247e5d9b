/** The readings of plugs in whole clusters. device-mutations.ts has further scenarios. */
import { Prng } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import {
  AFTER_LAG_MS,
  HANG,
  type PlugOptions,
  PlugStage,
  hangBehindOnlyOutlet,
  hangBehindUnusedOutlet,
} from "./directed/plug-scenarios.ts";
import { Stage } from "./directed/stage.ts";
import { groupsOn } from "./faults/two-node-script.ts";
import { type DevicePlan, type Layout, devicePlan } from "./world/fence-device-wiring.ts";
import { SlowBmc } from "./world/slow-bmc.ts";
import { QUICK_TIMING } from "./world/timing.ts";

const TWO_NODES = { nodes: 2, twoNodes: true };

function disproved({ dc }: PlugStage): number {
  return dc.engine!.replica.plugs.get("n1")!.filter(({ isDisproved }) => isDisproved).length;
}

test.each([hangBehindOnlyOutlet, hangBehindUnusedOutlet])("two nodes: %o", (scenario) => {
  expect(() => scenario(TWO_NODES)).not.toThrow();
});

describe.each([{ nodes: 3 }, TWO_NODES])("$nodes nodes", (size) => {
  test("a loss of power just after the join does not wait for the tolerance or a lag", () => {
    const stage = new PlugStage([], { ...size, pauseToleranceMs: 10_000 });
    stage.world.power.unplug("n1");
    stage.node("n1").powerOff();
    stage.await("g0 has not moved", 4_000, () => stage.hasMoved);
    expect(disproved(stage)).toBe(0);
  });
});

test("a node that is missing at a cold start is fenced without a lag", () => {
  const stage = new PlugStage([]);
  for (const node of stage.nodes) node.powerOff();
  stage.world.power.unplug("n1");
  for (const name of ["n2", "n3"]) stage.node(name).powerOn();
  const withinMs = QUICK_TIMING.initialDeadTimeMs + 8_000;
  expect(() => stage.await("g0 has not moved", withinMs, () => stage.hasMoved)).not.toThrow();
});

test("the periodic check finds supplies that are off one by one, and then both", () => {
  const timing = { ...QUICK_TIMING, deviceCheckIntervalMs: 10_000 };
  const stage = new PlugStage([], { layout: "pair", backgroundTasks: true, timing });
  const { power } = stage.world;
  power.miswired.add("n1");
  stage.run(AFTER_LAG_MS);
  power.switchByHand("right", "n1", false);
  stage.run(20_000);
  power.switchByHand("right", "n1", true);
  power.switchByHand("left", "n1", false);
  stage.run(20_000);
  expect(disproved(stage)).toBe(0);
  power.switchByHand("right", "n1", false);
  stage.run(20_000);
  expect(disproved(stage)).toBe(2);
});

test("a settled cluster reads no plug", () => {
  const stage = new PlugStage([], { layout: "levels" });
  stage.run(2_000);
  let requests = 0;
  stage.world.power.slowness = () => {
    requests += 1;
    return 0;
  };
  stage.run(AFTER_LAG_MS);
  expect([requests, stage.dc.engine!.replica.plugs.get("n3")!.length]).toEqual([0, 3]);
});

test("after a power-on by hand, a stale status does not confirm an off that is ignored", () => {
  const stage = new PlugStage([]);
  const { power } = stage.world;
  const victim = stage.node("n1");
  victim.powerOff();
  stage.await("g0 has not moved", 10_000, () => stage.hasMoved);
  stage.run(40_000);
  power.fail("pdu", "stale", 40_000);
  victim.powerOn();
  const condition = (): string | undefined =>
    stage.node("n2").engine!.replica.nodes.get("n1")?.condition;
  stage.await("n1 is not back", 10_000, () => condition() === "member");
  power.spoil("pdu", "n1", { isUnused: false, isLocked: true });
  stage.hang();
  stage.run(30_000);
  expect(condition()).toBe("fencing");
});

describe("an unused outlet that has not been read", () => {
  const rebooting = (layout: Layout): DevicePlan =>
    devicePlan({ layout, action: "reboot", initialNodes: [], prng: new Prng(1) });
  const head = '<instance_attributes id="pdu-parameters">';
  const cycle = `${head}<nvpair id="cycle" name="pcmk_reboot_action" value="cycle"/>`;

  test.each<[string, string, PlugOptions]>([
    ["alone", "pdu", { plan: rebooting("one") }],
    ["of one of two nodes", "pdu", TWO_NODES],
    ["with a cycle", "pdu", { plan: rebooting("one"), edit: (cib) => cib.replace(head, cycle) }],
    ["beside another supply", "left", { plan: rebooting("pair") }],
  ])("fences no node: %s", (_, unused, options) => {
    const stage = new PlugStage([unused], options);
    stage.hang();
    expect(() => stage.forbid("g0 moves", AFTER_LAG_MS, () => stage.hasMoved)).not.toThrow();
  });
});

test("a node that loses power before its plug is read waits for a confirmation", () => {
  const stage = new Stage({ backgroundTasks: true }, ({ power }) => power.fail("pdu", "login"));
  const { power } = stage.world;
  const hasMoved = (): boolean => stage.nodes.slice(1).some((node) => groupsOn(node) > 0);
  power.unplug("n1");
  stage.node("n1").powerOff();
  power.heal("pdu");
  stage.forbid("g0 moves", AFTER_LAG_MS, hasMoved);
  const { dc } = stage;
  expect(conditionsOn(dc).map(({ command }) => command)).toContain("quorate fence confirm n1");
  expect(JSON.stringify(dc.engine!.replica.fences)).toContain("since it was mapped");
  stage.send(dc, (about) => ({ kind: "fenceConfirmed", target: "n1", by: "root", ...about }));
  stage.await("g0 does not move", 5_000, hasMoved);
});

test("after a power cycle by hand, a plug's first reading may show the earlier boot", () => {
  const stage = new Stage({}, ({ power }) => power.fail("pdu", "login"));
  const { world } = stage;
  const victim = stage.node("n1");
  const lagMs = 20_000;
  world.power.slowDown(new SlowBmc("lags", lagMs));
  const offAtMs = world.queue.nowMs;
  world.power.unplug("n1");
  victim.powerOff();
  stage.run(8_000);
  victim.powerOn();
  stage.await("n1 is not back", 5_000, () => groupsOn(victim) > 0);
  world.power.heal("pdu");
  world.run(offAtMs + lagMs);
  expect(stage.dc.engine!.replica.plugs.get("n1")).toMatchObject([{ isOn: true, isEarly: true }]);
  victim.pause(HANG);
  stage.await(
    "g0 does not move",
    60_000,
    () => groupsOn(stage.node("n2")) + groupsOn(stage.node("n3")) > 0,
  );
});
