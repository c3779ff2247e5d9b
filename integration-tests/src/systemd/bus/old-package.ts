/** The Debian packages of earlier releases, as their own commits build them. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { withoutNpm } from "../machines/image-shell.ts";

/** scripts/test/suites.test.ts keeps this current. */
export const LAST_RELEASE = "05fe54b2";
/** Release 0.5.0 was the last one that ran Debian's own nats-server. */
export const OLD_BUS_RELEASE = "6ce7c0d3";
const BUILD_MS = 30 * 60_000;

export function oldPackage(commit: string): string {
  return join(installation.cacheDir, "packages", `${commit}.deb`);
}

/** Builds the package below the directory `work`, unless it is cached. Needs the npm registry. */
export function makeOldPackage(work: string, commit: string): void {
  const file = oldPackage(commit);
  if (existsSync(file)) return;
  const source = join(work, commit);
  const archive = ["archive", "--output", `${source}.tar`, commit];
  if (spawnSync("git", archive, { cwd: installation.root }).status !== 0) {
    process.stdout.write(`Skipped: this clone lacks commit ${commit}: git fetch --unshallow\n`);
    return;
  }
  for (const dir of [source, dirname(file)]) mkdirSync(dir, { recursive: true });
  execFileSync("tar", ["--extract", "--file", `${source}.tar`, "--directory", source]);
  const epoch = String(Math.floor(Date.now() / 1_000));
  const env = { ...withoutNpm(process.env), SOURCE_DATE_EPOCH: epoch };
  const options = { cwd: source, env, encoding: "utf8", timeout: BUILD_MS } as const;
  const output = execFileSync(process.execPath, ["scripts/package.mjs"], options);
  copyFileSync(output.trim().split("\n").at(-1) ?? "", `${file}.new`);
  renameSync(`${file}.new`, file);
}
