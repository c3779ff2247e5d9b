/** One version everywhere: whatever part is asked, it says that of the whole package. */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programVersion } from "./program-version.ts";

const PROJECT = join(import.meta.dirname, "../../..");

interface Manifest {
  readonly version: string;
}

function versionIn(folder: string): string {
  const text = readFileSync(join(PROJECT, folder, "package.json"), "utf8");
  return (JSON.parse(text) as Manifest).version;
}

test("all parts have the version of the package, and programs say it", () => {
  const parts = ["libs", "services"].flatMap((place) =>
    readdirSync(join(PROJECT, place))
      .map((name) => join(place, name))
      .filter((folder) => existsSync(join(PROJECT, folder, "package.json"))),
  );
  expect(parts.length).toBeGreaterThan(20);
  const version = versionIn(".");
  expect(parts.filter((part) => versionIn(part) !== version)).toEqual([]);
  expect(programVersion()).toBe(version);
});
