/**
 * Keeps an unfinished release out of sight. The release is built in a private directory inside the
 * folder, which also locks the folder, and is moved into place only when it is complete.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { BuildError, output } from "../package/build-tools.ts";
import { setModes } from "../package/package-tree.ts";
import { ENTRIES } from "./layout.ts";

const UNFINISHED = ".release-unfinished";
/** A complete release whose entries are being moved into place. */
const COMPLETE = ".release-complete";

/** Lets `build` fill an empty directory, whose entries then replace those of `dir`. */
export async function withStaging(
  dir: string,
  build: (stage: string) => Promise<void>,
): Promise<void> {
  const unfinished = join(dir, UNFINISHED);
  lock(dir);
  try {
    // A run that was killed while it moved its entries has left the rest here
    moveIntoPlace(dir);
    const stage = join(unfinished, "stage");
    mkdirSync(stage);
    await build(stage);
    setModes(stage);
    output("find", [stage, "-exec", "sync", "{}", "+"]);
    renameSync(stage, join(dir, COMPLETE));
    moveIntoPlace(dir);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}

function lock(dir: string): void {
  const unfinished = join(dir, UNFINISHED);
  try {
    mkdirSync(dir, { recursive: true });
    mkdirSync(unfinished, { mode: 0o700 });
  } catch (error) {
    throw new BuildError(
      existsSync(unfinished)
        ? `Another release is writing to ${dir}. If it was killed, delete ${unfinished}`
        : `Cannot write to ${dir}: ${(error as Error).message}`,
    );
  }
}

function moveIntoPlace(dir: string): void {
  const complete = join(dir, COMPLETE);
  for (const entry of ENTRIES.filter((name) => existsSync(join(complete, name)))) {
    const target = join(dir, entry);
    if (existsSync(target)) renameSync(target, join(complete, `${entry}.replaced`));
    renameSync(join(complete, entry), target);
  }
  rmSync(complete, { recursive: true, force: true });
}
