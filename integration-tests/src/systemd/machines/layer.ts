/** A layer for the disks of machines: what somebody installed on a Debian. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { run, typeInto } from "./image-shell.ts";

/** Folder of the layer in what `makeLayer` makes. */
export const LAYER = "upper";

/**
 * Types a script into a shell on `base`, which stays as it is. `place` gets a folder with the
 * changes.
 */
export function makeLayer(base: string, place: string, script: string): void {
  const disk = (name: string): string => join(place, name);
  for (const name of [LAYER, "work", "root"]) mkdirSync(disk(name), { recursive: true });
  const layers = `lowerdir=${base},upperdir=${disk(LAYER)},workdir=${disk("work")}`;
  run("mount", ["-t", "overlay", "-o", layers, "overlay", disk("root")]);
  typeInto(disk("root"), script);
  run("umount", [disk("root")]);
}
