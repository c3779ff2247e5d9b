// Reads the changed files and the package graph from the checkout.
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";
import { fail, projectDir } from "../setup.mjs";
import { UNIT_TESTS } from "./test-files.mjs";

/** Files that differ from the last commit, including untracked ones. @returns {string[]} */
export function changedFiles() {
  return [
    ...git("diff", "--name-only", "--no-renames", "-z", "HEAD"),
    ...git("ls-files", "--others", "--exclude-standard", "-z"),
  ];
}

/** @returns {import("./changed.mjs").Project} */
export function readProject() {
  const packages = find("{libs,services}/*/package.json").map((file) => ({
    folder: dirname(file),
    manifest: JSON.parse(read(file)),
  }));
  const usedBy = ({ folder, manifest }) => {
    const declared = { ...manifest.dependencies, ...manifest.devDependencies };
    // Tests also start the programs of other packages, and read their files, by relative paths
    const sources = find(`${folder}/src/**/*.ts`).map(read).join("\n");
    const isUsed = (other) =>
      other.manifest.name in declared || relativePath(other.folder).test(sources);
    return packages.filter(isUsed).map((other) => other.folder);
  };
  return {
    uses: new Map(packages.map((one) => [one.folder, usedBy(one)])),
    isUnitTest: (file) => UNIT_TESTS.some((pattern) => matchesGlob(file, pattern)),
    unitTestsNaming: (name) => find(UNIT_TESTS).filter((file) => read(file).includes(name)),
  };
}

/**
 * Returns a pattern that matches relative paths into a package, such as `../../libs/cib/` or
 * `../../cib/src`. The pattern also matches a path that is split into arguments of `join`.
 */
function relativePath(folder) {
  const [top, name] = folder.split("/");
  const slash = '(?:/|",\\s*")';
  const inside = "(?:src|dist|testdata)";
  return new RegExp(`\\.\\.${slash}(?:${top}${slash}${name}["/]|${name}${slash}${inside})`);
}

function find(patterns) {
  return globSync(patterns, { cwd: projectDir });
}

function read(file) {
  return readFileSync(join(projectDir, file), "utf8");
}

function git(...args) {
  const done = spawnSync("git", args, { cwd: projectDir, encoding: "utf8" });
  if (done.status !== 0)
    fail(`this command needs a git checkout: ${done.error?.message ?? done.stderr.trim()}`);
  return done.stdout.split("\0").filter((file) => file !== "");
}
