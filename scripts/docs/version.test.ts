/** The root package.json is the only source of the version. Files that repeat it must agree. */
import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, placeOf, readText } from "./project-files.ts";

interface Manifest {
  readonly version: string;
  readonly workspaces: readonly string[];
}

interface LockFile {
  readonly version: string;
  readonly packages: Readonly<Record<string, { readonly version?: string }>>;
}

const { version: VERSION, workspaces } = JSON.parse(readText("package.json")) as Manifest;

test("no workspace package has a version of its own", () => {
  const patterns = workspaces.map((pattern) => `${pattern}/package.json`);
  const manifests = globSync(patterns, { cwd: PROJECT });
  expect(manifests.length).toBeGreaterThan(20);
  expect(manifests.filter((path) => "version" in JSON.parse(readText(path)))).toEqual([]);
});

test("the lock file has the version", () => {
  const lock = JSON.parse(readText("package-lock.json")) as LockFile;
  expect([lock.version, lock.packages[""]?.version]).toEqual([VERSION, VERSION]);
});

test("the container examples use the images of this version", () => {
  const files = globSync("deploy/containers/**", { cwd: PROJECT }).filter((path) =>
    statSync(join(PROJECT, path)).isFile(),
  );
  const tags = files.flatMap((path) => {
    const text = readText(path);
    const matches = [...text.matchAll(/\bimage(?:: |=)\S*quorate[a-z-]*(?::(\S+))?/gi)];
    return matches.map((match) => ({ place: placeOf(path, text, match.index), tag: match[1] }));
  });
  expect(tags.length).toBeGreaterThanOrEqual(10);
  expect(tags.filter(({ tag }) => tag !== VERSION)).toEqual([]);
});
