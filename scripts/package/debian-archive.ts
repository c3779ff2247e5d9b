/**
 * Downloads from Debian 13. apt verifies the archive's signature and each file's checksum. Needs no
 * root, and installs nothing.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BuildError, output } from "./build-tools.ts";

const SUITE = "trixie";
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";
const DEFAULT_MIRROR = "http://deb.debian.org/debian";

/** Runs apt-get, and returns its output. */
export type Apt = (...args: readonly string[]) => string;

/** Fetches the package lists. The result downloads into the directory `work`. */
export function openDebianArchive(work: string): Apt {
  if (!existsSync(KEYRING)) {
    throw new BuildError(`${KEYRING} is missing: apt install debian-archive-keyring`);
  }
  const entry = `[signed-by=${KEYRING}] ${debianMirror()} ${SUITE} main`;
  writeFileSync(join(work, "sources.list"), `deb ${entry}\ndeb-src ${entry}\n`);
  writeFileSync(join(work, "status"), "");
  for (const dir of ["lists/partial", "cache/archives/partial"]) {
    mkdirSync(join(work, dir), { recursive: true });
  }
  const options = [
    `Dir::Etc::SourceList=${work}/sources.list`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::status=${work}/status`,
    `Dir::State::lists=${work}/lists`,
    `Dir::Cache=${work}/cache`,
    "Acquire::Languages=none",
    "Acquire::AllowInsecureRepositories=false",
    "APT::Get::AllowUnauthenticated=false",
    "APT::Update::Error-Mode=any",
  ].flatMap((option) => ["-o", option]);
  const apt = (...args: readonly string[]): string =>
    output("apt-get", [...options, ...args], { cwd: work });
  apt("update");
  return apt;
}

/** Returns the names of the Go compiler's and libraries' packages that `source` is built with. */
export function goBuildPackages(apt: Apt, source: string): readonly string[] {
  const plan = apt("--simulate", "--no-install-recommends", "build-dep", source);
  return [...plan.matchAll(/^Inst (golang-\S+)/gm)].map(([, name = ""]) => name);
}

export function filesIn(dir: string, extension: string): readonly string[] {
  return readdirSync(dir)
    .filter((file) => file.endsWith(extension))
    .toSorted()
    .map((file) => join(dir, file));
}

/** Prefers the address from which this machine gets its own Debian release. */
function debianMirror(): string {
  const release = readFileSync("/etc/os-release", "utf8");
  if (!/^ID=debian$/m.test(release)) return DEFAULT_MIRROR;
  const [, codename] = /^VERSION_CODENAME=(\S+)/m.exec(release) ?? [];
  const targets = ["indextargets", "--no-release-info", "--format", "$(REPO_URI)"];
  const filter = [`Release: ${codename}`, "Component: main"];
  return output("apt-get", [...targets, ...filter]).split("\n")[0] || DEFAULT_MIRROR;
}
