/** Puts the packages into a release folder: earlier ones, included ones and this checkout's. */
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
} from "node:fs";
import { basename, join } from "node:path";
import { BuildError, output } from "../package/build-tools.ts";
import { NATS_LICENCES as DEBIAN_NATS, buildDebianPackage } from "../package/debian.ts";
import { toDebianVersion } from "../package/debian-version.ts";
import { dependencyFolders } from "../package/dependencies.ts";
import {
  PAYLOAD,
  PROJECT_DIR,
  digest,
  packNpmPackage,
  sourceEpoch,
  write,
} from "../package/package-tree.ts";
import { NATS_LICENCES as RPM_NATS, buildRpm } from "../package/rpm.ts";
import { KEPT_DIRS, PACKAGE_DIRS, SBOM_DIR } from "./layout.ts";
import {
  type Component,
  billOfMaterials,
  bundledLibraries,
  installedModules,
  natsServer,
} from "./sbom.ts";
import type { SigningKey } from "./signing-key.ts";
import { packSource } from "./source-archive.ts";
import type { Source } from "./source.ts";

const FORMATS = {
  deb: { build: buildDebianPackage, natsLicences: DEBIAN_NATS },
  rpm: { build: buildRpm, natsLicences: RPM_NATS },
};

export interface Release extends Source {
  /** The directory that becomes the release folder. */
  readonly stage: string;
  /** A temporary directory. */
  readonly work: string;
  readonly key: SigningKey;
  readonly url: string;
}

export function keepEarlierPackages({ stage }: Release, dir: string): void {
  for (const kept of KEPT_DIRS) {
    mkdirSync(join(stage, kept), { recursive: true });
    if (!existsSync(join(dir, kept))) continue;
    cpSync(join(dir, kept), join(stage, kept), { recursive: true, preserveTimestamps: true });
  }
}

/** Adds a package that was built elsewhere, under its conventional name. */
export function includePackage(release: Release, file: string): void {
  const format = file.endsWith(".deb") ? "deb" : "rpm";
  const name =
    format === "deb"
      ? output("dpkg-deb", ["-W", "--showformat=${Package}_${Version}_${Architecture}.deb", file])
      : output("rpm", ["--dbpath", release.work, "-qp", "--queryformat=%{NVRA}.rpm", file]);
  if (!/^quorate[_-]\d[^/]*$/.test(name)) {
    throw new BuildError(`--include ${file} is not a package of Quorate, but ${name}`);
  }
  requireIntact(file, release.work);
  const copy = addPackage(release, file, join(PACKAGE_DIRS[format], name));
  const sbom = join(release.stage, SBOM_DIR, `${name}.cdx.json`);
  if (!existsSync(sbom) || readFileSync(sbom).includes(digest("sha256", readFileSync(copy))))
    return;
  throw new BuildError(
    `--include ${file} differs from the withdrawn ${name}.\n` +
      "A published package never changes. Include the original file, or a higher version.",
  );
}

/** The indexing tools omit or accept a damaged package, and still exit with 0. */
function requireIntact(file: string, work: string): void {
  try {
    if (file.endsWith(".deb")) output("dpkg-deb", ["--contents", file]);
    else output("rpm", ["--dbpath", work, "--checksig", "--nosignature", file]);
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    throw new BuildError(`--include ${file} is damaged. Copy or build it again.\n${error.message}`);
  }
}

/** Returns the formats in which the folder no longer has a package of this version. */
export function withdrawnFormats(dir: string, version: string): readonly string[] {
  const isOfVersion = (name: string): boolean =>
    [
      `_${toDebianVersion(version)}_`,
      `-${toDebianVersion(version)}-`,
      `-${version}.tgz`,
      `-${version}.tar.gz`,
    ].some((part) => name.includes(part));
  return Object.entries(PACKAGE_DIRS)
    .filter(([, path]) => !readdirSync(join(dir, path)).some(isOfVersion))
    .map(([format]) => format);
}

/** Builds dist/, which all packages contain. */
export function bundlePrograms(): void {
  output("buf", ["generate"], { cwd: PROJECT_DIR });
  output(process.execPath, ["scripts/package/build.mjs"], { cwd: PROJECT_DIR });
}

export function addSourceArchive(release: Release): void {
  const built = packSource(release);
  addPackage(release, built, join(PACKAGE_DIRS.source, basename(built)));
}

export function addNpmPackage(release: Release): void {
  const built = packNpmPackage(release.work);
  const file = addPackage(release, built, join(PACKAGE_DIRS.npm, basename(built)));
  writeSbom(release, file, bundledLibraries(PROJECT_DIR));
}

export function addSystemPackage(release: Release, format: keyof typeof FORMATS): void {
  const { build, natsLicences } = FORMATS[format];
  const { version } = release;
  const work = mkdtempSync(join(release.work, format));
  const root = join(work, "root");
  const dependencies = dependencyFolders(PROJECT_DIR);
  const built = build({ version, epoch: sourceEpoch(), dependencies, work, root }, work);
  const file = addPackage(release, built, join(PACKAGE_DIRS[format], basename(built)));
  writeSbom(release, file, [
    ...bundledLibraries(join(root, PAYLOAD)),
    ...installedModules(join(root, PAYLOAD)),
    natsServer(join(root, natsLicences)),
  ]);
}

/** Copies the file to `path` in the folder, and returns the full path of the copy. */
function addPackage({ stage, key }: Release, file: string, path: string): string {
  const copy = join(stage, path);
  if (existsSync(copy)) {
    throw new BuildError(
      `The folder already has ${path}, and a published package never changes.\n` +
        "Pass a package to --include only once, and none that this release builds.",
    );
  }
  copyFileSync(file, copy);
  if (copy.endsWith(".rpm")) key.signRpm(copy);
  return copy;
}

function writeSbom(release: Release, file: string, components: readonly Component[]): void {
  const text = JSON.stringify(billOfMaterials(file, release, components), null, 2);
  write(join(release.stage, SBOM_DIR, `${basename(file)}.cdx.json`), `${text}\n`);
}
