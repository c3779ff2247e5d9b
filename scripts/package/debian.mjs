// `npm run package`: builds quorate_VERSION_ARCHITECTURE.deb from the files of the npm package,
// their dependencies and Node.js. The build is reproducible. `--version V` overrides the version,
// to test upgrades; `--to DIR` sets the output directory.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { debianCopyright } from "./debian-copyright.mjs";
import { toDebianVersion } from "./debian-version.ts";
import { dependencyFolders, filesBelow, readPackage } from "./dependencies.mjs";

const projectDir = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const scripts = join(projectDir, "scripts", "package", "debian");
const MAINTAINER = "The Quorate authors <maintainers@quorate.invalid>";
const ARCHITECTURES = { x64: "amd64", arm64: "arm64" };
/**
 * The directory that dpkg installs into. postinst hard-links the files from there into a separate
 * directory for each version.
 */
const PAYLOAD = "usr/lib/quorate-package";
const DOCUMENTS = "usr/share/doc/quorate";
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
  /\/lmdb\/(dependencies|src)\/.*\.\w+$/,
  /\/node_modules\/.+\/\.\w[^/]*$/,
];

const { values } = parseArgs({ options: { version: { type: "string" }, to: { type: "string" } } });
const version = values.version ?? readPackage(projectDir).version;
const architecture = ARCHITECTURES[/** @type {keyof typeof ARCHITECTURES} */ (process.arch)];
if (architecture === undefined)
  throw new Error(`no Node.js build is available for ${process.arch}`);
const debianVersion = toDebianVersion(version);
const epoch = process.env.SOURCE_DATE_EPOCH ?? output("git", ["log", "-1", "--format=%ct"]);
const work = mkdtempSync(join(tmpdir(), "quorate-deb-"));
const root = join(work, "root");
try {
  const dependencies = dependencyFolders(projectDir);
  makePayload(dependencies);
  makeDocuments(dependencies);
  makePlaces();
  makeControl();
  setModes();
  const file = join(values.to ?? projectDir, `quorate_${debianVersion}_${architecture}.deb`);
  const options = ["--root-owner-group", "-Zgzip", "-z6", "--build"];
  output("dpkg-deb", [...options, root, file], { SOURCE_DATE_EPOCH: epoch });
  process.stdout.write(`${file}\n`);
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** @param {readonly string[]} dependencies */
function makePayload(dependencies) {
  const pack = ["pack", "--ignore-scripts", "--silent", "--pack-destination", work];
  const tarball = output("npm", pack).split("\n").at(-1) ?? "";
  output("tar", ["--extract", "--file", join(work, tarball), "--directory", work]);
  const payload = join(root, PAYLOAD);
  mkdirSync(dirname(payload), { recursive: true });
  renameSync(join(work, "package"), payload);
  const manifest = readPackage(payload);
  write(`${PAYLOAD}/package.json`, `${JSON.stringify({ ...manifest, version }, null, 2)}\n`);
  const isUsed = (/** @type {string} */ path) => !UNUSED.some((one) => one.test(path));
  for (const folder of dependencies) {
    const to = join(payload, folder);
    cpSync(join(projectDir, folder), to, { recursive: true, filter: isUsed });
  }
  for (const file of filesBelow(payload).filter((path) => /\.node$|\/bin\/node$/.test(path))) {
    output("strip", ["--strip-unneeded", join(payload, file)]);
    if (file.endsWith(".node")) chmodSync(join(payload, file), 0o644);
  }
}

/** @param {readonly string[]} dependencies */
function makeDocuments(dependencies) {
  write(`${DOCUMENTS}/copyright`, debianCopyright({ projectDir, dependencies }));
  const date = new Date(Number(epoch) * 1000).toUTCString().replace("GMT", "+0000");
  const entry = `quorate (${debianVersion}) unstable; urgency=medium

  * See NEWS.md.

 -- ${MAINTAINER}  ${date}
`;
  write(`${DOCUMENTS}/changelog.gz`, gzipSync(entry, { level: 9 }));
  write(`${DOCUMENTS}/NEWS.md.gz`, gzipSync(read("CHANGELOG.md"), { level: 9 }));
  write(
    `${DOCUMENTS}/README.md`,
    "The manual is in /usr/lib/quorate/docs. Begin with getting-started.md.\n",
  );
  const manuals = join(projectDir, "dist", "man");
  for (const page of readdirSync(manuals)) {
    const text = gzipSync(readFileSync(join(manuals, page)), { level: 9 });
    write(`usr/share/man/man${page.split(".").at(-1)}/${page}.gz`, text);
  }
}

/** Adds the files that belong at system paths: units, completions, overrides and launchers. */
function makePlaces() {
  const units = join(projectDir, "deploy", "systemd");
  for (const unit of readdirSync(units)) {
    write(`usr/lib/systemd/system/${unit}`, readFileSync(join(units, unit)));
  }
  const generator = "usr/lib/systemd/system-generators/quorate-orderings";
  write(generator, read("deploy/crm-tools/quorate-orderings"));
  chmodSync(join(root, generator), 0o755);
  const command = join(projectDir, "dist", "quorate.js");
  const script = (/** @type {string} */ shell) =>
    `${output(process.execPath, [command, "completion", shell])}\n`;
  write("usr/share/bash-completion/completions/quorate", script("bash"));
  write("usr/share/zsh/vendor-completions/_quorate", script("zsh"));
  write("usr/share/lintian/overrides/quorate", readFileSync(join(scripts, "lintian-overrides")));
  mkdirSync(join(root, "usr/bin"));
  for (const name of ["quorate", "quorate-node"]) {
    symlinkSync(`../lib/quorate/bin/${name}`, join(root, "usr/bin", name));
  }
}

function makeControl() {
  const files = filesBelow(root);
  const kilobytes = files.map((file) => Math.ceil(lstatSync(join(root, file)).size / 1024));
  const size = kilobytes.reduce((sum, one) => sum + one, 0);
  const control = readFileSync(join(scripts, "control"), "utf8")
    .replace("@VERSION@", debianVersion)
    .replace("@ARCHITECTURE@", architecture)
    .replace("@MAINTAINER@", MAINTAINER)
    .replace("@SIZE@", String(size));
  write("DEBIAN/control", control);
  const regular = files.filter((file) => lstatSync(join(root, file)).isFile());
  const sums = regular.map((file) => `${digestOf(file, "md5")}  ${file}\n`);
  write("DEBIAN/md5sums", sums.join(""));
  const content = createHash("sha256").update(sums.join("")).digest("hex").slice(0, 8);
  for (const name of ["postinst", "prerm", "postrm"]) {
    const text = readFileSync(join(scripts, name), "utf8");
    write(`DEBIAN/${name}`, text.replace("@FOLDER@", `${version}-${content}`));
    chmodSync(join(root, "DEBIAN", name), 0o755);
  }
}

/** Normalizes file modes, so that they depend on neither the umask nor the checkout. */
function setModes() {
  for (const entry of readdirSync(root, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isSymbolicLink()) continue;
    const isExecutable = entry.isDirectory() || (lstatSync(path).mode & 0o100) !== 0;
    chmodSync(path, isExecutable ? 0o755 : 0o644);
  }
  chmodSync(root, 0o755);
}

/** @param {string} path in the package @param {string | Uint8Array} content */
function write(path, content) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
}

/** @param {string} file of the project */
function read(file) {
  return readFileSync(join(projectDir, file), "utf8");
}

/** @param {string} file @param {string} kind */
function digestOf(file, kind) {
  return createHash(kind)
    .update(readFileSync(join(root, file)))
    .digest("hex");
}

/**
 * Runs a command and returns its output.
 * @param {string} command @param {string[]} args @param {NodeJS.ProcessEnv} [more]
 */
function output(command, args, more = {}) {
  const env = { ...process.env, LC_ALL: "C.UTF-8", TZ: "UTC", ...more };
  return execFileSync(command, args, { cwd: projectDir, encoding: "utf8", env }).trim();
}
