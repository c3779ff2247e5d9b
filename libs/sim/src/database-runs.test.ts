/** Database runs: the order of steps, halts, undo steps, and the stop of one copy. */
import type { NodeName } from "@quorate/core";
import { DEFAULT_RUN_OPTIONS, explainWithHolds, schedulerInput } from "@quorate/policy-engine";
import { type PlannedStep, type RunControl, nodeState, nodesOfWork } from "@quorate/replica";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { type AgentCall, ScriptedSite } from "./directed/scripted-site.ts";
import { NO_EXTRAS, runScenario } from "./scenario.ts";

/** Reads `ACTION NODE [RESUME-FROM]`. An action that begins with `stop` stops the copy. */
function step(words: string, at: number): PlannedStep {
  const [action = "", node = "", resumeFrom = at] = words.split(" ");
  const stopsCopy = action.startsWith("stop");
  const timeoutMs = action === "slow" ? 5_000 : 300_000;
  return { node, action, text: `doing ${action}`, resumeFrom: +resumeFrom, stopsCopy, timeoutMs };
}

class Trial extends ScriptedSite {
  readonly durationsMs: Record<string, number> = {};
  readonly failing = new Set<string>();
  readonly factsSeen: Record<string, object> = {};

  constructor(constraints = "") {
    super({ resources: promotable("db") + primitive("web"), constraints });
    this.world.helpers.conduct = ({ name }, { action, facts }) => {
      this.factsSeen[action] = facts;
      const outcome = this.failing.has(action) ? "failed" : "ok";
      return {
        durationMs: this.durationsMs[action] ?? 10,
        dyingMs: 3_000,
        finish: () => ({ outcome, detail: `${action} ${outcome}`, facts: { [action]: name } }),
      };
    };
    this.need("the primary", () => this.on("db", "promoted").length === 1);
    this.run(2_000);
  }

  get replica() {
    const replicas = this.nodes.flatMap(({ engine }) => engine?.replica ?? []);
    return replicas.toSorted((a, b) => b.applied - a.applied)[0]!;
  }

  get story(): string {
    return this.world.helpers.story.join(", ");
  }

  get followers(): NodeName[] {
    return this.nodes.filter((node) => node !== this.dc).map(({ name }) => name);
  }

  get marked(): NodeName[] {
    const { cib } = this.replica;
    return this.world.names.filter((name) => nodeState(cib, name)?.attributes["rolling-stop"]);
  }

  start(steps: string[], undo: string[] = []): void {
    const plan = { needs: this.world.names, steps: steps.map(step), undo: undo.map(step) };
    const work = { database: "db", verb: "create", job: "{}", ...plan };
    const run = { options: DEFAULT_RUN_OPTIONS, nodes: nodesOfWork(work), work };
    this.send({ kind: "rolling", change: { kind: "start", runKind: "database", ...run } });
    this.need("the run", () => this.replica.run !== null, 5_000, 1);
  }

  control(control: RunControl, isForced = false): void {
    const change = { kind: "control", run: this.replica.run!.id, control, isForced } as const;
    this.send({ kind: "rolling", change });
    this.run(100);
  }

  awaitStory(part: string): void {
    this.need(part, () => this.story.includes(part));
  }

  rest() {
    const isAtRest = (): boolean => !["running", "aborting"].includes(this.replica.run!.state);
    this.need("the run's rest", isAtRest, 400_000);
    return this.replica.run!;
  }
}

test("steps run in order, pass on their facts, and wait for no tick", () => {
  const trial = new Trial();
  const sinceMs = trial.now;
  trial.start(["a n1", "b n2", "c n3", "d n3"]);
  const { state, work } = trial.rest();
  expect([state, work!.job]).toEqual(["completed", ""]);
  expect(trial.story).toBe(
    "begin a n1, ok a n1, begin b n2, ok b n2, begin c n3, ok c n3, begin d n3, ok d n3",
  );
  expect(work!.results.map(({ text }) => text)).toEqual(["a ok", "b ok", "c ok", "d ok"]);
  expect(trial.factsSeen["c"]).toEqual({ a: "n1", b: "n2" });
  expect(trial.now - sinceMs).toBeLessThan(500);
});

test("a failed step halts the run, and a resume goes back as far as the step says", () => {
  const trial = new Trial();
  trial.failing.add("c");
  trial.start(["a n1", "b n2", "c n3 1"]);
  expect(trial.rest()).toMatchObject({ state: "halted", reason: "doing c failed on n3: c failed" });
  trial.failing.clear();
  trial.control("resume");
  expect(trial.rest().state).toBe("completed");
  expect(trial.story).toMatch(/failed c n3, begin b n2, ok b n2, begin c n3, ok c n3$/);
});

test("a step that takes too long halts the run", () => {
  const trial = new Trial();
  trial.durationsMs["slow"] = 60_000;
  trial.start(["slow n1", "b n2"]);
  expect(trial.rest().reason).toBe("doing slow failed on n1: the helper took too long");
});

test("an abort undoes only after the helper on another node has ended", () => {
  const trial = new Trial();
  trial.durationsMs["b"] = 60_000;
  trial.start(["a n1", "b n2", "c n3"], ["x n3", "y n1"]);
  trial.need("progress", () => /^doing b: part \d$/.test(trial.replica.run!.turn?.activity ?? ""));
  trial.control("abort");
  expect(trial.rest()).toMatchObject({ state: "aborted", reason: "aborted by root" });
  expect(trial.story).toMatch(/begin b n2, failed b n2, begin x n3, ok x n3, begin y n1, ok y n1$/);
});

test.each(["abort", "resume"] as const)("after a failed undo step, %s starts again", (control) => {
  const trial = new Trial();
  trial.failing.add("a").add("y");
  trial.start(["a n1"], ["x n2", "y n3"]);
  trial.rest();
  trial.control("abort");
  expect(trial.rest()).toMatchObject({
    state: "halted",
    reason: "its abort is unfinished, because doing y failed on n3: y failed",
    work: { isUndoing: true },
  });
  trial.failing.clear();
  trial.control(control);
  expect(trial.rest().state).toBe("aborted");
  expect(trial.story).toMatch(/failed y n3, begin x n2, ok x n2, begin y n3, ok y n3$/);
});

test("a forced abort skips and names the undo steps that cannot be done", () => {
  const trial = new Trial();
  const [down, up] = trial.followers;
  trial.durationsMs["a"] = 200_000;
  trial.failing.add("y");
  trial.start([`a ${up}`], [`w ${up}`, `x ${down}`, `y ${up}`, `z ${up}`]);
  trial.awaitStory("begin a");
  trial.node(down!).powerOff();
  trial.need("the halt", () => trial.replica.run!.state === "halted");
  trial.node(down!).powerOn = () => {};
  trial.control("resume");
  expect(trial.replica.run).toMatchObject({ state: "halted", reason: `${down} is down` });
  trial.control("abort");
  expect(trial.rest().reason).toBe(`its abort is unfinished, because ${down} is down`);
  trial.control("abort", true);
  const { state, work } = trial.rest();
  expect([state, ...work!.results.map(({ text }) => text)]).toEqual([
    "aborted",
    "w ok",
    "w ok",
    `skipped: doing x (${down} is down)`,
    `skipped: doing y failed on ${up}: y failed`,
    "z ok",
  ]);
});

test("a step outlives its policy-engine and the DC, and is not repeated", () => {
  const trial = new Trial();
  const dc = trial.dc!;
  trial.durationsMs["a"] = 30_000;
  trial.start([`a ${dc.name}`, "b n1"]);
  trial.awaitStory("begin a");
  dc.crash();
  trial.run(3_000);
  dc.start();
  trial.lead(trial.nodes.find((node) => node !== dc)!);
  expect(trial.rest().state).toBe("completed");
  expect(trial.story).toBe(`begin a ${dc.name}, ok a ${dc.name}, begin b n1, ok b n1`);
});

test("a node that has lost its power continues only after a resume", () => {
  const trial = new Trial();
  const node = trial.node(trial.followers[0]!);
  trial.durationsMs["a"] = 20_000;
  trial.start([`a ${node.name}`]);
  trial.awaitStory("begin a");
  node.powerOff();
  node.powerOn();
  trial.run(40_000);
  expect([trial.replica.run!.state, trial.story]).toEqual(["halted", `begin a ${node.name}`]);
  trial.control("resume");
  expect(trial.rest().state).toBe("completed");
});

test("a node without quorum ends its helper, although it sees no halt", () => {
  const trial = new Trial();
  trial.durationsMs["a"] = 200_000;
  trial.start(["a n1"]);
  trial.awaitStory("begin a");
  for (const name of ["n2", "n3"]) trial.node(name).powerOff();
  trial.need("the helper's end", () => trial.story.includes("failed a"), 40_000);
  expect(trial.replica.run!.state).toBe("running");
});

test("a stop of the cluster halts the run, and ends the helper", () => {
  const trial = new Trial();
  trial.durationsMs["a"] = 200_000;
  trial.start(["a n1"]);
  trial.awaitStory("begin a");
  trial.clusterStop("stop");
  expect(trial.rest().reason).toBe("the cluster is being stopped");
  trial.need("the helper's end", () => trial.story.includes("failed a"), 5_000);
});

test("consecutive steps keep only the database's copy stopped, without an alert", () => {
  const trial = new Trial();
  const [primary] = trial.on("db", "promoted");
  Object.assign(trial.durationsMs, { "stop-a": 90_000, "stop-b": 90_000 });
  const sinceMs = trial.now;
  trial.start([`stop-a ${primary}`, `stop-b ${primary}`]);
  trial.need("the second step", () => trial.story.includes("begin stop-b"));
  trial.run(80_000);
  const [successor] = trial.on("db", "promoted");
  const switchover = [`demote db@${primary}`, `stop db@${primary}`, `promote db@${successor}`];
  expect(trial.changes(sinceMs)).toEqual(switchover);
  const conditions = conditionsOn(trial.dc!).map(({ text }) => text);
  expect(conditions).toEqual([expect.stringContaining("run `quorate drill`")]);
  const { id } = trial.rest();
  trial.run(5_000);
  expect(trial.changes(sinceMs)).toEqual([...switchover, `start db@${primary}`]);
  const alerts = trial.replica.outbox.filter((one) => one.index > id && one.severity !== "info");
  expect(alerts.map(({ message }) => message)).toEqual([]);
});

test("the stop of the only copy counts as intended, and `why` names the run", () => {
  const trial = new Trial(
    ["n2", "n3"].map((node) => prefer("db-clone", node, "-INFINITY")).join(""),
  );
  trial.durationsMs["stop"] = 200_000;
  trial.start(["stop n1"]);
  trial.run(30_000);
  expect(trial.on("db")).toEqual([]);
  expect(conditionsOn(trial.dc!).filter(({ resource }) => resource !== null)).toEqual([]);
  const question = { resource: "db", node: "n1" };
  const why = explainWithHolds(schedulerInput(trial.replica), trial.dc!.time().wallMs, question);
  expect(JSON.stringify(why)).toContain("`quorate database` keeps it stopped");
});

test("a failure of another copy halts a step that stops one, and lets that one start", () => {
  const trial = new Trial();
  const [stopped, other] = trial.followers;
  trial.durationsMs["stop"] = 200_000;
  trial.start([`stop ${stopped}`]);
  trial.need("the stop", () => !trial.on("db").includes(stopped!));
  trial.node(other!).agents.lose("db");
  expect([trial.rest().reason, trial.marked]).toEqual([`monitor of db failed on ${other}`, []]);
  trial.need("the start", () => trial.on("db").length === 3);
  trial.durationsMs["stop"] = 1_000;
  trial.control("resume");
  expect(trial.rest().state).toBe("completed");
});

test("a failed start of the copy that a step stops does not halt the run", () => {
  const trial = new Trial();
  const broken = trial.followers.find((node) => !trial.on("db", "promoted").includes(node))!;
  const isStart = ({ task, node }: AgentCall): boolean => task === "start" && node === broken;
  trial.takesMs = (call) => (isStart(call) ? 3_000 : 50);
  trial.exitCode = (call) => (isStart(call) ? 1 : null);
  trial.calls.length = 0;
  trial.node(broken).agents.lose("db");
  trial.need("the restart", () => trial.calls.some(isStart));
  trial.durationsMs["stop"] = 6_000;
  trial.start([`stop ${broken}`]);
  expect(trial.rest()).toMatchObject({ state: "completed", reason: "" });
});

test("a power cut of all nodes just after a step halts the run before the next", () => {
  const trial = new Trial();
  trial.durationsMs["a"] = 50;
  trial.start([`a ${trial.followers[0]}`, "stop n1 0"]);
  trial.need("the result", () => trial.replica.run!.reports[0]?.outcome === "ok", 5_000, 0.05);
  // The entry that would order the next step must not survive
  for (const node of trial.nodes) node.powerOff();
  for (const node of trial.nodes) node.powerOn();
  trial.run(15_000);
  expect([trial.replica.run!.state, trial.story.includes("stop")]).toEqual(["halted", false]);
});

test("the condition of a halt names a command that shows the run", () => {
  const trial = new Trial();
  trial.failing.add("a");
  trial.start(["a n1"]);
  trial.run(10_000);
  expect(conditionsOn(trial.dc!).find(({ kind }) => kind === "rolling-halted")).toMatchObject({
    remedy: "Run `quorate database resume` or `quorate database abort`",
    command: "quorate rolling status",
  });
});

test.each([2])("runs end, and keep their order, under random faults: seed %i", (seed) => {
  const options = { seed, mutation: null, backgroundTasks: true, planned: "database" } as const;
  expect(runScenario({ ...NO_EXTRAS, ...options, rollingRuns: true }).violation).toBeNull();
});
