/** Runs the real linter, with the project's own rules. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const PROJECT = join(import.meta.dirname, "../..");
const ALLOWED = [
  'import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";',
  "export const current = [replica.featureLevel < LOWEST_LEVEL, { featureLevel: FEATURE_LEVEL }];",
  "export const absent = proto.featureLevel === 0;",
];
const FORBIDDEN = [
  'import { DISK_LEVEL } from "@quorate/core";',
  'import { FIRST_LEVEL as first } from "@quorate/core";',
  "export const below = replica.featureLevel < 8;",
  "export const above = 5 <= featureLevel;",
  "export const world = { foundingLevel: 7 };",
  "replica.featureLevel = 2;",
];

test("lint rejects the feature levels at which nothing operates", () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-lint-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const lines = [...ALLOWED, ...FORBIDDEN];
  writeFileSync(join(dir, "sample.ts"), lines.join("\n"));
  const oxlint = join(PROJECT, "node_modules/.bin/oxlint");
  const args = [oxlint, "--config", join(PROJECT, ".oxlintrc.json"), "--format", "json"];
  const { stdout } = spawnSync(process.execPath, args, { cwd: dir, encoding: "utf8" });
  const rejected = JSON.parse(stdout)
    .diagnostics.filter(({ code }) => code === "quorate(no-old-levels)")
    .map(({ labels }) => lines[labels[0].span.line - 1]);
  expect(rejected.toSorted()).toEqual(FORBIDDEN.toSorted());
}, 60_000);
