/** Checks that docs/internals/interlock.md has the same tables as the code. */
import { expect, test } from "vitest";
import { FAILED_STOP_RULES } from "../../libs/executor/src/failed-stops.ts";
import { COPY_RULES } from "../../libs/replica/src/state/copy-state.ts";
import { readText } from "./project-files.ts";

function expectTable(rows: readonly (readonly string[])[]): void {
  const lines = rows.map((cells) => `| ${cells.join(" | ")} |\n`);
  expect(readText("docs/internals/interlock.md")).toContain(`|---|\n${lines.join("")}\n`);
}

test("the interlock's page has every state of a copy, with its rules", () => {
  expectTable(
    Object.entries(COPY_RULES).map(([state, { about, counts, serves, resolvedBy }]) => [
      `\`${state}\``,
      about,
      counts,
      serves,
      resolvedBy ?? "",
    ]),
  );
});

test("the interlock's page has every rule for a failed stop", () => {
  expectTable(FAILED_STOP_RULES.map(({ name, about, result }) => [`\`${name}\``, about, result]));
});
