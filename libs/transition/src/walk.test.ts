import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import type { Action, Graph } from "./graph.ts";
import { restrictToNode, withoutActions } from "./restrict-graph.ts";
import { Walk, type WalkEffect } from "./walk.ts";

// Graph syntax: "b<a" means b runs after a. The prefix "_" marks a pseudo action, and the suffix
// "?" an action that may fail.
test.each([
  {
    name: "a chain runs one by one",
    graph: "a b<a c<b",
    replay: "a+ b+ c+",
    want: "a | b | c | complete",
  },
  {
    name: "batch limit of 2 counts actions in flight",
    graph: "a b c d",
    replay: "b+ a+ c+ d+",
    want: "a b | c | d |  | complete",
  },
  {
    name: "pseudo actions are passed through",
    graph: "a _p<a b<_p",
    replay: "a+ b+",
    want: "a | b | complete",
  },
  {
    name: "a graph of pseudo actions only is complete at once",
    graph: "_p _q<_p",
    replay: "",
    want: "complete",
  },
  { name: "an empty graph is complete at once", graph: "", replay: "", want: "complete" },
  {
    name: "a late second result is ignored",
    graph: "a b<a",
    replay: "a+ a- b+",
    want: "a | b |  | complete",
  },
  {
    name: "the first failure waits for actions in flight",
    graph: "a b c<a",
    replay: "a- b-",
    want: "a b |  | failed(a_start_0 on n1: rc=1)",
  },
  {
    name: "an action that may fail does not stop the graph",
    graph: "a? b<a?",
    replay: "a?- b+",
    want: "a? | b | complete",
  },
  {
    name: "a postponed action blocks only its successors",
    graph: "a b<a c d<c",
    replay: "a~ c+ d+ a^ a+ b+",
    want: "a c |  | d |  | a | b | complete",
  },
  {
    name: "a postponed action does not count towards the batch limit",
    graph: "a b c",
    replay: "a~ b+ c+ a^ a+",
    want: "a b | c |  |  | a | complete",
  },
  {
    name: "a failed walk does not wait for a postponed action",
    graph: "a b",
    replay: "a~ b-",
    want: "a b |  | failed(b_start_0 on n1: rc=1)",
  },
])("$name", ({ graph, replay, want }) => expect(trace(graph, replay)).toBe(want));

// Every acyclic graph must complete in a valid order, whatever order the results arrive in.
test.each(Array.from({ length: 200 }, (_, seed) => seed))(
  "random graph, random order, seed %i",
  (seed) => {
    const prng = new Prng(seed);
    const words = Array.from({ length: 1 + prng.below(14) }, (_, i) => {
      const before = Array.from({ length: i }, (_, j) => j).filter(() => prng.below(4) === 0);
      return { name: prng.below(4) === 0 ? `_p${i}` : `a${i}`, before };
    });
    const actions = words.map(({ name, before }, id) => makeAction({ id, name, after: before }));
    const walk = new Walk({ actions, batchLimit: 1 + prng.below(4), recheckAtMs: null });
    const done = new Set<number>();
    let effects = walk.begin();
    for (let ticks = 0; !walk.ended; ticks++) {
      expect(ticks, "liveness: one result per tick").toBeLessThan(actions.length);
      for (const e of effects)
        if (e.kind === "start")
          expect(realBefore(actions, e.action).every((id) => done.has(id))).toBe(true);
      const flying = walk.inFlight();
      const { id } = flying[prng.below(flying.length)]!;
      done.add(id);
      effects = walk.succeeded(id);
    }
    expect(effects.at(-1)).toMatchObject({ kind: "ended", outcome: "complete" });
  },
);

test.each([
  { name: "from the graph", graph: { nodeActionLimit: 2 }, limit: 9 },
  { name: "from the constructor", graph: {}, limit: 2 },
])("applies the per-node limit $name, without delaying other nodes", ({ graph, limit }) => {
  const at = (id: number, node: string): Action => ({
    ...makeAction({ id, name: `r${id}`, after: [] }),
    node,
  });
  const walk = new Walk(
    {
      actions: [
        at(0, "n1"),
        at(1, "n1"),
        at(2, "n1"),
        at(3, "n2"),
        { ...at(4, "remote"), router: "n1" },
        at(5, "n2"),
      ],
      batchLimit: 0,
      recheckAtMs: null,
      ...graph,
    },
    limit,
  );
  const started = (effects: readonly WalkEffect[]): string =>
    effects.flatMap((effect) => (effect.kind === "start" ? [effect.action.key] : [])).join(" ");
  expect([
    started(walk.begin()),
    started(walk.succeeded(3)),
    started(walk.succeeded(1)),
    started(walk.failed(0, "rc=1")),
  ]).toEqual(["r0_start_0 r1_start_0 r3_start_0 r5_start_0", "", "r2_start_0", ""]);
});

test("reports a cycle as a failure after all other actions are done", () => {
  const actions = [
    makeAction({ id: 0, name: "a", after: [1] }),
    makeAction({ id: 1, name: "b", after: [0] }),
    makeAction({ id: 2, name: "c", after: [] }),
  ];
  const walk = new Walk({ actions, batchLimit: 0, recheckAtMs: null });
  expect(render(walk.begin())).toBe("c");
  expect(render(walk.succeeded(2))).toBe(
    "failed(the graph has a cycle: 2 actions can never start)",
  );
});

test("without quorum, a node keeps its own stops, ordered through the removed actions", () => {
  const stop = (id: number, node: string, after: number[]): Action => ({
    ...makeAction({ id, name: `r${id}`, after }),
    task: "stop",
    node,
  });
  const graph: Graph = {
    actions: [
      stop(0, "n1", []),
      stop(1, "n2", [0]),
      makeAction({ id: 2, name: "_p", after: [1] }),
      stop(3, "n1", [2]),
      makeAction({ id: 4, name: "s", after: [3] }),
    ],
    batchLimit: 0,
    nodeActionLimit: 1,
    recheckAtMs: null,
  };
  const restricted = restrictToNode(graph, "n1");
  expect(restricted.nodeActionLimit).toBeUndefined();
  expect(restricted.actions.map(({ id, key, after }) => ({ id, key, after }))).toEqual([
    { id: 0, key: "r0_start_0", after: [] },
    { id: 1, key: "r3_start_0", after: [0] },
  ]);
});

/** Returns the nearest non-pseudo predecessors, looking through pseudo actions. */
function realBefore(actions: readonly Action[], action: Action): number[] {
  return action.after.flatMap((id) =>
    actions[id]!.kind === "pseudo" ? realBefore(actions, actions[id]!) : [id],
  );
}

/**
 * Runs `graph` with batch limit 2. `replay` lists the results: "a+ b-" means that a succeeds and
 * then b fails. Returns the effects of each step, joined by " | ".
 */
function trace(graph: string, replay: string): string {
  const walk = walkOf(graph);
  const steps = [render(walk.begin())];
  for (const token of replay.split(" ").filter((word) => word !== "")) {
    const name = token.slice(0, -1);
    steps.push(
      render(
        stepOf(
          walk,
          token,
          walk.graph.actions.findIndex(({ resource }) => resource === name),
        ),
      ),
    );
  }
  return steps.join(" | ");
}

function walkOf(graph: string): Walk {
  const words = graph
    .split(" ")
    .filter((word) => word !== "")
    .map((word) => word.split("<"));
  const idOf = (name: string): number => words.findIndex(([first]) => first === name);
  const actions = words.map(([name = "", ...after], id) =>
    makeAction({ id, name, after: after.map(idOf) }),
  );
  return new Walk({ actions, batchLimit: 2, recheckAtMs: null });
}

/** Applies one replay token: `a+` succeeds, `a-` fails, `a~` is postponed, and `a^` is resumed. */
function stepOf(walk: Walk, token: string, id: number): readonly WalkEffect[] {
  if (token.endsWith("~")) return walk.postpone(id);
  if (token.endsWith("^")) return walk.resume(id);
  return token.endsWith("+") ? walk.succeeded(id) : walk.failed(id, "rc=1");
}

function render(effects: readonly WalkEffect[]): string {
  return effects
    .map((e) =>
      e.kind === "start"
        ? e.action.resource
        : e.outcome === "complete"
          ? "complete"
          : `${e.outcome}(${e.detail})`,
    )
    .join(" ");
}

function makeAction({
  id,
  name,
  after,
}: {
  id: number;
  name: string;
  after: readonly number[];
}): Action {
  return {
    id,
    after,
    kind: name.startsWith("_") ? "pseudo" : "rsc",
    task: "start",
    key: `${name}_start_0`,
    node: "n1",
    resource: name,
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc: 0,
    canFail: name.endsWith("?"),
    priority: 0,
    parameters: {},
    meta: {},
    agent: null,
    reason: "test",
  };
}

test("an adopted action counts towards the batch limit, and its successors wait for the chain", () => {
  const walk = walkOf("a b<a c<b d e");
  walk.adopt([1]);
  expect(render(walk.begin())).toBe("a"); // a and b fill the batch limit of 2
  expect(render(walk.succeeded(1))).toBe("d"); // c follows a through b
  expect(render(walk.succeeded(0))).toBe("c"); // b is not started again
});

test.each([
  { out: [], want: "a b<0 _p<1 c<2 d" },
  { out: [1], want: "a d" },
  { out: [4], want: "a b<0 _p<1 c<2" },
  { out: [0], want: "d" },
])("removing $out keeps the actions that do not depend on it: $want", ({ out, want }) => {
  const { actions } = withoutActions(walkOf("a b<a _p<b c<_p d").graph, new Set(out));
  const shown = actions.map(({ resource, after }) =>
    after.length === 0 ? resource : `${resource}<${after.join()}`,
  );
  expect([shown.join(" "), actions.map(({ id }) => id)]).toEqual([
    want,
    actions.map((_, at) => at),
  ]);
});

test("a fencing does not wait for the batch limit", () => {
  const [a, b, c] = ["a", "b", "c"].map((name, id) => makeAction({ id, name, after: [] }));
  const actions = [a, b, { ...c, kind: "fence", task: "reboot" }];
  expect(render(new Walk({ actions, batchLimit: 1, recheckAtMs: null }).begin())).toBe("a c");
});

test("a node takes part in no more migrations than the limit allows", () => {
  const { actions } = walkOf("a b c<a d<b e").graph;
  const migrating = (task, migrate_source, migrate_target) => ({
    task,
    meta: { migrate_source, migrate_target },
  });
  const changes = [
    migrating("migrate_to", "n1", "n2"),
    migrating("migrate_to", "n3", "n2"),
    migrating("migrate_from", "n1", "n2"),
    migrating("migrate_from", "n3", "n2"),
    migrating("migrate_to", "n4", "n5"),
  ];
  const graph = { actions: actions.map((one, at) => ({ ...one, ...changes[at] })) };
  const walk = new Walk({ ...graph, batchLimit: 0, recheckAtMs: null, migrationLimit: 1 });
  expect(render(walk.begin())).toBe("a e");
  expect(render(walk.succeeded(0))).toBe("c");
  expect(render(walk.succeeded(2))).toBe("b");
});

/** Returns independent operations on one node. */
function operationsOf(tasks: readonly string[]): Action[] {
  const common = { kind: "rsc", node: "n1", router: null, after: [] };
  return tasks.map((task, id) => ({
    ...common,
    id,
    task,
    resource: task,
    intervalMs: task === "monitor" ? 10_000 : 0,
  }));
}

test.each([
  { limits: {}, builtIn: 2, want: 16 },
  { limits: {}, builtIn: 16, want: 32 },
  { limits: {}, builtIn: 64, want: 64 },
  { limits: { batchLimit: 5 }, builtIn: 2, want: 5 },
  { limits: { nodeActionLimit: 3 }, builtIn: 2, want: 3 },
])("$want quick actions start with $limits and $builtIn slots", ({ limits, builtIn, want }) => {
  const actions = operationsOf(Array.from({ length: 100 }, () => "start"));
  const walk = new Walk({ actions, batchLimit: 0, ...limits }, builtIn, () => true);
  expect(walk.begin()).toHaveLength(want);
  expect(walk.succeeded(0)).toHaveLength(1);
});

test.each([
  { isQuick: true, first: "start" },
  { isQuick: false, first: "monitor" },
])("only a quick start overtakes a recurring monitor: $first", ({ isQuick, first }) => {
  const graph = { actions: operationsOf(["monitor", "start"]), batchLimit: 1 };
  expect(render(new Walk(graph, 4, () => isQuick).begin())).toBe(first);
});
