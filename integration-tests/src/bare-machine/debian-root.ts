/** A minimal Debian 12 with Debian's own `npm` and `git`, and nothing else: made once, then kept. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { unpackDebianPackage } from "../../../deploy/peers/debian-package.ts";
import { shareNetwork } from "./network.ts";

const SUITE = "bookworm";
/** Named in the file, so that another list makes another root. */
const PACKAGES = ["npm", "git"];
/** A slow mirror and a slow disk; it takes two minutes on a quiet machine. */
const LIMIT_MS = 30 * 60_000;

/**
 * Path of an archive of the root. It outlives the checkout, because each CI run has a new one.
 * @throws Error with the end of debootstrap's output when there is no root and none can be made.
 */
export async function debianRoot(): Promise<string> {
  const cacheDir = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate");
  const archive = join(cacheDir, `debian-${SUITE}-${PACKAGES.join("-")}.tar`);
  if (existsSync(archive)) return archive;
  mkdirSync(cacheDir, { recursive: true });
  process.stdout.write(`Making a minimal Debian 12 (${archive}) ...\n`);
  const work = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    // Its post-installation scripts flush every file: in memory that costs nothing.
    command("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", work]);
    const root = join(work, "root");
    await debootstrap(root, join(cacheDir, "debootstrap"));
    // debootstrap does not understand every dependency of npm's; apt does.
    const profile = shareNetwork(root);
    const install = `apt-get -q update && apt-get -qy install --no-install-recommends ${PACKAGES.join(" ")} && apt-get clean`;
    command("chroot", [root, "sh", "-c", `. ${profile}; ${install}`], {
      DEBIAN_FRONTEND: "noninteractive",
    });
    const unfinished = `${archive}.${process.pid}`;
    const content = ["--exclude=./proc/*", "--exclude=./sys/*", "--directory", root, "."];
    command("tar", ["--create", "--file", unfinished, ...content]);
    renameSync(unfinished, archive);
  } finally {
    spawnSync("umount", ["--recursive", work]);
    rmSync(work, { recursive: true, force: true });
  }
  return archive;
}

/** The machine's own debootstrap, or Debian's package unpacked into the cache: it is a shell script. */
async function debootstrap(root: string, home: string): Promise<void> {
  const options = ["--variant=minbase", SUITE, root];
  if (spawnSync("debootstrap", ["--version"]).status === 0) return command("debootstrap", options);
  const script = join(home, "usr", "sbin", "debootstrap");
  if (!existsSync(script)) await unpackDebianPackage("debootstrap", home);
  command(script, options, { DEBOOTSTRAP_DIR: join(home, "usr", "share", "debootstrap") });
}

function command(
  name: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): void {
  const done = spawnSync(name, args, {
    encoding: "utf8",
    env: { ...process.env, ...env },
    maxBuffer: 64 * 1024 * 1024,
    timeout: LIMIT_MS,
  });
  if (done.status === 0) return;
  const output = `${done.stdout ?? ""}${done.stderr ?? ""}`.trim().split("\n").slice(-5).join("\n");
  throw new Error(`${name} ${args.join(" ")}: ${done.error?.message ?? output}`);
}
