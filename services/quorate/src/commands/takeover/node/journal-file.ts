/** This node's copy of the takeover journal. Only root can read it, because it holds secrets. */
import { mkdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { writeDurable } from "@quorate/runtime";
import { type Journal, parseJournal } from "@quorate/setup";
import { runProgram } from "./run-program.ts";

const DIRECTORY = "/var/lib/quorate-takeover";
const FILE = `${DIRECTORY}/journal.json`;
/** Holds the name of this node. It is a separate file, so that a journal can be copied. */
const OWNER = `${DIRECTORY}/node`;

/** Returns null if no takeover has begun on this node. */
export async function readJournal(): Promise<Journal | null> {
  const text = await textOf(FILE);
  if (text === null) return null;
  const journal = parseJournal(text);
  if (journal.ok) return journal.value;
  throw new Error(`${FILE} cannot be used: ${journal.error}. Copy the file from another node`);
}

export function readJournalOwner(): Promise<string | null> {
  return textOf(OWNER);
}

export async function writeJournal(copy: {
  readonly node: string;
  readonly journal: Journal;
}): Promise<void> {
  await mkdir(DIRECTORY, { recursive: true, mode: 0o700 });
  if ((await textOf(OWNER)) !== copy.node) {
    await writeDurable(OWNER, copy.node, 0o600);
    await runProgram("sync", [dirname(DIRECTORY)]);
  }
  await writeDurable(FILE, JSON.stringify(copy.journal), 0o600);
}

function textOf(file: string): Promise<string | null> {
  return readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return null;
    throw error;
  });
}
