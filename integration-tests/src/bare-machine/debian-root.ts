/**
 * A minimal Debian with Debian's own `npm` and `git`, and nothing else: made once, then kept.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { selectedDebian } from "../../peers/debian-release.ts";
import { debianCache, keptMinimalDebian } from "../../peers/minimal-debian.ts";
import { mustRun } from "../testbed/must-run.ts";
import { shareNetwork } from "./network.ts";

/** Named in the file, so that another list makes another root. */
const PACKAGES = ["npm", "git"];

/**
 * Path of an archive of the root. It outlives the checkout, because each CI run has a new one.
 * @throws Error with the end of a program's output when there is no root and none can be made.
 */
export async function debianRoot(): Promise<string> {
  const release = selectedDebian();
  const archive = join(debianCache(), `debian-${release.suite}-${PACKAGES.join("-")}.tar`);
  if (existsSync(archive)) return archive;
  const minimal = await keptMinimalDebian(release);
  process.stdout.write(
    `Making a Debian ${release.version} with ${PACKAGES.join(" and ")} (${archive}) ...\n`,
  );
  const root = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    // Post-installation scripts flush every file: in memory that costs nothing.
    mustRun("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", root]);
    mustRun("tar", ["--extract", "--numeric-owner", "--file", minimal, "--directory", root]);
    // debootstrap does not understand every dependency of npm's; apt does.
    const profile = shareNetwork(root);
    const install = `apt-get -q update && apt-get -qy install --no-install-recommends ${PACKAGES.join(" ")} && apt-get clean`;
    mustRun("chroot", [root, "sh", "-c", `. ${profile}; ${install}`], {
      ...process.env,
      DEBIAN_FRONTEND: "noninteractive",
    });
    const unfinished = `${archive}.${process.pid}`;
    const content = ["--exclude=./proc/*", "--exclude=./sys/*", "--directory", root, "."];
    mustRun("tar", ["--create", "--file", unfinished, ...content]);
    renameSync(unfinished, archive);
  } finally {
    spawnSync("umount", ["--recursive", root]);
    rmSync(root, { recursive: true, force: true });
  }
  return archive;
}
