/**
 * Builds an archive of a minimal Debian with debootstrap. If debootstrap is not installed, it is
 * unpacked from its Debian package (it is only a shell script). Needs root.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { unpackDebianPackage } from "./debian-package.ts";
import { DEBIAN_12, type DebianRelease } from "./debian-release.ts";

const MIRROR = "http://deb.debian.org/debian";
/**
 * The timeout for debootstrap, long enough for a slow mirror and a busy machine. An idle machine
 * needs about a minute.
 */
const LIMIT_MS = 30 * 60_000;
/**
 * The script that builds the archive. The script works on a tmpfs, because Debian's
 * post-installation scripts sync every file. The tmpfs disappears with the script's mount
 * namespace.
 */
const MAKE = `mount -t tmpfs -o mode=0755 tmpfs "$1" &&
"$2" --variant=minbase "$4" "$1" ${MIRROR} &&
tar --create --numeric-owner --exclude='./proc/*' --exclude='./sys/*' --file "$3" --directory "$1" .`;

/** Returns the cache directory that all checkouts share (each CI run has a new checkout). */
export function debianCache(): string {
  return join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate");
}

/**
 * Returns the path of the minimal Debian archive in the shared cache, and builds the archive on
 * first use.
 * @throws Error with the end of debootstrap's output if the build fails.
 */
export async function cachedMinimalDebian(release: DebianRelease = DEBIAN_12): Promise<string> {
  const archive = join(debianCache(), `debian-${release.suite}.tar`);
  if (!existsSync(archive)) await makeMinimalDebian(archive, release);
  return archive;
}

/** @throws Error with the end of debootstrap's output. */
export async function makeMinimalDebian(
  archive: string,
  release: DebianRelease = DEBIAN_12,
): Promise<void> {
  process.stderr.write(`Building a minimal Debian ${release.version} (${archive}) ...\n`);
  mkdirSync(dirname(archive), { recursive: true });
  const work = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    const { program, env } = await findDebootstrap(join(work, "debootstrap"));
    const root = join(work, "root");
    mkdirSync(root);
    const unfinished = `${archive}.${process.pid}`;
    const unshareOptions = ["--mount", "--propagation", "private", "sh", "-c", MAKE, "sh"];
    const done = spawnSync(
      "unshare",
      [...unshareOptions, root, program, unfinished, release.suite],
      {
        encoding: "utf8",
        env: { ...process.env, ...env },
        maxBuffer: 64 * 1024 * 1024,
        timeout: LIMIT_MS,
      },
    );
    if (done.status !== 0) {
      rmSync(unfinished, { force: true });
      const lines = `${done.stdout ?? ""}${done.stderr ?? ""}`.trim().split("\n").slice(-5);
      throw new Error(`debootstrap: ${done.error?.message ?? lines.join("\n")}`);
    }
    renameSync(unfinished, archive);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

interface Debootstrap {
  readonly program: string;
  readonly env: Readonly<Record<string, string>>;
}

async function findDebootstrap(home: string): Promise<Debootstrap> {
  if (spawnSync("debootstrap", ["--version"]).status === 0) {
    return { program: "debootstrap", env: {} };
  }
  await unpackDebianPackage("debootstrap", home);
  const env = { DEBOOTSTRAP_DIR: join(home, "usr", "share", "debootstrap") };
  return { program: join(home, "usr", "sbin", "debootstrap"), env };
}
