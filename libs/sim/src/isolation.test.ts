/** A device that cuts storage leaves the fenced node running, and the cluster carries on. */
import { describe, expect, test } from "vitest";
import { Checker } from "./checks/checker.ts";
import { isolateHungNode, isolatingStage, writersOf } from "./directed/isolation-scenarios.ts";
import type { Stage } from "./directed/stage.ts";
import { during, replace } from "./faults/patch-methods.ts";
import { runScenario } from "./scenario.ts";
import { ISOLATIONS, type Isolation } from "./world/isolation-kinds.ts";

const FIVE = { nodes: 5, groups: 2, pauseToleranceMs: 3_000 };

function expectIsolated(stage: Stage, name: string): void {
  const { nodes, fences } = stage.node("n3").engine!.replica;
  const { powered, bootId } = stage.node(name);
  expect(nodes.get(name)).toMatchObject({ condition: "fenced", isIsolated: true, bootId });
  expect([powered, stage.world.power.isBlocked(name)]).toEqual([true, true]);
  expect(fences.filter(({ contradicted }) => contradicted)).toEqual([]);
}

function awaitMove(stage: Stage, resource: string, from: string): void {
  const hasMoved = (): boolean => writersOf(stage, resource).some((name) => name !== from);
  stage.await(`${resource} has not moved`, 30_000, hasMoved);
}

describe.each(ISOLATIONS)("%s", (isolation) => {
  test("a node that returns from a partition stays isolated, and later failovers work", () => {
    const stage = isolatingStage(isolation, FIVE);
    const [n1, n2] = [stage.node("n1"), stage.node("n2")];
    stage.cutOff(n1);
    stage.run(10_000);
    stage.world.network.heal();
    stage.run(8_000);
    expectIsolated(stage, "n1");
    awaitMove(stage, "g0-fs", "n1");

    n2.powerOff();
    awaitMove(stage, "g1-fs", "n2");
    expectIsolated(stage, "n1");

    n1.reboot();
    stage.await("g0 has not returned", 30_000, () => writersOf(stage, "g0-fs").includes("n1"));
  });

  test("after a failed stop, slow starts complete although the node sends heartbeats", () => {
    const stage = isolatingStage(isolation, FIVE);
    const n1 = stage.node("n1");
    for (const { agents } of stage.nodes) {
      const run = agents.run.bind(agents);
      agents.run = (call, fault, done) => {
        const { task } = call.operation;
        const slowly = (rc: number): void => stage.world.queue.after(4_000, () => done(rc));
        const failsToStop = task === "stop" && agents === n1.agents;
        run(call, failsToStop ? () => 1 : fault, task === "start" ? slowly : done);
      };
    }
    n1.kill("g0-fs");
    awaitMove(stage, "g0-fs", "n1");
    stage.run(5_000);
    expectIsolated(stage, "n1");
    expect(n1.active).toContain("g0-ip");
    expect(writersOf(stage, "g0-ip")).toEqual(writersOf(stage, "g0-fs"));
  });
});

describe("an isolated node releases its address", () => {
  const holders = ({ nodes }: Stage): string[] =>
    nodes.filter(({ active }) => active.has("g0-ip")).map(({ name }) => name);
  const awaitRelease = (stage: Stage, name: string): void =>
    stage.await(`${name} keeps the address`, 3_000, () => !holders(stage).includes(name));

  test("although the stop of its disk hangs", () => {
    const stage = isolatingStage("implied");
    const { agents } = stage.node("n1");
    const run = agents.run.bind(agents);
    agents.run = (call, fault, done) =>
      run(call, fault, call.operation.resource === "g0-fs" ? () => {} : done);
    stage.setAttribute(stage.node("n1"), "terminate", "true");
    awaitMove(stage, "g0-ip", "n1");
    awaitRelease(stage, "n1");
    expect(holders(stage)).toHaveLength(1);
  });

  test("when its services resume after a hang", () => {
    const stage = isolatingStage("provides", { pauseToleranceMs: 3_000 });
    stage.node("n1").suspend(15_000);
    stage.run(14_900);
    expect(holders(stage)).toHaveLength(2);
    awaitRelease(stage, "n1");
    expectIsolated(stage, "n1");
  });

  test("if it was the DC", () => {
    const stage = isolatingStage("implied", { groups: 3 });
    const { dc } = stage;
    stage.run(2_000);
    expect(dc.active.size).toBeGreaterThan(0);
    stage.setAttribute(dc, "terminate", "true");
    stage.awaitFencing("succeeded", stage.followers[0]);
    stage.await("the old DC still runs resources", 3_000, () => dc.active.size === 0);
  });
});

describe("a late `off` hits a node that has rejoined", () => {
  function rejoined(isolation: Isolation, options = {}): Stage {
    const stage = isolatingStage(isolation, options);
    stage.node("n1").powerOff();
    awaitMove(stage, "g0-fs", "n1");
    stage.node("n1").powerOn();
    stage.await("g0 has not returned", 30_000, () => writersOf(stage, "g0-ip").includes("n1"));
    return stage;
  }

  /** Returns the messages of the alarms that are committed while `act` runs. */
  function alarmsDuring(act: () => void): string[] {
    const messages = new Map<number, string>();
    const note = replace(Checker, "applying", (original) => {
      return function (this: Checker, node, entry) {
        const { index, command } = entry;
        if (command.kind === "alarm" && command.type === "fencing.unfencing-failed")
          messages.set(index, command.message);
        original.call(this, node, entry);
      };
    });
    during(note, act);
    return [...messages.values()];
  }

  test.each(["provides", "implied", "unlisted-key"] as const)(
    "%s: it is unfenced again, also by a new DC",
    (isolation) => {
      const stage = rejoined(isolation);
      const loseAccess = (): void => {
        stage.world.power.storage!.set("pdu", "n1", false);
        stage.await("g0 has no storage", 20_000, () => writersOf(stage, "g0-ip").includes("n1"));
      };
      expect(alarmsDuring(() => stage.run(12_000))).toEqual([]);
      expect(alarmsDuring(loseAccess)).toEqual([expect.stringMatching(/be unfenced again$/)]);
      stage.run(1_000);
      stage.dc.powerOff();
      loseAccess();
    },
  );

  test("a node that hangs meanwhile can still be fenced", () => {
    const stage = rejoined("implied", { pauseToleranceMs: 10_000 });
    stage.node("n1").suspend(60_000);
    stage.run(2_000);
    stage.world.power.storage!.set("pdu", "n1", false);
    awaitMove(stage, "g0-fs", "n1");
    expectIsolated(stage, "n1");
  });

  test("no `on`, which could undo the next fencing, is sent under unmanaged resources", () => {
    const stage = rejoined("provides");
    stage.setAttribute(stage.node("n1"), "maintenance", "true");
    stage.run(1_000);
    stage.world.power.storage!.set("pdu", "n1", false);
    expect(alarmsDuring(() => stage.run(8_000))[0]).toMatch(/at the device$/);
    expect(stage.world.power.isBlocked("n1")).toBe(true);
  });

  test("a port that the cluster never opens is reported once", () => {
    const stage = rejoined("unlisted-port");
    stage.world.power.storage!.set("pdu", "n1", false);
    const alarms = alarmsDuring(() => stage.run(20_000));
    expect(alarms).toEqual([expect.stringMatching(/^n1 has rejoined.* at the device$/)]);
  });
});

// directed-mutations.test.ts has the other kinds of devices
test("unlisted-key: a node that hangs with its resources loses its storage", () => {
  expect(() => isolateHungNode("unlisted-key")).not.toThrow();
});

const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 24 : ISOLATIONS.length;

test.each(Array.from({ length: SEEDS }, (_, at) => 3_000 + at))(
  "seed %i: random faults break no invariant, and the cluster converges",
  (seed) => {
    expect(runScenario({ seed, isolation: true }).violation).toBeNull();
  },
);
