/** The root package.json is the only source of the version. Files that repeat it must agree. */
import { spawnSync } from "node:child_process";
import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { toDebianVersion } from "../package/debian-version.ts";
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

test("the changelog begins with this version", () => {
  expect(/^## (\S+)/m.exec(readText("CHANGELOG.md"))?.[1]).toBe(VERSION);
});

test("the README's status names this version", () => {
  expect(readText("README.md")).toContain(`**Status: version ${VERSION}.**`);
});

const HAS_DPKG = spawnSync("dpkg", ["--version"]).status === 0;

describe.runIf(HAS_DPKG)("the version of the Debian package", () => {
  const isUpgrade = ({ from, to }: { readonly from: string; readonly to: string }): boolean =>
    spawnSync("dpkg", ["--compare-versions", toDebianVersion(to), "gt", from]).status === 0;

  // Releases 0.1.0 to 0.3.0 all had version 0.1.0 in package.json. So the first released Debian
  // package, that of 0.3.0, is numbered 0.1.0. The test also covers 0.2.0 and 0.3.0, because users
  // may have built packages with `--version`.
  test.each(["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"])(
    "is an upgrade from %s",
    (from) => {
      expect(isUpgrade({ from, to: VERSION })).toBe(true);
    },
  );

  test("of a release is an upgrade from its release candidate, and not the reverse", () => {
    expect(isUpgrade({ from: toDebianVersion("1.0.0-rc.1"), to: "1.0.0" })).toBe(true);
    expect(isUpgrade({ from: "1.0.0", to: "1.0.0-rc.1" })).toBe(false);
  });
});
