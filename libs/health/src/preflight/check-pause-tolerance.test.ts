import { FEATURE_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { readFacts } from "./node-facts.ts";
import { evaluatePreflight } from "./evaluate-preflight.ts";

const EMPTY = { agents: [], fenceAgents: [], devices: [], volumeGroups: [], drbd: [] };
const NEEDS = { ...EMPTY, nodes: [], addresses: [] };

/** Returns the `pauses` findings for nodes n0, n1, ... on the given platforms. */
function rows(kinds: readonly (string | null)[], hasPauseTolerance = false): readonly string[] {
  const nodes = kinds.map((kind, index) => {
    const node = `n${index}`;
    const space = { path: "/data", freeBytes: null };
    const platform = kind === null ? undefined : { kind, name: "x" };
    const facts = {
      node,
      version: "1",
      featureLevel: FEATURE_LEVEL,
      hostname: node,
      upMs: 1,
      space,
      platform,
    };
    return { node, facts: readFacts(JSON.stringify(facts)), silence: "", clock: null };
  });
  return evaluatePreflight({ needs: NEEDS, nodes, hasPauseTolerance })
    .filter(({ check }) => check === "pauses")
    .map(({ level, text, remedy }) => `${level}: ${text} -> ${remedy}`);
}

test("recommends the longest tolerance that any node needs, at level ok", () => {
  expect(rows(["hardware", "vm", "cloud"])).toEqual([
    expect.stringMatching(/^ok: .*n2 runs in a public cloud.*property set pause-tolerance=30s/),
  ]);
});

test("recommends nothing on hardware, on unknown platforms, or if the property is set", () => {
  expect(rows(["hardware", null, "future-kind"])).toEqual([]);
  expect(rows(["vm"], true)).toEqual([]);
});
