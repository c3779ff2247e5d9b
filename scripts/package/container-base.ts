/** Builds a minimal Debian base for container images, without documentation or locales. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeMinimalDebian } from "@quorate/fixtures/minimal-debian";

const MIRROR = "http://deb.debian.org/debian";
const SOURCES = `deb ${MIRROR} bookworm main
deb ${MIRROR} bookworm-updates main
deb ${MIRROR}-security bookworm-security main
`;
/** Directories that are emptied, and excluded from later package installations. */
const UNREAD = [
  "usr/share/doc",
  "usr/share/info",
  "usr/share/locale",
  "usr/share/man",
  "usr/share/lintian",
];
const UNNEEDED = [...UNREAD, "var/cache/apt", "var/lib/apt/lists", "var/log"];
/** Files that debootstrap copies from the build host. */
const FOREIGN = ["etc/hostname", "etc/resolv.conf"];
const LIMIT_MS = 10 * 60_000;

/**
 * Builds the root file system under `work`, from the archive `debian` or with debootstrap, and
 * returns its directory. Needs root.
 * @throws Error with the end of the failed command's output.
 */
export async function makeBase(work: string, debian: string | undefined): Promise<string> {
  const archive = debian ?? join(work, "debian.tar");
  if (debian === undefined) await makeMinimalDebian(archive);
  const root = join(work, "base");
  mkdirSync(root);
  run("tar", ["--extract", "--numeric-owner", "--file", archive, "--directory", root]);
  writeFileSync(join(root, "etc/apt/sources.list"), SOURCES);
  const paths = UNREAD.map((folder) => `path-exclude /${folder}/*\n`).join("");
  // Keep the licence files
  const kept = "path-include /usr/share/doc/*/copyright\n";
  writeFileSync(join(root, "etc/dpkg/dpkg.cfg.d/container"), `${paths}${kept}force-unsafe-io\n`);
  for (const folder of UNNEEDED) empty(join(root, folder));
  for (const file of FOREIGN) rmSync(join(root, file), { force: true });
  for (const folder of ["var/lib/apt/lists/partial", "var/cache/apt/archives/partial"]) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  return root;
}

/** Deletes all files except the copyright files, which must ship with the programs. */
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
