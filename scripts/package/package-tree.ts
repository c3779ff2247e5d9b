/**
 * The files that the Debian package and the RPM have in common: those of the npm package, their
 * dependencies, Node.js, and the units and other files at system paths.
 */
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { output } from "./build-tools.ts";
import { filesBelow, readPackage } from "./dependencies.ts";

export const PROJECT_DIR: string = join(import.meta.dirname, "..", "..");
export const MAINTAINER = "The Quorate authors <maintainers@quorate.invalid>";
/**
 * The directory that the package manager installs into. hooks/activate.sh hard-links the files from
 * there into a separate directory for each version.
 */
export const PAYLOAD = "usr/lib/quorate-package";
export const DOCUMENTS = "usr/share/doc/quorate";
export const NEEDRESTART = "etc/needrestart/conf.d/quorate.conf";
/**
 * Files to omit: addons for other Node.js versions or C libraries, their build inputs, and hidden
 * files that were packed by mistake. The licences of compiled code are kept.
 */
const UNUSED = [
  /(?<!\.napi\.glibc|\/linux_\w+\/koffi)\.node$/,
  /\/koffi-linux-\w+\/musl_/,
  /\/koffi\/(cnoke\.cjs|doc|lib|vendor\/node-[\w-]+\/(?!LICENSE))/,
  /\/koffi\/src\/koffi\/(CMakeLists\.txt|src\/(?!static\.c?js))/,
  /\/node-linux-\w+\/(include|share|CHANGELOG\.md|README\.md)/,
  /\/node-addon-api\/tools|\/download-prebuilds\.js$/,
  /\/node-gyp-build-optional-packages\/(bin|build-test|optional)\.js$/,
  /\/proto-loader\/build\/bin\/|\/protobufjs\/dist\//,
  /\/(@grpc|@js-sdsl|grpc-health-check|protobufjs)\/.*\.(map|ts)$/,
  /\/lmdb\/(dependencies|src)\/.*\.\w+$/,
  /\/node_modules\/.+\/\.\w[^/]*$/,
];

export interface PackageBuild {
  readonly version: string;
  /** The time of all files, in seconds since 1970. */
  readonly epoch: string;
  /** The directories of the runtime dependencies, relative to the project. */
  readonly dependencies: readonly string[];
  /** A temporary directory. */
  readonly work: string;
  /** The directory that becomes / on the target machine. */
  readonly root: string;
}

/** Fills `build.root`. `zshCompletions` is the distribution's directory for them. */
export function writeCommonFiles(build: PackageBuild, zshCompletions: string): void {
  writePayload(build);
  writeDocuments(build.root);
  writeSystemFiles(build.root, zshCompletions);
}

/** Returns the time of a package's files: that of the last commit. */
export function sourceEpoch(): string {
  const given = process.env["SOURCE_DATE_EPOCH"];
  if (given !== undefined) return given;
  if (existsSync(join(PROJECT_DIR, ".git")))
    return output("git", ["log", "-1", "--format=%ct"], { cwd: PROJECT_DIR });
  // A source archive gives that time to all its files
  return String(Math.floor(statSync(join(PROJECT_DIR, "package.json")).mtimeMs / 1_000));
}

/** Packs the built project into `directory`, and returns the path of the npm package. */
export function packNpmPackage(directory: string): string {
  const pack = ["pack", "--ignore-scripts", "--silent", "--pack-destination", directory];
  return join(directory, output("npm", pack, { cwd: PROJECT_DIR }).split("\n").at(-1) ?? "");
}

function writePayload({ version, dependencies, work, root }: PackageBuild): void {
  output("tar", ["--extract", "--file", packNpmPackage(work), "--directory", work]);
  const payload = join(root, PAYLOAD);
  mkdirSync(dirname(payload), { recursive: true });
  renameSync(join(work, "package"), payload);
  const manifest = { ...readPackage(payload), version };
  write(join(payload, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  const isUsed = (path: string): boolean => !UNUSED.some((one) => one.test(path));
  for (const folder of dependencies) {
    cpSync(join(PROJECT_DIR, folder), join(payload, folder), { recursive: true, filter: isUsed });
  }
  for (const file of filesBelow(payload).filter((path) => /\.node$|\/bin\/node$/.test(path))) {
    output("strip", ["--strip-unneeded", join(payload, file)]);
    if (file.endsWith(".node")) chmodSync(join(payload, file), 0o644);
  }
}

function writeDocuments(root: string): void {
  write(join(root, DOCUMENTS, "NEWS.md.gz"), gzipSync(read("CHANGELOG.md"), { level: 9 }));
  write(
    join(root, DOCUMENTS, "README.md"),
    "The manual is in /usr/lib/quorate/docs. Begin with quick-start.md.\n",
  );
  const manuals = join(PROJECT_DIR, "dist", "man");
  for (const page of readdirSync(manuals)) {
    const text = gzipSync(readFileSync(join(manuals, page)), { level: 9 });
    write(join(root, `usr/share/man/man${page.split(".").at(-1)}/${page}.gz`), text);
  }
}

function writeSystemFiles(root: string, zshCompletions: string): void {
  for (const unit of readdirSync(join(PROJECT_DIR, "deploy", "systemd"))) {
    write(join(root, "usr/lib/systemd/system", unit), read(`deploy/systemd/${unit}`));
  }
  const generator = join(root, "usr/lib/systemd/system-generators/quorate-orderings");
  write(generator, read("deploy/crm-tools/quorate-orderings"));
  chmodSync(generator, 0o755);
  write(join(root, "usr/lib/firewalld/services/quorate.xml"), read("deploy/host/firewalld.xml"));
  write(join(root, NEEDRESTART), read("deploy/host/needrestart.conf"));
  const command = join(PROJECT_DIR, "dist", "quorate.js");
  const script = (shell: string): string =>
    `${output(process.execPath, [command, "completion", shell])}\n`;
  write(join(root, "usr/share/bash-completion/completions/quorate"), script("bash"));
  write(join(root, zshCompletions, "_quorate"), script("zsh"));
  mkdirSync(join(root, "usr/bin"));
  for (const name of ["quorate", "quorate-node"]) {
    symlinkSync(`../lib/quorate/bin/${name}`, join(root, "usr/bin", name));
  }
}

/** Returns a line in the format of md5sum(1) for each regular file. */
export function checksums(root: string): string {
  return filesBelow(root)
    .filter((file) => lstatSync(join(root, file)).isFile())
    .map((file) => `${digest("md5", readFileSync(join(root, file)))}  ${file}\n`)
    .join("");
}

/**
 * Returns the shell code that replaces @CHECK@, @ACTIVATE@ and @REMOVAL@ in the package's scripts.
 * `sums` comes from `checksums`, so that two builds of one version get different directories.
 */
export function hooks(version: string, sums: string): Readonly<Record<string, string>> {
  const folder = `${version}-${digest("sha256", sums).slice(0, 8)}`;
  return {
    CHECK: read("deploy/host/check-upgrade")
      .replace(/^#!.*\n/, "")
      .trimEnd(),
    ACTIVATE: fill(read("scripts/package/hooks/activate.sh"), { FOLDER: folder }).trimEnd(),
    REMOVAL: read("scripts/package/hooks/removal.sh").trimEnd(),
  };
}

/** Replaces each @NAME@ in a template. */
export function fill(template: string, values: Readonly<Record<string, string>>): string {
  return template.replaceAll(/@([A-Z_]+)@/g, (marker, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`no value for ${marker}`);
    return value;
  });
}

/** Normalizes file modes, so that they depend on neither the umask nor the checkout. */
export function setModes(root: string): void {
  for (const entry of readdirSync(root, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isSymbolicLink()) continue;
    const isExecutable = entry.isDirectory() || (lstatSync(path).mode & 0o100) !== 0;
    chmodSync(path, isExecutable ? 0o755 : 0o644);
  }
  chmodSync(root, 0o755);
}

/** Writes a file, and creates its directory. */
export function write(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

/** Reads a file of the project. */
export function read(file: string): string {
  return readFileSync(join(PROJECT_DIR, file), "utf8");
}

export function digest(algorithm: string, content: string | Uint8Array): string {
  return createHash(algorithm).update(content).digest("hex");
}
