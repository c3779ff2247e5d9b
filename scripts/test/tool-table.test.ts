import { existsSync, readFileSync } from "node:fs";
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

test("each older script name leads to a tool", () => {
  const manifest = readFileSync(join(projectDir, "package.json"), "utf8");
  const aliases = [...manifest.matchAll(/tools\.mjs (\w+) ([\w-]+)/g)];
  expect(aliases.length).toBeGreaterThan(20);
  expect(aliases.filter(([, group, name]) => !(name in TOOLS[group]))).toEqual([]);
});
