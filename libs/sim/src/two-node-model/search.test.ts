import { describe, expect, test } from "vitest";
import { formatCounterexample } from "./format-counterexample.ts";
import { MILESTONES } from "./milestones.ts";
import { MODEL_MUTATIONS } from "./mutation-cases.ts";
import type { ModelMutation } from "./mutations.ts";
import { type SearchResult, searchModel } from "./search.ts";
import { type Bounds, MODEL_FAULTS } from "./state.ts";

const TWO_PEER_FAILOVERS: Bounds = { entries: 6, writes: 1, fencings: 2, faults: 0, kinds: [] };
const ANY_FAULT: Bounds = { entries: 4, writes: 1, fencings: 1, faults: 1, kinds: MODEL_FAULTS };
const TWO_CHANGES_OF_STAKE: Bounds = {
  ...ANY_FAULT,
  entries: 3,
  writes: 2,
  fencings: 0,
  faults: 2,
};

const results = new Map<string, SearchResult>();

/** Searches the model without a mutation. Several tests share the same bounds. */
function searched(bounds: Bounds): SearchResult {
  const { entries, writes, fencings, faults, kinds } = bounds;
  const key = [entries, writes, fencings, faults, ...kinds].join();
  if (!results.has(key)) results.set(key, searchModel({ bounds }));
  return results.get(key)!;
}

function violationWithin(bounds: Bounds): string | null {
  const { violation } = searched(bounds);
  return violation === null ? null : formatCounterexample(violation);
}

describe("the model of two-node mode", () => {
  // The exact numbers show a change that makes the search skip states.
  test.each([
    { name: "two peer failovers", bounds: TWO_PEER_FAILOVERS, states: 95_406 },
    { name: "a peer failover and any fault", bounds: ANY_FAULT, states: 120_030 },
    { name: "two changes of stake and two faults", bounds: TWO_CHANGES_OF_STAKE, states: 101_807 },
  ])("a complete search of $name finds no violation", ({ bounds, states }) => {
    expect(violationWithin(bounds)).toBeNull();
    expect(searched(bounds)).toMatchObject({ isComplete: true, states });
  });

  test.each(MILESTONES)("one of these searches reaches: %s", (milestone) => {
    expect([TWO_PEER_FAILOVERS, ANY_FAULT].flatMap((one) => searched(one).reached)).toContain(
      milestone,
    );
  });

  test("a search that reaches its limit of states is incomplete", () => {
    const result = searchModel({ bounds: TWO_PEER_FAILOVERS, statesMax: 100 });
    expect(result).toMatchObject({ isComplete: false, violation: null });
  });

  test("a search ends only when a further step finds no new state", () => {
    const counts: number[] = [];
    const { states } = searchModel({
      bounds: { ...TWO_PEER_FAILOVERS, entries: 2 },
      onProgress: (progress) => counts.push(progress.states),
    });
    expect(counts.slice(-2)).toEqual([states, states]);
    expect(new Set(counts).size).toBe(counts.length - 1);
  });
});

describe("a mutation of the model", () => {
  const names = Object.keys(MODEL_MUTATIONS) as ModelMutation[];

  test.each(names)("%s violates an invariant that holds without it", (mutation) => {
    const { bounds, violates } = MODEL_MUTATIONS[mutation];
    const { violation } = searchModel({ bounds, mutation, invariant: violates });
    expect(violation?.invariant).toBe(violates);
    expect(violationWithin(bounds)).toBeNull();
  });

  test("exists for every rule", () => {
    const rules = new Set(Object.values(MODEL_MUTATIONS).map(({ rule }) => rule));
    expect([...rules].toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  test("is shown as a shortest sequence of steps", () => {
    const mutation = "failure-is-success";
    const { violation } = searchModel({ bounds: MODEL_MUTATIONS[mutation].bounds, mutation });
    expect(formatCounterexample(violation!).split("\n")).toEqual([
      "violated after 6 steps: at most one sole voter",
      "At first A leads in term 1, and both nodes vote and are marked in boot 0.",
      'A log shows each entry as WHAT@TERM, and "|" after the committed ones.',
      "  1. A sends the command to fence its peer",
      "       A: boot 0, follower, term 1, voters A+B",
      "  2. A fails to fence",
      "  3. A shrinks",
      "       A: boot 0, follower, term 2, voters A",
      "       A: log sole(A)@2 |",
      "  4. B sends the command to fence its peer",
      "  5. B fails to fence",
      "  6. B shrinks",
      "       B: boot 0, follower, term 2, voters B",
      "       B: log sole(B)@2 |",
    ]);
  });
});
