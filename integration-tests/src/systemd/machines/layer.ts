/** Builds an image layer: the files that a script changes on a base image. */
import { run, typeInto } from "./image-shell.ts";
import { mountWritableRoot } from "./overlay.ts";

/** Runs `script` on an overlay of `base`. The changes end up in `dir/LAYER`. */
export function makeLayer(base: string, dir: string, script: string): void {
  const root = mountWritableRoot(base, dir);
  typeInto(root, script);
  run("umount", [root]);
}
