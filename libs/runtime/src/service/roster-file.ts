/**
 * Who votes, as the policy-engine of this node tells its membership process: the roster is in the
 * store, which only one process may open. The file lies in the store's directory, so that whoever
 * moves the store away moves it too.
 */
import { join } from "node:path";
import { type KnownRoster, type NodeName, isQuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { FileWatch } from "../file-watch.ts";
import { readText, writeDurable } from "../files.ts";
import { readWhenChanged } from "../read-when-changed.ts";

type Paths = Pick<QuorateConfig["paths"], "data">;

function fileOf({ data }: Paths): string {
  return join(data, "policy-engine", "roster.json");
}

/** Reads it again and again; see `readRoster`. */
export function watchRoster(paths: Paths): FileWatch<KnownRoster | null> {
  const files = [fileOf(paths)];
  const read = readWhenChanged(files, () => readRoster(paths));
  return new FileWatch(files, read);
}

/**
 * Null: nothing was told yet, or what is there cannot be read; the policy-engine writes it again.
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

/**
 * Durable when it resolves. Writes nothing when the file says so already. @throws the system's
 * error
 */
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
