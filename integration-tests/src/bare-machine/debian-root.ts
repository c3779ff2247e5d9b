/** Builds and caches a minimal Debian root with only the packages that README.md names. */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { selectedDebian } from "@quorate/fixtures/debian-release";
import { debianCache, cachedMinimalDebian } from "@quorate/fixtures/minimal-debian";
import { mustRun } from "../testbed/run-setup-command.ts";
import { shareNetwork } from "./network.ts";

/**
 * The packages to add. Their names are part of the archive's name, so changing the list triggers a
 * rebuild.
 */
const PACKAGES = ["npm", "git", "libatomic1"];

/**
 * Returns the path of the root's archive, and builds it on first use. The archive is kept outside
 * the checkout, because each CI run has a new checkout.
 * @throws Error with the end of the failed command's output if the build fails.
 */
export async function debianRoot(): Promise<string> {
  const release = selectedDebian();
  const archive = join(debianCache(), `debian-${release.suite}-${PACKAGES.join("-")}.tar`);
  if (existsSync(archive)) return archive;
  const minimal = await cachedMinimalDebian(release);
  process.stdout.write(
    `Building Debian ${release.version} with ${PACKAGES.join(", ")} (${archive}) ...\n`,
  );
  const root = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    // Use a tmpfs, because the post-installation scripts sync every file
    mustRun("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", root]);
    mustRun("tar", ["--extract", "--numeric-owner", "--file", minimal, "--directory", root]);
    // Install with apt, because debootstrap cannot resolve all of npm's dependencies
    const profile = shareNetwork(root);
    const install = `apt-get -q update && apt-get -qy install --no-install-recommends ${PACKAGES.join(" ")} && apt-get clean`;
    mustRun("chroot", [root, "sh", "-c", `. ${profile}; ${install}`], {
      ...process.env,
      DEBIAN_FRONTEND: "noninteractive",
    });
    const unfinished = `${archive}.${randomUUID()}`;
    const content = ["--exclude=./proc/*", "--exclude=./sys/*", "--directory", root, "."];
    mustRun("tar", ["--create", "--file", unfinished, ...content]);
    renameSync(unfinished, archive);
  } finally {
    spawnSync("umount", ["--recursive", root]);
    rmSync(root, { recursive: true, force: true });
  }
  return archive;
}
