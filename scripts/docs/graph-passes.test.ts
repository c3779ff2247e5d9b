/**
 * Checks that docs/architecture.md lists the planner's rules and the DC's graph passes as the code
 * does.
 */
import { expect, test } from "vitest";
import { GRAPH_PASSES } from "../../libs/policy-engine/src/dc/transition/graph-passes.ts";
import * as rules from "../../libs/policy-engine/src/planning/rules/all-rules.ts";
import { readText } from "./project-files.ts";

test("the architecture page has every graph pass with its reason, in order", () => {
  const rows = GRAPH_PASSES.map(({ name, reason }) => `| ${name} | ${reason} |\n`);
  expect(readText("docs/architecture.md")).toContain(`|---|---|\n${rows.join("")}\n`);
});

test("the architecture page has every rule of the planner, in order", () => {
  const [section] = /### Its rules[^]*?\n## /.exec(readText("docs/architecture.md"))!;
  const listed = Array.from(section.matchAll(/^\| `(\w+)` \|/gm), ([, name]) => name);
  const all = [...rules.FACT_RULES, ...rules.PLACEMENT_RULES, ...rules.GRAPH_RULES];
  expect(listed).toEqual(all.map(({ name }) => name));
});
