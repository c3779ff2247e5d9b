import { globSync } from "node:fs";
import { expect, test } from "vitest";
import {
  LAST_RELEASE,
  REFUSED_RELEASE,
} from "../../integration-tests/src/systemd/bus/old-package.ts";
import { selectReleases } from "../old-release.mjs";
import { projectDir } from "../setup.mjs";
import { GROUPS, SUITES, filesOf, named } from "./suites.mjs";

const NOT_SOURCES = ["**/node_modules", "**/dist", "**/gen"];

test("every test file belongs to a suite", () => {
  const covered = new Set(SUITES.flatMap(filesOf));
  const all = globSync("**/*.test.{ts,mts,js,mjs}", { cwd: projectDir, exclude: NOT_SOURCES });
  expect(all).toContain("scripts/test/suites.test.ts");
  const missing = all.filter((file) => !covered.has(file));
  expect(missing, "add them to a suite in scripts/test/suites.mjs").toEqual([]);
});

test("every pattern of a suite matches a file", () => {
  const patterns = SUITES.flatMap(({ files = [] }) => files);
  expect(patterns.filter((pattern) => filesOf({ files: [pattern] }).length === 0)).toEqual([]);
});

test.each(SUITES.filter(({ partOf }) => partOf))("$name is a part of $partOf", (suite) => {
  expect(named(suite.partOf).flatMap(filesOf)).toEqual(expect.arrayContaining(filesOf(suite)));
});

test("no two suites or groups have the same name", () => {
  const known = [...SUITES.map(({ name }) => name), ...Object.keys(GROUPS)];
  expect(new Set(known).size).toBe(known.length);
});

test("the installed upgrade starts from the last release", () => {
  const commits = selectReleases([]).map(({ commit }) => commit);
  expect([REFUSED_RELEASE, LAST_RELEASE]).toEqual(commits.slice(-2));
});

test("npm test needs no root", () => {
  expect(SUITES.filter(({ tier, needsRoot }) => tier === "test" && needsRoot)).toEqual([]);
});
