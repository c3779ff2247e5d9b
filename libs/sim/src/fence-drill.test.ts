/** A fence drill survives the swapped cable that it looks for (docs/adr/0041-drills.md). */
import { drillResults } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { DRILL_MS_MAX, DrillStage, RETURN_MS } from "./directed/drill-stage.ts";
import { groupsOn } from "./faults/two-node-script.ts";
import type { SimNode } from "./sim-node.ts";

type Role = "dc" | "follower" | "other";

function cast(stage: DrillStage): Readonly<Record<Role, SimNode>> {
  const [follower, other = follower] = stage.followers;
  return { dc: stage.dc, follower: follower!, other: other! };
}

function bootsOf({ nodes }: DrillStage): ReadonlyMap<SimNode, string> {
  return new Map(nodes.map((node) => [node, node.bootId]));
}

function rebooted(before: ReadonlyMap<SimNode, string>): readonly string[] {
  return [...before].flatMap(([node, bootId]) => (node.bootId === bootId ? [] : node.name));
}

function alertsOf({ replica }: DrillStage): readonly string[] {
  return replica.outbox.flatMap(({ severity, type }) => (severity === "info" ? [] : type));
}

describe("with the right cables", () => {
  test.each([
    { nodes: 2, role: "follower", layout: "one" },
    { nodes: 2, role: "dc", layout: "each" },
    { nodes: 3, role: "follower", layout: "each" },
    { nodes: 3, role: "dc", layout: "pair" },
  ] as const)("$nodes nodes, layout $layout: only the $role reboots", ({ role, ...shape }) => {
    const stage = new DrillStage({ ...shape, backgroundTasks: true, idleMode: true });
    const target = cast(stage)[role];
    const boots = bootsOf(stage);
    stage.request(target);
    const alerts = alertsOf(stage);
    stage.await("no setup", 5_000, () => stage.drill?.phase === "switching");
    expect(stage.dc, "the target has handed over").not.toBe(target);
    expect(stage.awaitVerdict().outcome).toBe("passed");
    stage.awaitRecovery();
    stage.run(8_000);
    expect(rebooted(boots)).toEqual([target.name]);
    expect(stage.replica.fences, "no fence intent").toEqual([]);
    expect(stage.replica.roster, "no vote was taken away").toBeNull();
    expect(alertsOf(stage)).toEqual(alerts);
    expect(drillResults(stage.replica).fencings).toMatchObject([{ node: target.name }]);
  });

  test.each([2, 3])("%i nodes: a target that never boots is fenced after the bound", (nodes) => {
    const stage = new DrillStage({ nodes });
    const { follower, dc } = cast(stage);
    follower.unplugged = true;
    stage.request(follower);
    stage.forbid("fenced early", RETURN_MS, () => stage.switchedOff.length > 1);
    expect(stage.awaitVerdict().detail).toContain("did not rejoin");
    stage.awaitFencing("succeeded", dc);
    stage.awaitRecovery([dc]);
    expect(stage.quarantined).toEqual([]);
  });
});

describe("with swapped cables", () => {
  test.each([
    { nodes: 2, role: "follower", victim: "dc", layout: "one" },
    { nodes: 2, role: "dc", victim: "follower", layout: "one" },
    { nodes: 2, role: "follower", victim: "dc", layout: "each" },
    { nodes: 3, role: "follower", victim: "dc", layout: "one" },
    { nodes: 3, role: "follower", victim: "other", layout: "each" },
    { nodes: 3, role: "dc", victim: "follower", layout: "pair" },
  ] as const)("$nodes nodes, $layout: the $role's plug cuts the $victim", (given) => {
    const stage = new DrillStage({ nodes: given.nodes, layout: given.layout });
    const [target, victim] = [cast(stage)[given.role], cast(stage)[given.victim]];
    stage.swap(target, victim);
    const boots = bootsOf(stage);
    stage.request(target);
    const { outcome, detail } = stage.awaitVerdict();
    expect(outcome).toBe("wrong-machine");
    expect(detail).toContain(`switched off ${victim.name} instead of ${target.name}`);
    stage.awaitRecovery();
    expect(rebooted(boots)).toEqual([victim.name]);
    expect(new Set(stage.switchedOff)).toEqual(new Set([target.name]));
    expect(stage.quarantined).toEqual([target.name, victim.name].toSorted());
  });

  test.each([2, 3])("%i nodes: a victim that stays off is not fenced by its plug", (nodes) => {
    const stage = new DrillStage({ nodes });
    const { follower: target, dc: victim } = cast(stage);
    stage.swap(target, victim);
    victim.unplugged = true;
    stage.request(target);
    stage.forbid("the target was switched off", DRILL_MS_MAX, () => !target.powered);
    expect(stage.switchedOff).toEqual([target.name]);
    const order = { kind: "fenceConfirmed", target: victim.name, by: "test" } as const;
    stage.send(target, (about) => ({ ...order, ...about }));
    expect(stage.awaitVerdict().outcome).toBe("wrong-machine");
  });

  test.each([2, 3])("%i nodes: the quarantine holds a later failover until cleared", (nodes) => {
    const stage = new DrillStage({ nodes });
    const { follower: target, dc: victim } = cast(stage);
    stage.swap(target, victim);
    stage.request(target);
    stage.awaitVerdict();
    stage.awaitRecovery();
    stage.run(5_000);
    stage.cutOff(victim);
    stage.forbid("a quarantined plug was used", 30_000, () => stage.switchedOff.length > 1);
    stage.world.network.heal();
    stage.awaitRecovery();
    stage.world.power.swapCables(null);
    const change = { kind: "clear", nodes: [target.name, victim.name] } as const;
    stage.send(target, (about) => ({ kind: "drill", by: "test", change, ...about }));
    stage.run(15_000);
    victim.powerOff();
    stage.awaitFencing("succeeded", target);
  });

  test("2 nodes: the survivor acts on a record that it does not know to be committed", () => {
    const stage = new DrillStage({ nodes: 2 });
    const { follower: target, dc: victim } = cast(stage);
    const phaseOn = ({ engine }: SimNode) => engine!.replica.drills.current?.phase;
    stage.swap(target, victim);
    stage.request(target);
    for (let step = 0; phaseOn(victim) !== "switching" && step < 100_000; step += 1)
      stage.run(0.02);
    stage.cutOff(victim);
    stage.await("the victim is not off", 1_000, () => !victim.powered);
    stage.world.network.heal();
    stage.run(500);
    expect(phaseOn(target)).toBe("checking");
    expect(stage.awaitVerdict().outcome).toBe("wrong-machine");
    stage.awaitRecovery();
    expect(stage.switchedOff).toEqual([target.name]);
  });

  test("a swap disproves the victim's earlier result, also once it is cleared", () => {
    const stage = new DrillStage({ nodes: 3 });
    const { follower, other } = cast(stage);
    stage.request(other);
    expect(stage.awaitVerdict().outcome).toBe("passed");
    stage.swap(follower, other);
    stage.request(follower);
    expect(stage.awaitVerdict().outcome).toBe("wrong-machine");
    const change = { kind: "clear", nodes: stage.quarantined } as const;
    stage.send(stage.dc, (about) => ({ kind: "drill", by: "test", change, ...about }));
    stage.run(1_000);
    expect(drillResults(stage.replica)).toMatchObject({ fencings: [], miswired: [] });
  });

  test("one of two power supplies is swapped: nothing goes down, and the plugs are named", () => {
    const stage = new DrillStage({ nodes: 3, layout: "pair" });
    const { follower, other } = cast(stage);
    stage.swap(follower, other, ["right"]);
    stage.request(follower);
    expect(stage.awaitVerdict().outcome).toBe("no-effect");
    expect(stage.quarantined, "the other end is unknown").toEqual(stage.world.names);
    expect(["left", "right"].some((id) => stage.world.power.isOff(id, follower.name))).toBe(false);
  });
});

const MOMENTS = {
  checking: (stage: DrillStage) => stage.drill !== null,
  committed: (stage: DrillStage) => stage.drill?.phase === "switching",
  sent: (stage: DrillStage) => stage.switchedOff.length > 0,
  off: (stage: DrillStage) => stage.nodes.some(({ powered }) => !powered),
  restored: ({ world }: DrillStage) => world.power.commands.some(({ action }) => action === "on"),
};
const moments = Object.keys(MOMENTS) as (keyof typeof MOMENTS)[];

describe.each([2, 3])("the DC of %i nodes", (nodes) => {
  const cases = moments.flatMap((moment) => [false, true].map((swaps) => ({ moment, swaps })));

  test.each(cases)("restarts its services when $moment (swap: $swaps)", ({ moment, swaps }) => {
    const stage = new DrillStage({ nodes, groups: 2 });
    const { dc, follower: target, other } = cast(stage);
    const victim = nodes === 2 ? dc : other;
    if (swaps) stage.swap(target, victim);
    stage.request(target);
    stage.await(`never ${moment}`, 20_000, () => MOMENTS[moment](stage));
    const restarted = dc.powered ? dc : target;
    restarted.crash();
    stage.run(1_500);
    restarted.start();
    const { outcome } = stage.awaitVerdict();
    stage.awaitRecovery();
    expect(["failed", swaps ? "wrong-machine" : "passed"]).toContain(outcome);
    expect(stage.switchedOff).not.toContain(victim.name);
    if (swaps && ["off", "restored"].includes(moment)) expect(outcome).toBe("wrong-machine");
  });

  test.each(cases)("loses power when $moment (swap: $swaps)", ({ moment, swaps }) => {
    const stage = new DrillStage({ nodes, groups: 2 });
    const { dc, follower: target, other } = cast(stage);
    // Before the `off`, the real failure would be fenced as in a cluster that was never drilled
    if (swaps) stage.swap(target, nodes === 2 && moment !== "checking" ? dc : other);
    stage.request(target);
    stage.await(`never ${moment}`, 20_000, () => MOMENTS[moment](stage));
    dc.powerOff();
    stage.run(20_000);
    dc.powerOn();
    const { outcome } = stage.awaitVerdict();
    stage.awaitRecovery();
    if (swaps && nodes > 2) expect(outcome).not.toBe("passed");
    expect(stage.world.power.isOff("pdu", target.name)).toBe(false);
  });
});

describe("a real failure", () => {
  test("before the off: the node is fenced after a short hold, and nothing is quarantined", () => {
    const stage = new DrillStage({ nodes: 3 });
    const { dc, follower, other } = cast(stage);
    stage.request(follower);
    stage.await("no setup", 5_000, () => MOMENTS.committed(stage));
    dc.powerOff();
    stage.forbid("recovered during the hold", 9_000, () => groupsOn(other) === 3);
    expect(stage.awaitVerdict().outcome).toBe("failed");
    stage.awaitFencing("succeeded", other);
    expect(stage.switchedOff).toEqual([dc.name]);
    expect(stage.quarantined).toEqual([]);
  });

  test("while the target boots: the node is fenced at once, and the drill passes", () => {
    const stage = new DrillStage({ nodes: 5 });
    const { follower, other } = cast(stage);
    stage.request(follower);
    stage.await("not rebooting", 20_000, () => stage.drill?.phase === "rebooting");
    other.powerOff();
    stage.await("not fenced", 2_500, () => stage.switchedOff.includes(other.name));
    expect(stage.awaitVerdict().outcome).toBe("passed");
    stage.awaitRecovery();
  });

  test("of one supply's device while the power is off: the other supply is switched on", () => {
    const stage = new DrillStage({ nodes: 3, layout: "pair" });
    const { follower } = cast(stage);
    stage.request(follower);
    stage.await("not off", 20_000, () => !follower.powered);
    stage.run(1_200);
    stage.world.power.fail("left", "login");
    expect(stage.awaitVerdict().detail).toContain("The power may still be off");
    expect(follower.powered).toBe(true);
  });

  test("of a miswired device while the power is off: the quarantine speaks of the past", () => {
    const stage = new DrillStage({ nodes: 3 });
    const { follower, other } = cast(stage);
    stage.swap(follower, other);
    stage.request(follower);
    stage.await("not off", 20_000, () => !other.powered);
    stage.world.power.fail("pdu", "login");
    expect(stage.awaitVerdict().detail).toContain("The power may still be off");
    expect(stage.replica.drills.quarantine[0]?.cause).toMatch(
      /instead of \w+\. The drill could not confirm that it restored the power/,
    );
  });

  test("of the device's login: nothing is switched", () => {
    const stage = new DrillStage({ nodes: 3 });
    stage.world.power.fail("pdu", "login");
    stage.request(cast(stage).follower);
    expect(stage.awaitVerdict()).toMatchObject({ outcome: "failed" });
    expect(stage.world.power.commands).toEqual([]);
  });

  test.each(["late", "drops", "idle", "garbage", "hangs", "unreachable"] as const)(
    "of the device (%s) with swapped cables: no pass, and every node is up again",
    (fault) => {
      const stage = new DrillStage({ nodes: 3 });
      const { follower, other } = cast(stage);
      stage.swap(follower, other);
      stage.request(follower);
      stage.await("no setup", 5_000, () => MOMENTS.committed(stage));
      stage.world.power.fail("pdu", fault);
      stage.run(8_000);
      stage.world.power.healAll();
      expect(stage.awaitVerdict().outcome).not.toBe("passed");
      stage.run(10_000);
      stage.awaitRecovery();
      expect(stage.switchedOff).not.toContain(other.name);
    },
  );
});

test("a node that pauses within pause-tolerance during the cut is no victim", () => {
  const stage = new DrillStage({ nodes: 3, groups: 1, pauseToleranceMs: 30_000 });
  const { follower, other } = cast(stage);
  stage.request(follower);
  stage.await("the target is not off", 10_000, () => !follower.powered);
  other.pause({ lastsMs: 28_000, stopsClock: false, buffered: 0, readsFirst: false });
  expect([stage.awaitVerdict().outcome, stage.quarantined]).toEqual(["passed", []]);
});

describe("a victim that has rebooted", () => {
  function swappedPair() {
    const stage = new DrillStage({ nodes: 2, groups: 1, pauseToleranceMs: 60_000 });
    const { follower: target, dc: victim } = cast(stage);
    const { bootId } = victim;
    stage.swap(target, victim);
    stage.request(target);
    const isAdmitted = (): boolean => stage.replica.nodes.get(victim.name)!.bootId !== bootId;
    stage.await("the victim is not back", 60_000, isAdmitted);
    return { stage, target, victim };
  }

  test("was not paused, so the verdict does not wait for the tolerance", () => {
    const { stage, target, victim } = swappedPair();
    stage.run(15_000);
    expect(stage.quarantined).toEqual([target.name, victim.name].toSorted());
  });

  test("does not fence the target by its plug before the verdict", () => {
    const { stage, target, victim } = swappedPair();
    const isCaughtUp = (): boolean => victim.engine!.replica.applied === stage.replica.applied;
    stage.await("the victim has not caught up", 2_000, isCaughtUp);
    stage.run(1_000);
    expect(stage.drill?.phase).toBe("switching");
    const { bootId } = victim;
    const { holdMs } = stage.drill!;
    target.pause({ lastsMs: 10 * holdMs, stopsClock: false, buffered: 0, readsFirst: false });
    stage.run(holdMs + 90_000);
    expect([victim.powered, victim.bootId]).toEqual([true, bootId]);
  });
});
