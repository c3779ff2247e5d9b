import { expect, test } from "vitest";
import { hostNodes } from "./host-nodes.ts";
import { readLdevConf } from "./ldev-conf.ts";

test.each([
  ["a.x b.x", ["A", "b"], "A b", 0],
  ["a.x b.x", ["a", "a.x", "b.x"], "a.x b.x", 0],
  ["a.x b.x", ["a"], "a b", 1],
  ["a.x b", null, "a b", 1],
  ["a.x a.y", ["a"], "a.x a.y", 2],
  ["10.0.0.1 b", null, "10.0.0.1 b", 1],
])("the hosts %s in the cluster %j are the nodes %s", (hosts, known, want, warningCount) => {
  const { nodes, warnings } = hostNodes(readLdevConf(`${hosts} MGS /d`).value.targets, known);
  expect([[...nodes.values()].join(" "), warnings.length]).toEqual([want, warningCount]);
});
