/** `npm run release`: builds the folder that docs/internals/releasing.md describes. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BuildError, requireTools } from "../package/build-tools.ts";
import { write } from "../package/package-tree.ts";
import { requireOnlySignedFiles, writeChecksums } from "./checksums.ts";
import { MANIFEST, PUBLIC_KEY } from "./layout.ts";
import { readReleaseOptions } from "./options.ts";
import {
  type Release,
  addNpmPackage,
  addSourceArchive,
  addSystemPackage,
  bundlePrograms,
  includePackage,
  keepEarlierPackages,
  withdrawnFormats,
} from "./packages.ts";
import { writeAptRepository, writeDnfRepository } from "./repositories.ts";
import { openSigningKey } from "./signing-key.ts";
import { writeSite } from "./site/site.ts";
import {
  type Source,
  hasPassedReleaseCheck,
  readSource,
  requireOutsideCheckout,
  requireSuccessor,
} from "./source.ts";
import { withStaging } from "./staging.ts";
import { RELEASE_TOOLS } from "./tools.ts";

const NOT_CHECKED =
  "WARNING: the release check has not passed. See: npm run release-check -- --status\n";

const options = readReleaseOptions();
const { dir, url } = options;
process.umask(0o022); // the web server must be able to read the folder
const work = mkdtempSync(join(tmpdir(), "quorate-release-"));
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => (isInterrupted = true));
try {
  await main();
} catch (error) {
  if (!(error instanceof BuildError)) throw error;
  const reason = (await wasInterrupted()) ? "Interrupted." : error.message;
  process.stderr.write(`release: ${reason}\nNothing was published.\n`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}

async function main(): Promise<void> {
  if (process.arch !== "x64") throw new BuildError("A release can be built only on x86-64");
  requireTools(RELEASE_TOOLS, "release");
  requireOutsideCheckout(dir);
  const key = openSigningKey(options.key, work);
  const source = readSource(options.allowsDirty);
  const isChecked = hasPassedReleaseCheck();
  await withStaging(dir, (stage) => build({ ...source, stage, work, key, url }));
  process.stdout.write(`Quorate ${source.version} is in ${dir}
  commit      ${source.commit}
  signed by   ${key.fingerprint}
  publish at  ${url}/
`);
  const withdrawn = withdrawnFormats(dir, source.version);
  if (withdrawn.length > 0) process.stdout.write(`  withdrawn   ${withdrawn.join(", ")}\n`);
  if (!isChecked) process.stderr.write(NOT_CHECKED);
}

async function build(release: Release): Promise<void> {
  const { stage, key, version, commit } = release;
  requireOnlySignedFiles(dir, key);
  const latest = latestRelease();
  if (latest !== null) requireSuccessor({ source: release, latest });
  keepEarlierPackages(release, dir);
  for (const file of options.includes)
    await step(`Including ${file}`, () => includePackage(release, file));
  if (latest?.version === version) {
    process.stderr.write(`The folder already has ${version}, so no package is built.\n`);
  } else {
    await step("Archiving the source", () => addSourceArchive(release));
    await step("Bundling the programs", bundlePrograms);
    await step("Building the npm package", () => addNpmPackage(release));
    await step("Building the Debian package", () => addSystemPackage(release, "deb"));
    await step("Building the RPM", () => addSystemPackage(release, "rpm"));
  }
  await step("Building the manual", () => writeSite(release));
  await step("Signing the apt repository", () => writeAptRepository(stage, key));
  await step("Signing the dnf repository", () => writeDnfRepository(stage, key, url));
  write(join(stage, PUBLIC_KEY), key.publicKey);
  write(join(stage, MANIFEST), `${JSON.stringify({ version, commit })}\n`);
  await step("Signing the checksums", () => writeChecksums(stage, key));
}

function latestRelease(): Source | null {
  const file = join(dir, MANIFEST);
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Source) : null;
}

async function step(title: string, perform: () => void): Promise<void> {
  process.stderr.write(`${title} ...\n`);
  perform();
  if (await wasInterrupted()) throw new BuildError("Interrupted.");
}

/** The steps are synchronous, and a signal is delivered only by a whole turn of the event loop. */
async function wasInterrupted(): Promise<boolean> {
  await nextTurn();
  await nextTurn();
  return isInterrupted;
}
