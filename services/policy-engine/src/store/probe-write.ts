/** The write with which a resting node tests its data disk. */
import { constants } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";

const { O_CREAT, O_DSYNC, O_NOFOLLOW, O_WRONLY } = constants;
/** A full disk has its own condition, and the stores can still write into their reserves. */
const FULL: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT"]);

/** Overwrites the file in place. Its text changes, because a file system may skip an equal block. */
export async function probeWrite(directory: string, wallMs: number): Promise<void> {
  const options = { flag: O_WRONLY | O_CREAT | O_DSYNC | O_NOFOLLOW, mode: 0o600 };
  try {
    await writeFile(join(directory, "write-probe"), `${new Date(wallMs).toISOString()}\n`, options);
  } catch (error) {
    if (!FULL.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}
