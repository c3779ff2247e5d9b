import { expect, test } from "vitest";
import { readFacts } from "./facts.ts";
import { judgePreflight } from "./judge.ts";

const EMPTY = { agents: [], fenceAgents: [], devices: [], volumeGroups: [], drbd: [] };
const NEEDS = { ...EMPTY, nodes: [], addresses: [] };

/** The rows of the check `pauses` for nodes n0, n1, ... on these platforms. */
function rows(kinds: readonly (string | null)[], hasPauseTolerance = false): readonly string[] {
  const nodes = kinds.map((kind, index) => {
    const node = `n${index}`;
    const space = { path: "/data", freeBytes: null };
    const platform = kind === null ? undefined : { kind, name: "x" };
    const facts = { node, version: "1", featureLevel: 1, hostname: node, upMs: 1, space, platform };
    return { node, facts: readFacts(JSON.stringify(facts)), silence: "", clock: null };
  });
  return judgePreflight({ needs: NEEDS, nodes, hasPauseTolerance })
    .filter(({ check }) => check === "pauses")
    .map(({ level, text, remedy }) => `${level}: ${text} -> ${remedy}`);
}

test("the node that needs the longest tolerance decides, and the row is not a problem", () => {
  expect(rows(["hardware", "vm", "cloud"])).toEqual([
    expect.stringMatching(/^ok: .*n2 runs in a public cloud.*property set pause-tolerance=30s/),
  ]);
});

test("nothing is recommended on hardware, for unknown platforms, or with the property", () => {
  expect(rows(["hardware", null, "future-kind"])).toEqual([]);
  expect(rows(["vm"], true)).toEqual([]);
});
