/** Reads and writes the directory with this node's copies of the shared secrets. */
import { chmod, lstat, mkdir, readFile, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isValidSecretName } from "@quorate/core";
import type { CopyChange, StoredCopies } from "@quorate/policy-engine";
import { syncDirectory, writeDurable } from "@quorate/runtime";

/** No secret has such a name. */
const RECORD = ".origins";
const UNFINISHED = ".unfinished";
const FOR_OTHERS = 0o077;

export async function readCopies(directory: string): Promise<StoredCopies> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [] as string[];
    throw error;
  });
  const files = new Map<string, string | null>();
  for (const name of names.filter(isValidSecretName)) {
    const path = join(directory, name);
    const stats = await lstat(path);
    const isUsable = stats.isFile() && (stats.mode & FOR_OTHERS) === 0;
    files.set(name, isUsable ? await readFile(path, "utf8") : null);
  }
  const record = names.includes(RECORD) ? await readFile(join(directory, RECORD), "utf8") : "";
  return { record, files };
}

/** After a power cut, each copy has its old or its new value. One fault stops no other copy. */
export async function changeCopies(directory: string, change: CopyChange): Promise<void> {
  if ((await mkdir(directory, { recursive: true, mode: 0o700 })) !== undefined)
    await syncDirectory(dirname(directory));
  await chmod(directory, 0o700);
  // With one temporary name, an interrupted write leaves no value behind for good
  const temporary = join(directory, UNFINISHED);
  await rm(temporary, { force: true });
  await writeDurable(join(directory, RECORD), change.record, 0o600, temporary);
  const failures: string[] = [];
  for (const [name, text] of change.files) {
    const path = join(directory, name);
    await (
      text === null ? rm(path, { force: true }) : writeDurable(path, text, 0o600, temporary)
    ).catch(({ code }: NodeJS.ErrnoException) => failures.push(`${path} (${code ?? "error"})`));
  }
  await syncDirectory(directory);
  if (failures.length > 0) throw new Error(`cannot write ${failures[0]}`);
}
