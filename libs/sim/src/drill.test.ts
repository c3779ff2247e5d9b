/** Whole runs of `quorate drill`. fence-drill.test.ts has the faults within one power cycle. */
import type { NodeName } from "@quorate/core";
import {
  DEFAULT_RUN_OPTIONS,
  drillRestarts,
  drillResults,
  schedulerInput,
} from "@quorate/policy-engine";
import type { RollingRun, RunControl } from "@quorate/replica";
import { describe, expect, test } from "vitest";
import { DrillStage, type DrillStageOptions, RETURN_MS } from "./directed/drill-stage.ts";

const RUN_MS_MAX = 400_000;
const withoutHomes = (cib: string): string =>
  cib.replaceAll(/(<rsc_location [^>]*?score=")\d+/g, "$10");

class Trial extends DrillStage {
  /** The nodes on which the first group has run, in order. */
  readonly path: NodeName[] = [];
  offMax = 0;

  constructor(options: DrillStageOptions) {
    super({ backgroundTasks: true, ...options });
    this.run(3_000);
  }

  get state(): RollingRun {
    return this.replica.run!;
  }

  start(): void {
    const options = { ...DEFAULT_RUN_OPTIONS, settleMs: 500, timeoutMs: RETURN_MS };
    const { names, witnesses } = this.world;
    const nodes = names.filter((name) => !witnesses.includes(name));
    const change = { kind: "start", runKind: "drill", options, nodes } as const;
    this.send(this.dc, (about) => ({ kind: "rolling", by: "root", change, ...about }));
    this.await("the run has not started", 5_000, () => this.replica.run !== null);
  }

  control(control: RunControl): void {
    const change = { kind: "control", run: this.state.id, control } as const;
    this.send(this.dc, (about) => ({ kind: "rolling", by: "root", change, ...about }));
    this.run(100);
  }

  until(isReached: (run: RollingRun) => boolean): RollingRun {
    this.await("no progress", RUN_MS_MAX, () => {
      this.offMax = Math.max(this.offMax, this.nodes.filter(({ powered }) => !powered).length);
      const owner = this.nodes.find(({ active }) => active.has("g0-fs"))?.name;
      if (owner !== undefined && owner !== this.path.at(-1)) this.path.push(owner);
      return isReached(this.state);
    });
    return this.state;
  }

  untilRest(): RollingRun {
    return this.until(({ state }) => state !== "running" && state !== "aborting");
  }
}

describe("a drill without faults", () => {
  test.each([
    { name: "three nodes", nodes: 3, groups: 2, cycles: 3 },
    { name: "two nodes", nodes: 2, layout: "each", cycles: 2 },
    { name: "two nodes with two levels", nodes: 2, layout: "levels", cycles: 4 },
    { name: "two nodes with watchdogs", nodes: 2, watchdogs: true, cycles: 2 },
    { name: "two nodes and a witness", nodes: 3, groups: 1, witnesses: ["n3"], cycles: 2 },
  ] as const)("proves $name, with no alert", ({ cycles, ...shape }) => {
    const trial = new Trial(shape);
    trial.start();
    const { id, nodes } = trial.state;
    expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
    trial.run(12_000);
    const { fencings, starts } = drillResults(trial.replica);
    expect(fencings).toHaveLength(cycles);
    const groups = starts.filter(({ resource }) => resource.startsWith("g"));
    expect(groups).toHaveLength(nodes.length * trial.world.groups);
    expect(trial.offMax).toBe(1);
    expect(trial.replica.fences).toEqual([]);
    const alerts = trial.replica.outbox.filter((one) => one.index > id && one.severity !== "info");
    expect(alerts.map(({ message }) => message)).toEqual([]);
  });

  test("moves a service once to each node, and back", () => {
    const trial = new Trial({ nodes: 3, groups: 1, edit: withoutHomes });
    trial.start();
    trial.untilRest();
    expect(new Set(trial.path).size).toBe(3);
    expect(trial.path.length).toBeLessThanOrEqual(5);
    expect(trial.path.at(-1)).toBe(trial.path[0]);
  });

  test.each([
    { nodes: 3, groups: 2 },
    { nodes: 3, groups: 1, edit: withoutHomes },
  ])("makes the predicted restarts with $nodes nodes and $groups groups", (shape) => {
    const trial = new Trial(shape);
    const question = { nodes: trial.world.names, dc: trial.dc.name };
    const predicted = drillRestarts(schedulerInput(trial.replica), 0, question);
    let restarts = 0;
    trial.world.agentFault = ({ task, resource }) => {
      if (task === "start" && resource.endsWith("-fs")) restarts += 1;
      return null;
    };
    trial.start();
    expect(trial.untilRest().state).toBe("completed");
    trial.run(3_000);
    expect(restarts).toBe(predicted);
  });

  test("with SBD alone, fences nothing and says so", () => {
    const trial = new Trial({ nodes: 3, groups: 1, sbd: true });
    trial.start();
    expect(trial.untilRest().nodes[0]!.detail).toContain("not fenced");
    expect(drillResults(trial.replica).fencings).toEqual([]);
  });
});

describe.each([2, 3])("%i nodes", (nodes) => {
  test("a swap halts the drill, which continues once the cables are right", () => {
    const trial = new Trial({ nodes });
    const [one, other] = [trial.dc, trial.followers.at(-1)!];
    trial.swap(one, other);
    trial.start();
    expect(trial.untilRest().reason).toContain(`${one.name} instead of ${other.name}`);
    trial.awaitRecovery();
    const cycles = trial.switchedOff.length;
    const { reason: firstReason } = trial.state;
    trial.control("resume");
    trial.until(({ reason }) => reason !== firstReason);
    expect(trial.untilRest().reason).toContain("may not fence");
    expect(trial.switchedOff).toHaveLength(cycles);
    trial.world.power.swapCables(null);
    const change = { kind: "clear", nodes: [one.name, other.name] } as const;
    trial.send(trial.dc, (about) => ({ kind: "drill", by: "root", change, ...about }));
    trial.control("resume");
    expect(trial.untilRest().state).toBe("completed");
    expect(trial.offMax).toBe(1);
  });

  test("a service that cannot start on a standby halts it, until that is cleaned up", () => {
    const trial = new Trial({ nodes, groups: 1 });
    let failures = 0;
    trial.world.agentFault = ({ task, resource }) =>
      task === "start" && resource === "g0-fs" && ++failures === 1 ? 1 : null;
    trial.start();
    const [, node] = /start of g0-fs failed on (n[23])/.exec(trial.untilRest().reason) ?? [];
    trial.awaitRecovery();
    expect(drillResults(trial.replica).failedStarts).toMatchObject([{ resource: "g0", node }]);
    const cleanup = { kind: "cleanup", resource: "g0", node: null, by: "root" } as const;
    trial.send(trial.dc, (about) => ({ ...cleanup, ...about }));
    trial.run(3_000);
    expect(drillResults(trial.replica).failedStarts).toEqual([]);
    trial.control("resume");
    expect(trial.untilRest().state).toBe("completed");
  });

  test("an abort while the outlet is off still brings the node back", () => {
    const trial = new Trial({ nodes });
    trial.start();
    trial.until(() => trial.drill?.phase === "switching");
    trial.control("abort");
    expect(trial.untilRest().state).toBe("aborted");
    trial.awaitRecovery();
    expect(trial.switchedOff).toHaveLength(1);
  });

  test.each(["drain", "step", "return", "restore", "verify", "settle"] as const)(
    "the DC's power fails in the phase %s: the drill halts, and switches nothing more",
    (phase) => {
      const trial = new Trial({ nodes });
      trial.start();
      trial.until(({ turn }) => turn?.phase === phase);
      const { dc } = trial;
      const drilled = (): number => trial.replica.drills.fencings.length;
      const before = drilled();
      dc.powerOff();
      trial.run(15_000);
      dc.powerOn();
      expect(trial.untilRest().state).toBe("halted");
      trial.awaitRecovery();
      expect(drilled()).toBeLessThanOrEqual(before + 1);
      expect(trial.offMax).toBeLessThanOrEqual(1);
      expect(trial.quarantined).toEqual([]);
    },
  );
});
