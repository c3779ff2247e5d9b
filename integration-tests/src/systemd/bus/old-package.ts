/** The Debian package of release 0.5.0, the last one that ran Debian's own nats-server. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { withoutNpm } from "../machines/image-shell.ts";

const COMMIT = "6ce7c0d3";
const BUILD_MS = 30 * 60_000;

export const OLD_PACKAGE: string = join(installation.cacheDir, "packages", `${COMMIT}.deb`);

/** Builds the package below the directory `work`, unless it is cached. Needs the npm registry. */
export function makeOldPackage(work: string): void {
  if (existsSync(OLD_PACKAGE)) return;
  const source = join(work, COMMIT);
  const archive = ["archive", "--output", `${source}.tar`, COMMIT];
  if (spawnSync("git", archive, { cwd: installation.root }).status !== 0) {
    process.stdout.write(`Skipped: this clone lacks commit ${COMMIT}: git fetch --unshallow\n`);
    return;
  }
  for (const dir of [source, dirname(OLD_PACKAGE)]) mkdirSync(dir, { recursive: true });
  execFileSync("tar", ["--extract", "--file", `${source}.tar`, "--directory", source]);
  const epoch = String(Math.floor(Date.now() / 1_000));
  const env = { ...withoutNpm(process.env), SOURCE_DATE_EPOCH: epoch };
  const options = { cwd: source, env, encoding: "utf8", timeout: BUILD_MS } as const;
  const output = execFileSync(process.execPath, ["scripts/package.mjs"], options);
  copyFileSync(output.trim().split("\n").at(-1) ?? "", `${OLD_PACKAGE}.new`);
  renameSync(`${OLD_PACKAGE}.new`, OLD_PACKAGE);
}
