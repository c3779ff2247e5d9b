import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { projectDir } from "../setup.mjs";
import { releaseSuites } from "./release-check.mjs";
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

test.each([0, 1, 2])("a release check runs every file in full: seed %i", (seed) => {
  const whole = releaseSuites(SUITES, seed).filter(({ only }) => only === undefined);
  expect(new Set(whole.flatMap(filesOf))).toEqual(new Set(SUITES.flatMap(filesOf)));
});

test.each(SUITES.filter(({ partOf }) => partOf))("$name is a part of $partOf", (suite) => {
  expect(named(suite.partOf).flatMap(filesOf)).toEqual(expect.arrayContaining(filesOf(suite)));
});

test("the step names of version 0.3.0 still select something", () => {
  const steps = `types lint contracts licences docs unit simulation integration year disturbances
    debian-package chaos chaos-notify bare-machine quick`.split(/\s+/);
  const known = [...SUITES.map(({ name }) => name), ...Object.keys(GROUPS)];
  expect(known).toEqual(expect.arrayContaining(steps));
  expect(new Set(known).size).toBe(known.length);
});

test("npm test needs no root", () => {
  expect(SUITES.filter(({ tier, needsRoot }) => tier === "test" && needsRoot)).toEqual([]);
});
