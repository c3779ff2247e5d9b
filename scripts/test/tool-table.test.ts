import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { projectDir } from "../setup.mjs";
import { TOOLS } from "../tool-table.mjs";

test("the files of all tools exist", () => {
  const files = Object.values(TOOLS)
    .flatMap(Object.values)
    .flatMap(({ command }) => command.filter((word) => /\.(ts|sh)$/.test(word)));
  expect(files.filter((file) => !existsSync(join(projectDir, file)))).toEqual([]);
});
