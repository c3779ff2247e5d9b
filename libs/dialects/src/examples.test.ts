/** Checks the example configurations that users copy. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { emptyCib, loadCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { changeConfiguration } from "@quorate/operations";
import { readStatements } from "./read/read-statements.ts";

const FOLDER = join(import.meta.dirname, "../../../deploy/examples");

test.each(globSync("*.crm", { cwd: FOLDER }))("deploy/examples/%s becomes a valid CIB", (name) => {
  const { statements, issues } = readStatements(readFileSync(join(FOLDER, name), "utf8"));
  const changed = changeConfiguration(emptyCib().root, statements, "create");
  expect([issues, changed.ok ? [] : changed.error.issues]).toEqual([[], []]);
  const loaded = loadCib(changed.ok ? changed.value : emptyCib().root);
  const found = loaded.ok ? loaded.value.issues : loaded.error.issues;
  expect(found.filter(({ severity }) => severity === "error")).toEqual([]);
});
