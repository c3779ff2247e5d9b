/**
 * Keeps a directory of symlinks up to date. Symlinks that are already correct are not recreated,
 * because an agent may be using them.
 */
import { mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";

/** `wanted` maps each link name to its target. */
export function linkAll(directory: string, wanted: ReadonlyMap<string, string>): void {
  mkdirSync(directory, { recursive: true });
  const present = new Map<string, string>();
  for (const name of readdirSync(directory)) {
    const target = readlinkSync(join(directory, name));
    if (wanted.get(name) === target) present.set(name, target);
    else rmSync(join(directory, name));
  }
  for (const [name, target] of wanted) {
    if (!present.has(name)) symlinkSync(target, join(directory, name));
  }
}
