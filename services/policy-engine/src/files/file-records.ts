/** The records of shared files in a node's data directory, which only root can read. */
import { mkdir, readFile, readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type WallMs, isQuorateError } from "@quorate/core";
import type { FileRecord, FileRecords } from "@quorate/policy-engine";
import { readText, syncDirectory, writeDurable } from "@quorate/runtime";

const RECORDS_FILE = "shared-files.json";
const KEPT_DIRECTORY = "kept-files";

/** Without usable records a node acts as at a first push, which keeps every file that differs. */
export async function readRecords(data: string): Promise<FileRecords> {
  try {
    return new Map(JSON.parse(await readText(join(data, RECORDS_FILE))) as [string, FileRecord][]);
  } catch (error) {
    const isUnusable = error instanceof SyntaxError || error instanceof TypeError;
    if (isUnusable || isQuorateError(error)) return new Map();
    throw error;
  }
}

export function saveRecords(data: string, records: FileRecords): Promise<void> {
  return writeDurable(join(data, RECORDS_FILE), JSON.stringify([...records]), 0o600);
}

/** Stores the content as `kept-files/PATH/TIME`, and returns that path. Replaces no other copy. */
export async function keepCopy(
  data: string,
  { path, bytes, atMs }: { readonly path: string; readonly bytes: Buffer; readonly atMs: WallMs },
): Promise<string> {
  const directory = join(data, KEPT_DIRECTORY, path);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const names = await readdir(directory);
  const last = names.findLast((name) => name.endsWith("Z"));
  // An attempt that has failed at a later step must not leave a copy at each retry
  const isKept = last !== undefined && bytes.equals(await readFile(join(directory, last)));
  let name = isKept ? last : timeName(atMs);
  for (let ms = atMs + 1; !isKept && names.includes(name); ms++) name = timeName(ms);
  await writeDurable(join(directory, name), bytes, 0o600);
  for (let made = directory; made.length > join(data).length; made = dirname(made))
    await syncDirectory(dirname(made));
  return join(directory, name);
}

function timeName(atMs: WallMs): string {
  return new Date(atMs).toISOString().replaceAll(/[-:]/g, "");
}
