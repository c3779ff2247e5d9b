/** The Debian packages of earlier releases, as their own commits build them. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { withoutNpm } from "../machines/image-shell.ts";

/** scripts/test/suites.test.ts keeps this current. */
export const LAST_RELEASE = "d37b3ed7";
/** The release before that one, whose running nodes must refuse this version. */
export const REFUSED_RELEASE = "05fe54b2";
const BUILD_MS = 30 * 60_000;

export function oldPackage(commit: string): string {
  return join(installation.cacheDir, "packages", `${commit}.deb`);
}

/** Builds the package below the directory `work`, unless it is cached. Needs the npm registry. */
export function makeOldPackage(work: string, commit: string): void {
  const file = oldPackage(commit);
  if (existsSync(file)) return;
  const output = runScriptOf(commit, ["scripts/package.mjs"], { work, env: process.env });
  if (output === null) return;
  mkdirSync(dirname(file), { recursive: true });
  copyFileSync(output.trim().split("\n").at(-1) ?? "", `${file}.new`);
  renameSync(`${file}.new`, file);
}

/**
 * Unpacks a commit below `work`, and runs one of its scripts there. Returns the script's output, or
 * null if this clone lacks the commit.
 */
export function runScriptOf(
  commit: string,
  words: readonly string[],
  { work, env: given }: { readonly work: string; readonly env: NodeJS.ProcessEnv },
): string | null {
  mkdirSync(work, { recursive: true });
  const source = join(work, commit);
  const archive = ["archive", "--output", `${source}.tar`, commit];
  if (spawnSync("git", archive, { cwd: installation.root }).status !== 0) {
    process.stdout.write(`Skipped: this clone lacks commit ${commit}: git fetch --unshallow\n`);
    return null;
  }
  mkdirSync(source, { recursive: true });
  execFileSync("tar", ["--extract", "--file", `${source}.tar`, "--directory", source]);
  const epoch = String(Math.floor(Date.now() / 1_000));
  const env = { ...withoutNpm(given), SOURCE_DATE_EPOCH: epoch };
  const options = { cwd: source, env, encoding: "utf8", timeout: BUILD_MS } as const;
  return execFileSync(process.execPath, words, options);
}
