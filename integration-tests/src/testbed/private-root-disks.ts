/**
 * Gives each machine a private root file system (an overlay), so that its writes stay local and
 * tests can install files on it. Needs root.
 */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Layout, TestNode } from "./cluster-addresses-and-paths.ts";

const run = promisify(execFile);

export interface OwnDisks {
  /** Files in this directory appear on every machine: `etc/motd` becomes `/etc/motd`. */
  readonly files: string;
  /** Returns the init commands that make the machine's overlay its root. */
  bootScript(place: TestNode): string;
  /** Unmounts the disks. Every machine must be off. */
  release(): Promise<void>;
}

/**
 * Creates the overlays. Their changes are kept on a tmpfs, because an overlay's upper directory
 * cannot be inside its lower directory, which is the host's root.
 */
export async function makeOwnDisks(layout: Layout): Promise<OwnDisks> {
  const home = join(layout.dir, "disks");
  const files = join(home, "files");
  mkdirSync(home, { recursive: true });
  await run("mount", ["-t", "tmpfs", "-o", "mode=755", "tmpfs", home]);
  mkdirSync(files);
  return {
    files,
    bootScript: ({ name }) => script({ layout, files, own: join(home, name) }),
    async release() {
      // With QUORATE_TEST_KEEP=1, save the machines' files for inspection
      if (process.env["QUORATE_TEST_KEEP"] === "1") {
        await run("cp", ["-a", home, `${home}-saved`]);
      }
      await run("umount", [home]);
    },
  };
}

/**
 * Returns the commands that switch a machine to its overlay root. The host's other mounts and the
 * cluster's working directory are bind-mounted into the new root.
 */
function script({ layout, files, own }: { layout: Layout; files: string; own: string }): string {
  return `mkdir -p ${own}/changes ${own}/work ${own}/root
mount -t overlay -o lowerdir=${files}:/,upperdir=${own}/changes,workdir=${own}/work overlay ${own}/root || exit 1
bound="${layout.dir}"
while read -r _ _ _ _ point _; do
  for above in / $bound; do
    case $point/ in "$above"/*) continue 2 ;; esac
  done
  bound="$bound $point"
  mount --rbind "$point" "${own}/root$point"
done </proc/self/mountinfo
mkdir -p ${own}/root${layout.dir}
mount --bind ${layout.dir} ${own}/root${layout.dir}
cd ${own}/root && pivot_root . . && umount -l . && cd / || exit 1
`;
}
