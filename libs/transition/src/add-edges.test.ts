import { expect, test } from "vitest";
import { withEdges } from "./add-edges.ts";

// `after` lists the predecessors of each action, and "0>1" puts action 0 before action 1
test.each([
  {
    name: "an edge is added once",
    after: [[], []],
    edges: "0>1 0>1",
    want: [[], [0]],
    rejected: "",
  },
  {
    name: "an edge that closes a cycle is rejected alone",
    after: [[], [0], [1], []],
    edges: "2>0 2>3",
    want: [[], [0], [1], [2]],
    rejected: "2>0",
  },
  {
    name: "the earlier of two contradicting edges is kept",
    after: [[], []],
    edges: "1>0 0>1",
    want: [[1], []],
    rejected: "0>1",
  },
  { name: "no action waits for itself", after: [[]], edges: "0>0", want: [[]], rejected: "0>0" },
])("$name", ({ after, edges, want, rejected }) => {
  const actions = after.map((one, id) => Object.freeze({ id, after: Object.freeze(one) }));
  const pairs = edges.split(" ").map((edge) => edge.split(">").map(Number));
  const result = withEdges(
    { actions },
    pairs.map(([first, next]) => ({ first, next })),
  );
  expect(result.graph.actions.map((one) => one.after)).toEqual(want);
  expect([...result.rejected].map(({ first, next }) => `${first}>${next}`).join()).toBe(rejected);
});
