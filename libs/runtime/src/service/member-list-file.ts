/**
 * Passes the member list from a node's policy-engine to its membership process through a file,
 * because the membership process cannot open the policy-engine's store. The file is in the store's
 * directory, so that it moves along with the store.
 */
import { join } from "node:path";
import { type KnownRoster, type NodeName, isQuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { FileWatch } from "../files/file-watch.ts";
import { readText, writeDurable } from "../files/files.ts";
import { readWhenChanged } from "../files/read-when-changed.ts";

type Paths = Pick<QuorateConfig["paths"], "data">;

function fileOf({ data }: Paths): string {
  return join(data, "policy-engine", "roster.json");
}

/**
 * Returns a watcher that polls the member list file, and rereads the file only when it has changed.
 */
export function watchRoster(paths: Paths): FileWatch<KnownRoster | null> {
  const files = [fileOf(paths)];
  const read = readWhenChanged(files, () => readRoster(paths));
  return new FileWatch(files, read);
}

/**
 * Reads the member list. Returns null if the file is missing or invalid; the policy-engine will
 * then rewrite the file.
 */
export async function readRoster(paths: Paths): Promise<KnownRoster | null> {
  try {
    return parse(JSON.parse(await readText(fileOf(paths))));
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}

/** Writes the file durably, unless it is up to date. File system errors propagate. */
export async function writeRoster(paths: Paths, roster: KnownRoster): Promise<void> {
  const text = textOf(roster);
  const known = await readRoster(paths).catch(() => null);
  if (known !== null && textOf(known) === text) return;
  await writeDurable(fileOf(paths), text, 0o600);
}

function textOf({ names, learners = [] }: KnownRoster): string {
  const more = learners.length === 0 ? {} : { learners };
  return `${JSON.stringify({ voters: names, ...more })}\n`;
}

function parse(value: unknown): KnownRoster | null {
  if (typeof value !== "object" || value === null || !("voters" in value)) return null;
  const { voters } = value;
  if (voters === null) return { names: null };
  if (!isNames(voters) || voters.length === 0) return null;
  const learners = "learners" in value && isNames(value.learners) ? value.learners : [];
  return learners.length === 0 ? { names: voters } : { names: voters, learners };
}

function isNames(value: unknown): value is readonly NodeName[] {
  return Array.isArray(value) && value.every((name) => typeof name === "string");
}
