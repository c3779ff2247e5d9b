/** Rolling reboots: the whole run, its controls, and the loss of the DC in each phase. */
import type { NodeName } from "@quorate/core";
import { DEFAULT_RUN_OPTIONS } from "@quorate/policy-engine";
import type { RollingRun, RunControl, RunOptions } from "@quorate/replica";
import { describe, expect, test } from "vitest";
import { Stage } from "./directed/stage.ts";
import { runScenario } from "./scenario.ts";
import type { WorldOptions } from "./world.ts";
import { FIXED_OPTIONS } from "./world/cluster-options.ts";

const RUN_MS_MAX = 120_000;
const withoutHomes = (cib: string): string =>
  cib.replaceAll(/(<rsc_location [^>]*?score=")\d+/g, "$10");

class Trial extends Stage {
  /** The nodes on which each group has run, in order. */
  readonly paths = new Map<string, NodeName[]>();
  /** The most nodes that were off at once. */
  offMax = 0;

  constructor(options: Partial<WorldOptions> = {}) {
    super({ backgroundTasks: true, ...options });
    this.run(3_000);
  }

  get replica() {
    const replicas = this.nodes.flatMap(({ engine }) => engine?.replica ?? []);
    return replicas.toSorted((a, b) => b.applied - a.applied)[0]!;
  }

  get state(): RollingRun {
    return this.replica.run!;
  }

  get drained(): readonly string[] {
    const status = this.replica.cib.root.children.find(({ name }) => name === "status")!;
    const marked = status.children.filter(({ attributes }) => attributes["rolling"] === "drained");
    return marked.map(({ attributes }) => attributes["uname"]!);
  }

  get reboots(): readonly string[] {
    return this.world.rolling.begun.flatMap((one) => /^reboot (.*)/.exec(one)?.[1] ?? []);
  }

  start(given: Partial<RunOptions> = {}): void {
    const options = {
      ...DEFAULT_RUN_OPTIONS,
      hook: "apt",
      settleMs: 500,
      timeoutMs: 20_000,
      ...given,
    };
    const { names, witnesses } = this.world;
    const nodes = names.filter((name) => !witnesses.includes(name));
    const last = this.replica.run?.id;
    const change = { kind: "start", runKind: "reboot", options, nodes } as const;
    this.send(this.dc, (about) => ({ kind: "rolling", by: "root", change, ...about }));
    this.await("the run has not started", 5_000, () => this.replica.run?.id !== last);
  }

  control(control: RunControl): void {
    const change = { kind: "control", run: this.state.id, control } as const;
    this.send(this.dc, (about) => ({ kind: "rolling", by: "root", change, ...about }));
    this.run(100);
  }

  until(isReached: (run: RollingRun) => boolean): RollingRun {
    this.await(`no progress`, RUN_MS_MAX, () => {
      this.#observe();
      return isReached(this.state);
    });
    return this.state;
  }

  untilRest(): RollingRun {
    return this.until(({ state }) => state !== "running" && state !== "aborting");
  }

  #observe(): void {
    this.offMax = Math.max(this.offMax, this.nodes.filter(({ powered }) => !powered).length);
    for (const { name, active } of this.nodes) {
      for (const resource of [...active].filter((id) => /^g\d/.test(id))) {
        const path = this.paths.get(resource) ?? [];
        if (path.at(-1) !== name) this.paths.set(resource, [...path, name]);
      }
    }
  }
}

describe("a run without faults", () => {
  test.each([
    { name: "three nodes", groups: 3 },
    { name: "three nodes without preferences", groups: 3, edit: withoutHomes },
    { name: "five nodes without preferences", nodes: 5, groups: 3, edit: withoutHomes },
    { name: "two nodes", nodes: 2, groups: 2, twoNodes: true },
    { name: "two nodes with SBD", nodes: 2, twoNodes: true, sbd: true },
    { name: "two nodes and a witness", witnesses: ["n3"] },
    { name: "idle nodes", idleMode: true },
  ])("reboots $name, the DC last, with no alert and at most two moves", (shape) => {
    const trial = new Trial(shape);
    const dc = trial.dc.name;
    trial.start();
    const { id } = trial.state;
    expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
    const endMs = trial.world.queue.nowMs + 15_000;
    trial.until(() => trial.world.queue.nowMs > endMs);
    const names = trial.world.names.filter((name) => !trial.world.witnesses.includes(name));
    expect(trial.reboots.toSorted()).toEqual(names);
    expect(trial.reboots.at(-1)).toBe(dc);
    expect(trial.world.rolling.begun).toEqual(
      trial.reboots.flatMap((n) => [`hook ${n}`, `reboot ${n}`]),
    );
    expect(trial.offMax).toBe(1);
    expect(trial.replica.fences).toEqual([]);
    expect([...trial.paths].filter(([, path]) => path.length > 3)).toEqual([]);
    const alerts = trial.replica.outbox.filter((one) => one.index > id && one.severity !== "info");
    expect(alerts.map(({ message }) => message)).toEqual([]);
  });

  test("skips the nodes that need nothing, without moving their resources", () => {
    const trial = new Trial();
    for (const node of ["n1", "n3"]) trial.world.rolling.upToDate.add(node);
    trial.start({ ifNeeded: true });
    const outcomes = trial.untilRest().nodes.map(({ outcome }) => outcome);
    expect(outcomes).toEqual(["skipped", "done", "skipped"]);
    expect(trial.world.rolling.begun).toEqual(["hook n2", "reboot n2"]);
    expect(new Set([...trial.paths.values()].flat())).toEqual(new Set(["n1"]));
  });
});

const PHASES = [
  ["prepare", "needed"],
  ["check", "health"],
  ["check", "spare"],
  ["drain", ""],
  ["step", "hook"],
  ["step", "reboot"],
  ["return", ""],
  ["restore", ""],
  ["settle", ""],
] as const;

describe.each(PHASES)("in the phase %s %s", (phase, step) => {
  function reach(options: Partial<WorldOptions>): Trial {
    const trial = new Trial(options);
    trial.start({ ifNeeded: true });
    trial.until(({ turn }) => turn?.phase === phase && turn.step === step);
    return trial;
  }

  test("the run outlives the DC's policy-engine", () => {
    const trial = reach({ groups: 3 });
    const { services } = trial.dc;
    services.kill("policy-engine");
    trial.run(300);
    services.start("policy-engine");
    expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
    expect(trial.world.rolling.begun).toHaveLength(6);
    expect(trial.offMax).toBe(1);
  });

  test("the loss of the DC halts the run and lifts the drain, and it can be resumed", () => {
    const trial = reach({ groups: 3 });
    const { dc } = trial;
    dc.powerOff();
    expect(trial.untilRest()).toMatchObject({ state: "halted", reason: `${dc.name} is down` });
    expect(trial.drained).toEqual([]);
    const before = [...trial.reboots];
    trial.run(25_000);
    expect(trial.reboots).toEqual(before);
    dc.powerOn();
    trial.run(8_000);
    trial.control("resume");
    expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
    expect(new Set(trial.reboots).size).toBe(3);
  });
});

describe("a run halts", () => {
  test("when a hook fails, keeps that node drained, and says so until it is aborted", () => {
    const trial = new Trial();
    trial.world.rolling.failingHooks.add("n1");
    trial.start();
    expect(trial.untilRest()).toMatchObject({
      state: "halted",
      reason: "the hook on n1 exited with 1",
    });
    trial.run(6_000);
    expect([trial.drained, trial.reboots.includes("n1")]).toEqual([["n1"], false]);
    const problems = trial.dc.reachableEngine!.tasks!.problems.problems;
    expect(problems.map(({ text }) => text).join()).toContain("n1 stays drained");
    trial.control("abort");
    expect([trial.state.state, trial.drained]).toEqual(["aborted", []]);
  });

  test("and gives the drained one of two nodes back when the other fails", () => {
    const trial = new Trial({ nodes: 2, twoNodes: true });
    const [drained, other] = [trial.followers[0]!, trial.dc];
    trial.world.rolling.failingHooks.add(drained.name);
    trial.start();
    expect(trial.untilRest().state).toBe("halted");
    other.powerOff();
    trial.until(() => [...drained.active].some((id) => id.startsWith("g0")));
    expect(trial.state.state).toBe("halted");
  });

  test("when a node never returns, and takes no other down, even if it is resumed", () => {
    const trial = new Trial();
    for (const { name } of trial.nodes) trial.world.rolling.unbootable.add(name);
    trial.start();
    const { reason } = trial.untilRest();
    expect(reason).toBe(`waited 20 s for ${trial.reboots[0]} to come back`);
    trial.control("resume");
    expect(trial.untilRest().reason).toBe(reason);
    trial.control("abort");
    trial.start();
    expect(trial.untilRest().reason).toBe(`${trial.reboots[0]} is down`);
    expect(trial.reboots).toHaveLength(1);
  });

  test("when a resource fails to start on its new node, and lets it go back", () => {
    const trial = new Trial({ groups: 3 });
    trial.start();
    trial.world.agentFaults = 1_000;
    expect(trial.untilRest().reason).toMatch(/^start of \S+ failed on n\d/);
    expect([trial.drained, trial.world.rolling.begun]).toEqual([[], []]);
  });
});

test("a health hook on any node holds the run", () => {
  const trial = new Trial();
  const { name } = trial.dc;
  trial.world.rolling.unhealthy.add(name);
  trial.start();
  trial.run(10_000);
  expect(trial.state.turn).toMatchObject({
    isDrained: false,
    activity: `waiting for the health of ${name}`,
  });
  trial.world.rolling.unhealthy.clear();
  expect(trial.untilRest().state).toBe("completed");
});

test("a pause finishes the drained node, and begins no other", () => {
  const trial = new Trial();
  trial.start();
  trial.until(({ turn }) => turn?.step === "hook");
  trial.control("pause");
  trial.run(30_000);
  expect([trial.state.state, trial.reboots.length, trial.drained]).toEqual(["paused", 1, []]);
  trial.control("resume");
  expect(trial.untilRest().state).toBe("completed");
});

test("an abort waits for a running hook, and omits the reboot", () => {
  const trial = new Trial();
  trial.start();
  trial.until(() => trial.world.rolling.begun.length > 0);
  trial.control("abort");
  expect([trial.state.state, trial.drained.length]).toEqual(["aborting", 1]);
  expect(trial.untilRest()).toMatchObject({ state: "aborted", reason: "aborted by root" });
  trial.run(5_000);
  expect([trial.reboots, trial.drained]).toEqual([[], []]);
});

test("a hook runs once although the node's policy-engine restarts meanwhile", () => {
  const trial = new Trial();
  trial.start();
  const { turn } = trial.until(() => trial.world.rolling.begun.length > 0);
  const { services } = trial.node(turn!.node);
  services.kill("policy-engine");
  services.start("policy-engine");
  expect(trial.untilRest().state).toBe("completed");
  expect(trial.world.rolling.begun).toHaveLength(6);
});

test("a standby that an administrator sets during the drain outlasts the run", () => {
  const trial = new Trial();
  trial.start();
  trial.until(({ turn }) => turn?.node === "n1" && turn.isDrained);
  const pair = `<instance_attributes id="own"><nvpair id="own-s" name="standby" value="on"/></instance_attributes>`;
  const operation = { kind: "create", section: "nodes", xml: pair, parentId: "n1" } as const;
  trial.send(trial.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
  trial.run(5_000);
  expect([...trial.node("n1").active]).toEqual([]);
});

test("a resource that is disabled during a turn is not waited for", () => {
  const trial = new Trial();
  trial.start();
  trial.until(({ turn }) => turn?.step === "hook");
  const xml = `<meta_attributes id="off"><nvpair id="off-r" name="target-role" value="Stopped"/></meta_attributes>`;
  const operation = { kind: "create", section: "resources", xml, parentId: "g0" } as const;
  trial.send(trial.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  expect(trial.untilRest()).toMatchObject({ state: "completed", reason: "" });
  expect(trial.nodes.flatMap(({ active }) => [...active]).join()).not.toContain("g0");
});

test.each([2, 3])("a slow boot of one of %i nodes raises no alert", (nodes) => {
  const trial = new Trial({ nodes, twoNodes: nodes === 2 });
  const slow = trial.followers.at(-1)!;
  trial.world.rolling.unbootable.add(slow.name);
  trial.start({ timeoutMs: 600_000 });
  trial.until(() => !slow.powered);
  trial.run(150_000);
  slow.powerOn();
  const { id, state } = trial.untilRest();
  const alerts = trial.replica.outbox.filter((one) => one.index > id && one.severity !== "info");
  expect([state, alerts.map(({ message }) => message)]).toEqual(["completed", []]);
});

test("a node that rejoins without having rebooted does not count as back", () => {
  const trial = new Trial();
  trial.start();
  const { turn } = trial.until(() => trial.reboots.length > 0);
  const node = trial.node(turn!.node);
  node.powerOff = () => {};
  trial.until((run) => run.turn?.phase === "return");
  trial.setAttribute(node, "shutdown", null);
  expect(trial.untilRest().reason).toBe(`waited 20 s for ${node.name} to reboot`);
  expect(trial.drained).toEqual([node.name]);
});

test("a failure elsewhere halts the run only after the hook, and before the reboot", () => {
  const trial = new Trial({ groups: 3, options: { ...FIXED_OPTIONS, failureTimeoutMs: 0 } });
  trial.world.rolling.hookMs = 15_000;
  trial.start();
  const { turn } = trial.until(() => trial.world.rolling.begun.length > 0);
  trial.nodes.find(({ active }) => active.has("g0-ip"))!.kill("g0-ip");
  trial.run(13_000);
  expect(trial.state.state).toBe("running");
  expect(trial.untilRest().reason).toMatch(/^monitor of g0-ip failed/);
  expect([trial.drained, trial.reboots]).toEqual([[turn!.node], []]);
});

test("a witness whose policy-engine ends during the hook prevents the reboot", () => {
  const trial = new Trial({ witnesses: ["n3"] });
  trial.start();
  trial.until(() => trial.world.rolling.begun.length > 0);
  trial.node("n3").services.kill("policy-engine");
  expect([trial.untilRest().reason, trial.reboots]).toEqual(["waited 20 s for n3 to respond", []]);
});

test("a run that is aborted right after it was resumed ends at once", () => {
  const trial = new Trial();
  for (const { name } of trial.nodes) trial.world.rolling.failingHooks.add(name);
  trial.start();
  trial.untilRest();
  for (const { name } of trial.nodes) trial.world.rolling.unhealthy.add(name);
  for (const control of ["resume", "abort"] as const) {
    const change = { kind: "control", run: trial.state.id, control } as const;
    trial.send(trial.dc, (about) => ({ kind: "rolling", by: "root", change, ...about }));
  }
  trial.run(2_000);
  expect([trial.state.state, trial.drained]).toEqual(["aborted", []]);
});

test.each([1, 2, 6])("runs among random faults never have two nodes down (seed %i)", (seed) => {
  const extras = { rollingRuns: true, backgroundTasks: true, lastingFault: null };
  const { violation, notes } = runScenario({ seed, twoNodes: seed % 3 === 0, ...extras });
  expect(violation).toBeNull();
  expect(notes.join("\n")).toContain("the rolling run reboots");
});
