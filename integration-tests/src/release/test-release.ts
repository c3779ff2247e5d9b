/** Runs `npm run release` for the tests, before they enter their private network. */
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "@quorate/fixtures/build-once";
import { installation } from "@quorate/fixtures/installation";
import { missingTools } from "../../../scripts/package/build-tools.ts";
import { readPackage } from "../../../scripts/package/dependencies.ts";
import { readSource } from "../../../scripts/release/source.ts";
import { RELEASE_TOOLS } from "../../../scripts/release/tools.ts";
import { LAST_RELEASE, makeOldPackage, oldPackage } from "../systemd/bus/old-package.ts";
import { withoutNpm } from "../systemd/machines/image-shell.ts";
import { TEST_ADDRESS } from "../systemd/machines/network.ts";
import { makeKeyring } from "./keyring.ts";

/** The environment variable that passes the release's directory to the tests. */
const RELEASE = "QUORATE_BUILT_RELEASE";
const BUILD_MS = 30 * 60_000;

export const RELEASE_URL = `http://${TEST_ADDRESS}:8080/software/quorate`;
export const KEY_NAME = "releases@example.org";
export const VERSION: string = readPackage(installation.root).version;

export interface TestRelease {
  /** It also offers the Debian package of the last release. Suites share it, and only read it. */
  readonly folder: string;
  readonly secretKeyFile: string;
}

/** Returns null if `makeRelease` was not called, or has printed why it cannot build. */
export function testRelease(): TestRelease | null {
  const dir = process.env[RELEASE];
  return dir === undefined ? null : releaseIn(dir);
}

export function makeRelease(work: string): void {
  const missing = missingTools(RELEASE_TOOLS);
  if (missing.length > 0) {
    process.stdout.write(`Skipped: the release folder, which needs ${missing.join(", ")}.\n`);
    return;
  }
  makeOldPackage(work, LAST_RELEASE);
  if (!existsSync(oldPackage(LAST_RELEASE))) return;
  // Tests release into the folder again, which needs the commit that it was built from
  process.env[RELEASE] = buildOnce(`release ${readSource(true).commit}`, work, build);
}

/** Releases this checkout into `folder`. Later options in `args` override the default ones. */
export function runRelease(
  folder: string,
  env: NodeJS.ProcessEnv,
  ...args: readonly string[]
): SpawnSyncReturns<string> {
  const defaults = ["--key", KEY_NAME, "--url", RELEASE_URL, "--allow-dirty"];
  return spawnSync(process.execPath, ["scripts/release.mjs", folder, ...defaults, ...args], {
    cwd: installation.root,
    env: { ...withoutNpm(process.env), ...env },
    encoding: "utf8",
    timeout: BUILD_MS,
  });
}

function build(dir: string): string {
  process.stdout.write("Building the release folder ...\n");
  const { folder, secretKeyFile } = releaseIn(dir);
  const keyring = makeKeyring();
  try {
    keyring.gpg("--quick-generate-key", KEY_NAME, "rsa3072", "sign", "never");
    writeFileSync(secretKeyFile, keyring.gpg("--armor", "--export-secret-keys"), { mode: 0o600 });
    const { status, stderr } = runRelease(
      folder,
      keyring.env,
      "--include",
      oldPackage(LAST_RELEASE),
    );
    if (status !== 0) throw new Error(`npm run release:\n${stderr}`);
    return dir;
  } finally {
    keyring.remove();
  }
}

function releaseIn(dir: string): TestRelease {
  return { folder: join(dir, "release"), secretKeyFile: join(dir, "secret-key.asc") };
}
