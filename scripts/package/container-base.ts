/** A minimal Debian for container images, without what nobody reads in a container. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeMinimalDebian } from "../../integration-tests/peers/minimal-debian.ts";

const MIRROR = "http://deb.debian.org/debian";
const SOURCES = `deb ${MIRROR} bookworm main
deb ${MIRROR} bookworm-updates main
deb ${MIRROR}-security bookworm-security main
`;
/** Folders whose content goes, and stays away when packages are installed. */
const UNREAD = [
  "usr/share/doc",
  "usr/share/info",
  "usr/share/locale",
  "usr/share/man",
  "usr/share/lintian",
];
const UNNEEDED = [...UNREAD, "var/cache/apt", "var/lib/apt/lists", "var/log"];
/** debootstrap copies them from the machine that it runs on. */
const FOREIGN = ["etc/hostname", "etc/resolv.conf"];
const LIMIT_MS = 10 * 60_000;

/**
 * Makes its files in a folder of `work`, from the archive of a minimal Debian or with debootstrap.
 * Needs root. Returns the folder.
 * @throws Error with the end of what a program said.
 */
export async function makeBase(work: string, debian: string | undefined): Promise<string> {
  const archive = debian ?? join(work, "debian.tar");
  if (debian === undefined) await makeMinimalDebian(archive);
  const root = join(work, "base");
  mkdirSync(root);
  run("tar", ["--extract", "--numeric-owner", "--file", archive, "--directory", root]);
  writeFileSync(join(root, "etc/apt/sources.list"), SOURCES);
  const paths = UNREAD.map((folder) => `path-exclude /${folder}/*\n`).join("");
  // Licences must stay
  const kept = "path-include /usr/share/doc/*/copyright\n";
  writeFileSync(join(root, "etc/dpkg/dpkg.cfg.d/container"), `${paths}${kept}force-unsafe-io\n`);
  for (const folder of UNNEEDED) empty(join(root, folder));
  for (const file of FOREIGN) rmSync(join(root, file), { force: true });
  for (const folder of ["var/lib/apt/lists/partial", "var/cache/apt/archives/partial"]) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  return root;
}

/** Copyrights stay: they must go with the programs. */
function empty(folder: string): void {
  run("find", [folder, "-type", "f", "!", "-name", "copyright", "-delete"]);
}

function run(command: string, args: readonly string[]): void {
  const done = spawnSync(command, args, {
    encoding: "utf8",
    maxBuffer: 64 * 1024 * 1024,
    timeout: LIMIT_MS,
  });
  if (done.status === 0) return;
  const lines = `${done.stdout ?? ""}${done.stderr ?? ""}`.trim().split("\n").slice(-5);
  throw new Error(`${command} ${args.join(" ")}: ${done.error?.message ?? lines.join("\n")}`);
}
