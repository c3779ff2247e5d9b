import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { TransitionRun } from "./transition-run.ts";

const TIME = { nowMs: 0, wallMs: 1_000 };

/** Returns a replica with the members a and b. `fails` lists the attributes to set on b. */
function known(fails: readonly string[] = []): Replica {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  applyCommand(replica, 1, {
    kind: "view",
    atMs: 0,
    dc: "a",
    members: [
      { node: "a", bootId: "a1" },
      { node: "b", bootId: "b1" },
    ],
    gone: [],
  });
  fails.forEach((name, at) =>
    applyCommand(replica, 2 + at, {
      kind: "attribute",
      atMs: 0,
      requestId: name,
      node: "b",
      name,
      value: "1",
    }),
  );
  return replica;
}

/**
 * Parses `start.r@b`, `fence@b` or `*` (a pseudo action). `<0,1` lists the predecessors, and a
 * final `!` allows failure.
 */
function actionOf(text: string, id: number): Action {
  const [, task = "", resource, node, after, canFail] =
    /^([a-z_*]+)(?:\.([\w:]+))?(?:@(\w))?(?:<([\d,]+))?(!?)$/.exec(text) ?? [];
  const kind =
    task === "fence"
      ? "fence"
      : task === "*"
        ? "pseudo"
        : ["clear_failcount", "do_shutdown", "lrm_delete"].includes(task)
          ? "cluster"
          : "rsc";
  return {
    id,
    kind,
    task: kind === "fence" ? "off" : task,
    key: text,
    node: node ?? null,
    resource: resource ?? null,
    intervalMs: task === "monitor" ? 10 : 0,
    timeoutMs: 500,
    targetRc: 0,
    canFail: canFail === "!",
    priority: 0,
    parameters: {},
    meta: task === "cancel" ? { operation: "monitor", interval: "20" } : {},
    agent: kind === "rsc" ? { class: "ocf", provider: "test", type: "Dummy" } : null,
    after: after === undefined ? [] : after.split(",").map(Number),
    reason: "",
  };
}

function resultOf(transitionKey: string, outcome: string): OperationResult {
  const done = /^\d+$/.test(outcome);
  return {
    operation: {
      transitionKey,
      resource: "r",
      agent: { class: "ocf", provider: "test", type: "Dummy" },
      task: "start",
      intervalMs: 0,
      timeoutMs: 1,
      targetRc: 0,
      parameters: {},
      meta: {},
    },
    callId: 1,
    status: done ? "done" : (outcome as OperationResult["status"]),
    rc: done ? Number(outcome) : 1,
    exitReason: "",
    startedAtMs: 0,
    rcChangedAtMs: 0,
    execMs: 0,
    queueMs: 0,
  };
}

function proposalText(command: Command): string {
  if (command.kind === "attribute")
    return `attribute(${command.node} ${command.name}=${command.value} ${command.requestId})`;
  return command.kind === "cleanup"
    ? `cleanup(${command.resource} ${command.node} ${command.requestId})`
    : command.kind;
}

/**
 * Runs transition 7 of session S over the graph. Script steps:
 * - `ID=RC`: the result of action ID. RC may also be `timeout`, `lost`, `error` or `cancelled`.
 * - `KEY:ID=RC`: a result with another transition key (`6S`: transition 6, `7T`: session T).
 * - `taken:ID`, `refused:ID`: the executor accepts or refuses a command.
 * - `taken6:ID`: the executor accepts a command of transition 6.
 * - `applied:REQUEST`, `gone:b`: a proposal is applied, or node b is gone.
 * - `fenced:ID`, `unfenced:ID`: the fence action succeeds or fails.
 */
function trace(graph: string, script = "", replica = known()): string {
  let output: string[] = [];
  const ports = {
    command: (
      node: string,
      tag: string,
      body: {
        kind: string;
        operation?: { task: string; resource: string };
        task?: string;
        resource?: string;
        intervalMs?: number;
      },
    ): void => {
      const what = body.operation ?? {
        task: body.kind,
        resource: `${body.resource}${body.intervalMs === undefined ? "" : ` ${body.task} ${body.intervalMs}`}`,
      };
      output.push(`${what.task}(${what.resource} on ${node} as ${tag})`);
    },
    check: () => "allowed",
    fence: (action: Action): void => void output.push(`fence(${action.node})`),
    emit: (effect: { kind: string; command?: Command }): void =>
      void output.push(effect.command === undefined ? effect.kind : proposalText(effect.command)),
    leave: (node: string): void => void output.push(`leave(${node})`),
  };
  const actions = graph
    .split(" ")
    .filter((text) => text !== "")
    .map(actionOf);
  const run = new TransitionRun({
    transition: 7,
    trigger: "test",
    graph: { actions, batchLimit: 0, recheckAtMs: null },
    nodeActionLimit: 99,
    session: "S",
    replica,
    ports,
  });
  let ended = false;
  const step = (act: () => void): string => {
    output = [];
    act();
    if (run.end !== null && !ended) output.push(`${run.end.outcome}: ${run.end.detail}`);
    ended = run.end !== null;
    return output.join(" ");
  };
  const perform = (text: string): void => {
    const result = /^(?:(\d)(\w):)?(\d+)=(\w+)$/.exec(text);
    if (result !== null) {
      const [, transition = "7", session = "S", id = "", outcome = ""] = result;
      if (!run.onResult(resultOf(`${id}:${transition}:0:${session}`, outcome), TIME))
        output.push("not ours");
      return;
    }
    const [verb, id = ""] = text.split(":");
    if (verb === "taken") run.onTaken(`7/${id}`, TIME);
    if (verb === "taken6") run.onTaken(`6/${id}`, TIME);
    if (verb === "refused") run.onRefused(`7/${id}`, "closed", TIME);
    if (verb === "refused6") run.onRefused(`6/${id}`, "closed", TIME);
    if (verb === "applied") run.onProposalApplied(id, TIME);
    if (verb === "gone") run.onNodeGone(id, TIME);
    if (verb === "fenced") run.actionSucceeded(Number(id), TIME);
    if (verb === "unfenced") run.actionFailed(Number(id), "no answer", TIME);
  };
  return [
    step(() => run.begin(TIME)),
    ...script
      .split(" ")
      .filter((text) => text !== "")
      .map((text) => step(() => perform(text))),
  ].join(" | ");
}

describe("operations", () => {
  const TWO = "stop.r@a start.r@b<0";
  const BEGUN = "stop(r on a as 7/0)";
  test.each([
    {
      name: "start when their predecessors succeed",
      graph: TWO,
      script: "0=0 1=0",
      want: `${BEGUN} | start(r on b as 7/1) | complete: 2 actions`,
    },
    {
      name: "an empty transition ends at once",
      graph: "",
      script: "",
      want: "complete: 0 actions",
    },
    {
      name: "do not complete when they are merely accepted",
      graph: TWO,
      script: "taken:0 0=0",
      want: `${BEGUN} |  | start(r on b as 7/1)`,
    },
    {
      name: "ignore a repeated or early result",
      graph: TWO,
      script: "1=0 0=0 0=0",
      want: `${BEGUN} | not ours | start(r on b as 7/1) | not ours`,
    },
    {
      name: "ignore results from other transitions and DC processes",
      graph: TWO,
      script: "6S:0=0 7T:0=0 6S:0=1",
      want: `${BEGUN} | not ours | not ours | not ours`,
    },
    {
      name: "a failure ends the transition once the other operations finish",
      graph: "stop.r@a stop.q@b start.r@b<0,1",
      script: "0=1 1=0",
      want: `${BEGUN} stop(q on b as 7/1) |  | failed: stop.r@a on a: done, rc 1`,
    },
    ...["timeout", "lost", "error", "cancelled"].map((outcome) => ({
      name: `${outcome} is a failure`,
      graph: TWO,
      script: `0=${outcome}`,
      want: `${BEGUN} | failed: stop.r@a on a: ${outcome}, rc 1`,
    })),
    {
      name: "an allowed failure blocks nothing",
      graph: "stop.r@a! start.r@b<0",
      script: "0=1 1=0",
      want: `${BEGUN} | start(r on b as 7/1) | complete: 2 actions`,
    },
    {
      name: "a refused command has failed",
      graph: TWO,
      script: "refused:0",
      want: `${BEGUN} | failed: stop.r@a on a: closed`,
    },
    {
      name: "a refusal from another transition is ignored",
      graph: TWO,
      script: "refused6:0 taken6:0",
      want: `${BEGUN} |  | `,
    },
    {
      name: "pseudo actions complete at once",
      graph: "stop.r@a *<0 start.r@b<1",
      script: "0=0",
      want: `${BEGUN} | start(r on b as 7/2)`,
    },
  ])("$name", ({ graph, script, want }) => expect(trace(graph, script)).toBe(want));

  test("carry the transition key, the agent and a budget of at least one second", () => {
    const bodies: unknown[] = [];
    const ports = {
      command: (_node: string, _tag: string, body: unknown): void => void bodies.push(body),
      check: () => "allowed",
      fence: (): void => {},
      emit: (): void => {},
      leave: (): void => {},
    };
    const actions = [actionOf("monitor.r@b", 0)];
    new TransitionRun({
      transition: 7,
      trigger: "",
      graph: { actions, batchLimit: 0, recheckAtMs: null },
      nodeActionLimit: 99,
      session: "S",
      replica: known(),
      ports,
    }).begin(TIME);
    const operation = {
      transitionKey: "0:7:0:S",
      resource: "r",
      agent: { class: "ocf", provider: "test", type: "Dummy" },
      task: "monitor",
      intervalMs: 10,
      timeoutMs: 500,
      targetRc: 0,
      parameters: {},
      meta: {},
    };
    expect(bodies).toEqual([{ kind: "execute", budgetMs: 1_000, operation }]);
  });
});

describe("start-delay", () => {
  /**
   * Starts a transition, and records the commands that it sends. A `start-delay` is applied by the
   * executor for recurring monitors, and by the DC for starts.
   */
  function begin(graph: string): { run: TransitionRun; output: string[] } {
    const output: string[] = [];
    const delayed = (action: Action): Action =>
      action.resource === "slow" ? { ...action, meta: { start_delay: "5000" } } : action;
    const ports = {
      command: (
        _node: string,
        _tag: string,
        body: { kind: string; operation?: { task: string; resource: string } },
      ): void => void output.push(`${body.operation?.task} ${body.operation?.resource}`),
      check: () => "allowed",
      fence: (): void => {},
      emit: (): void => {},
      leave: (): void => {},
      waitMs: (action: Action, { nowMs }: { nowMs: number }): number =>
        action.resource === "slow" && action.intervalMs === 0 ? 5_000 - nowMs : 0,
    };
    const actions = graph.split(" ").map(actionOf).map(delayed);
    const run = new TransitionRun({
      transition: 7,
      trigger: "",
      graph: { actions, batchLimit: 0, recheckAtMs: null },
      nodeActionLimit: 99,
      session: "S",
      replica: known(),
      ports,
    });
    run.begin(TIME);
    return { run, output };
  }

  test("of a recurring monitor: the transition ends once the executor accepts the command", () => {
    const { run, output } = begin("monitor.slow@a");
    expect([output, run.end]).toEqual([["monitor slow"], null]);
    run.onTaken("7/0", TIME);
    expect(run.end).toMatchObject({ outcome: "complete" });
  });

  test("of a start: its successors wait, and other actions proceed", () => {
    const { run, output } = begin("start.slow@a start.r@a<0 start.q@a");
    expect(output).toEqual(["start q"]);
    run.tick({ nowMs: 4_999, wallMs: 0 });
    expect(output).toEqual(["start q"]);
    run.tick({ nowMs: 5_000, wallMs: 0 });
    expect(output).toEqual(["start q", "start slow"]);
  });
});

describe("a node that is out of the view", () => {
  test.each([
    {
      name: "fails only its own running operations",
      graph: "stop.r@a stop.q@b",
      script: "gone:b 0=0",
      want: "stop(r on a as 7/0) stop(q on b as 7/1) |  | failed: stop.q@b on b: b is out of the view",
    },
    {
      name: "has its late results ignored",
      graph: "stop.q@b stop.r@a",
      script: "gone:b 0=0",
      want: "stop(q on b as 7/0) stop(r on a as 7/1) |  | not ours",
    },
    {
      name: "is still fenced",
      graph: "fence@b start.q@a<0",
      script: "gone:b fenced:0 1=0",
      want: "fence(b) |  | start(q on a as 7/1) | complete: 2 actions",
    },
  ])("$name", ({ graph, script, want }) => expect(trace(graph, script)).toBe(want));
});

describe("fencing", () => {
  test.each([
    {
      name: "runs before its successors",
      graph: "fence@b start.q@a<0",
      script: "fenced:0",
      want: "fence(b) | start(q on a as 7/1)",
    },
    {
      name: "that fails ends the transition without starting anything",
      graph: "fence@b start.q@a<0",
      script: "unfenced:0",
      want: "fence(b) | failed: fence@b on b: no answer",
    },
  ])("$name", ({ graph, script, want }) => expect(trace(graph, script)).toBe(want));

  test("with a delay blocks only its successors, and is requested once", () => {
    const output: string[] = [];
    const ports = {
      command: (): void => void output.push("start"),
      check: () => "allowed",
      fence: ({ node }: Action): void => void output.push(`fence ${node}`),
      emit: (): void => {},
      leave: (): void => {},
      waitMs: ({ kind }: Action, { nowMs }: { nowMs: number }): number =>
        kind === "fence" ? Math.max(0, 8_000 - nowMs) : 0,
    };
    const actions = "fence@b start.q@a<0 start.r@a".split(" ").map(actionOf);
    const graph = { actions, batchLimit: 1, recheckAtMs: null };
    const options = { transition: 7, trigger: "", nodeActionLimit: 99, session: "S" };
    const run = new TransitionRun({ ...options, graph, replica: known(), ports });
    run.begin(TIME);
    run.onResult(resultOf("2:7:0:S", "0"), TIME);
    for (const nowMs of [7_999, 8_000, 9_000]) run.tick({ nowMs, wallMs: 0 });
    expect(output).toEqual(["start", "fence b"]);
    run.actionSucceeded(0, TIME);
    expect(output).toEqual(["start", "fence b", "start"]);
  });
});

describe("actions that need no agent", () => {
  const FAILS = ["fail-count-r#start_0", "last-failure-r#start_0", "fail-count-r2#start_0", "x"];
  const [FIRST, SECOND] = [
    "attribute(b fail-count-r#start_0=null S/7/0/0)",
    "attribute(b last-failure-r#start_0=null S/7/0/1)",
  ];
  test.each<{
    name: string;
    graph: string;
    script: string;
    fails?: readonly string[];
    want: string;
  }>([
    {
      name: "a cancel completes once the command is accepted",
      graph: "cancel.r@b start.q@a<0",
      script: "taken:0 1=0",
      want: "cancel(r monitor 20 on b as 7/0) | start(q on a as 7/1) | complete: 2 actions",
    },
    {
      name: "a delete completes after it is accepted and its cleanup is committed",
      graph: "delete.r@b",
      script: "taken:0 applied:S/7/9 applied:S/7/0",
      want: "forget(r on b as 7/0) | cleanup(r b S/7/0) |  | complete: 1 actions",
    },
    {
      name: "a deletion that was refused has failed",
      graph: "delete.r@b",
      script: "refused:0",
      want: "forget(r on b as 7/0) | failed: delete.r@b on b: closed",
    },
    {
      name: "clearing fail counts completes after the last attribute is removed",
      graph: "clear_failcount.r@b start.r@b<0",
      script: "applied:S/7/0/1 applied:S/7/0/1 applied:S/7/0/0",
      fails: FAILS,
      want: `${FIRST} ${SECOND} |  |  | start(r on b as 7/1)`,
    },
    {
      name: "an instance of a unique clone has its own fail count",
      graph: "clear_failcount.r:0@b",
      script: "",
      fails: [...FAILS, "fail-count-r:0#start_0"],
      want: "attribute(b fail-count-r:0#start_0=null S/7/0/0)",
    },
    {
      name: "no fail count, nothing to do",
      graph: "clear_failcount.r@b start.r@b<0",
      script: "",
      fails: ["x"],
      want: "start(r on b as 7/1)",
    },
    {
      name: "an unknown node has no fail count to clear",
      graph: "clear_failcount.r@c",
      script: "",
      want: "complete: 1 actions",
    },
    {
      name: "deleting a shutdown lock completes when its cleanup is committed",
      graph: "lrm_delete.r@b start.r@a<0",
      script: "applied:S/7/0",
      want: "cleanup(r b S/7/0) | start(r on a as 7/1)",
    },
    {
      name: "a node has left when it is out of the view",
      graph: "do_shutdown@b start.r@a<0",
      script: "gone:b",
      want: "leave(b) | start(r on a as 7/1)",
    },
  ])("$name", ({ graph, script, fails = [], want }) =>
    expect(trace(graph, script, known(fails))).toBe(want),
  );
});

test("thousands of actions can wait at once, as for a fence agent's metadata", () => {
  const actions = Array.from({ length: 8_000 }, (_, id) => actionOf(`start.r${id}@a`, id));
  const sent: string[] = [];
  const run = new TransitionRun({
    transition: 1,
    trigger: "a cold start",
    graph: { actions, batchLimit: 0 } as unknown as TransitionRun["graph"],
    nodeActionLimit: 2,
    session: "s",
    replica: known(),
    ports: {
      command: (_node, tag) => void sent.push(tag),
      check: () => "allowed",
      fence: () => {},
      emit: () => {},
      leave: () => {},
      waitMs: (_action, { nowMs }) => 10 - nowMs,
    },
  });
  run.begin(TIME);
  expect(sent).toEqual([]);
  run.tick({ ...TIME, nowMs: 10 });
  expect(sent).toHaveLength(2);
});
