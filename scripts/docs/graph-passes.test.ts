/** Checks that docs/architecture.md lists the DC's graph passes as the code does. */
import { expect, test } from "vitest";
import { GRAPH_PASSES } from "../../libs/policy-engine/src/dc/transition/graph-passes.ts";
import { readText } from "./project-files.ts";

test("the architecture page has every graph pass with its reason, in order", () => {
  const rows = GRAPH_PASSES.map(({ name, reason }) => `| ${name} | ${reason} |\n`);
  expect(readText("docs/architecture.md")).toContain(`|---|---|\n${rows.join("")}\n`);
});
