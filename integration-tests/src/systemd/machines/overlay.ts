/** Overlay mounts of the Debian images. The images themselves are never modified. Needs root. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { mustRun } from "../../testbed/run-setup-command.ts";

/** The subdirectory in which a writable overlay keeps its changes. */
export const LAYER = "upper";

/** Mounts `base` at `dir/root` and returns that path. Changes go to `dir/LAYER`. */
export function mountWritableRoot(base: string, dir: string): string {
  const [upper, work, root] = [join(dir, LAYER), join(dir, "work"), join(dir, "root")];
  for (const path of [upper, work, root]) mkdirSync(path, { recursive: true });
  const options = `lowerdir=${base},upperdir=${upper},workdir=${work}`;
  mustRun("mount", ["-t", "overlay", "-o", options, "overlay", root]);
  return root;
}

/**
 * Creates the directory `root` and mounts the layers there, for use with chroot. `layers` lists the
 * topmost layer first. Only /tmp is writable.
 */
export function mountReadOnlyRoot(layers: readonly string[], root: string): void {
  mkdirSync(root);
  mustRun("mount", ["-t", "overlay", "-o", `lowerdir=${layers.join(":")}`, "overlay", root]);
  for (const name of ["dev", "proc"]) mustRun("mount", ["--rbind", `/${name}`, join(root, name)]);
  mustRun("mount", ["-t", "tmpfs", "tmpfs", join(root, "tmp")]);
}

/** Unmounts a root and everything below it. */
export function unmountRoot(root: string): void {
  mustRun("umount", ["--recursive", "--lazy", root]);
}
