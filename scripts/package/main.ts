/**
 * `npm run package`: builds the Debian package, or with `--rpm` the RPM, and prints its path.
 * `--version V` overrides the version, to test upgrades; `--to DIR` sets the output directory.
 */
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readToolOptions, usage } from "../parse-dev-script-options.ts";
import { BuildError } from "./build-tools.ts";
import { buildDebianPackage } from "./debian.ts";
import { dependencyFolders, readPackage } from "./dependencies.ts";
import { PROJECT_DIR, sourceEpoch } from "./package-tree.ts";
import { buildRpm } from "./rpm.ts";

const options = readToolOptions({
  rpm: { type: "boolean" },
  version: { type: "string" },
  to: { type: "string" },
});
const version = options.version ?? readPackage(PROJECT_DIR).version;
if (!/^\d[\w.+-]*$/.test(version)) usage(`--version is a version such as 1.2.3; not "${version}"`);
const directory = resolve(options.to ?? PROJECT_DIR);
if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
  usage(`--to ${directory} is not a directory`);
}

const work = mkdtempSync(join(tmpdir(), "quorate-package-"));
try {
  const epoch = sourceEpoch();
  const dependencies = dependencyFolders(PROJECT_DIR);
  const build = { version, epoch, dependencies, work, root: join(work, "root") };
  const file = (options.rpm === true ? buildRpm : buildDebianPackage)(build, directory);
  process.stdout.write(`${file}\n`);
} catch (error) {
  if (!(error instanceof BuildError)) throw error;
  process.stderr.write(`quorate: ${error.message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
