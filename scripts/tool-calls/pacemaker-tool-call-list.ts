/** Reads and writes the list of tool calls in `calls.json`. Each key is a command line. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Maps each command line to the files that contain such a call, written as `package/file`. */
export type CallList = Readonly<Record<string, readonly string[]>>;

const FILE = join(import.meta.dirname, "calls.json");

export function readCallList(): CallList {
  return JSON.parse(readFileSync(FILE, "utf8")) as CallList;
}

export function writeCallList(list: CallList): void {
  writeFileSync(FILE, `${JSON.stringify(list, null, 2)}\n`);
}
