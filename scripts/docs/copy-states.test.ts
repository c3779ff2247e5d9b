/** Checks that docs/internals/interlock.md has the table of a copy's states as the code does. */
import { expect, test } from "vitest";
import { COPY_RULES } from "../../libs/replica/src/state/copy-state.ts";
import { readText } from "./project-files.ts";

test("the interlock's page has every state of a copy, with its rules", () => {
  const rows = Object.entries(COPY_RULES).map(([state, rule]) => {
    const { about, counts, serves, resolvedBy, failedStop } = rule;
    const cells = [`\`${state}\``, about, counts, serves, resolvedBy ?? "", failedStop];
    return `| ${cells.join(" | ")} |\n`;
  });
  expect(readText("docs/internals/interlock.md")).toContain(`|---|\n${rows.join("")}\n`);
});
