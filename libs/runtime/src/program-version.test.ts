import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { programVersion } from "./program-version.ts";

const QUORATE = '{ "name": "quorate", "version": "1.2.3" }';
const OTHER = '{ "name": "application", "version": "9.9.9" }';

test("a program in this checkout has the version of the root package.json", () => {
  const text = readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8");
  expect(programVersion()).toBe((JSON.parse(text) as { readonly version: string }).version);
});

test.each<{ name: string; module: string; files: Record<string, string>; want: string }>([
  {
    name: "an installed package uses its own manifest, not that of the application",
    module: "node_modules/quorate/dist/quorate.js",
    files: { "package.json": OTHER, "node_modules/quorate/package.json": QUORATE },
    want: "1.2.3",
  },
  {
    name: "a workspace uses the root manifest",
    module: "services/quorate/dist/quorate.js",
    files: { "package.json": QUORATE, "services/quorate/package.json": '{ "name": "@quorate/x" }' },
    want: "1.2.3",
  },
  {
    name: "the version is unknown if only another package's manifest is readable",
    module: "node_modules/quorate/dist/quorate.js",
    files: { "package.json": OTHER, "node_modules/quorate/package.json": "{" },
    want: "",
  },
])("$name", ({ module, files, want }) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-version-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  expect(programVersion(pathToFileURL(join(root, module)))).toBe(want);
});
