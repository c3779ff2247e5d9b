/**
 * network.json: this node's copy of the replicated `network` document. The policy-engine rewrites
 * it on every change, and services read from it the keys that quorate.yaml omits.
 */
import { readFileSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { type ClusterNetwork, networkText, parseNetwork } from "@quorate/core";
import { readText, writeDurable } from "../files/files.ts";
import type { QuorateConfig } from "./config-schema.ts";

type Paths = Pick<QuorateConfig["paths"], "data">;

export function networkFileOf({ data }: Paths): string {
  return join(data, "network.json");
}

export interface FoundNetwork {
  /** Null if the file is missing or unusable. */
  readonly network: ClusterNetwork | null;
  /** Why the file is unusable. Null if it is valid or does not exist. */
  readonly flaw: string | null;
}

/** Reads network.json synchronously. Never throws: errors are reported in the result. */
export function findNetwork(paths: Paths): FoundNetwork {
  try {
    return networkOf(readFileSync(networkFileOf(paths), "utf8"));
  } catch (error) {
    return unreadable(error);
  }
}

/**
 * The asynchronous version of `findNetwork`, for a running service whose event loop must not wait
 * for the disk.
 */
export function readNetwork(paths: Paths): Promise<FoundNetwork> {
  return readFile(networkFileOf(paths), "utf8").then(networkOf, unreadable);
}

function unreadable(error: unknown): FoundNetwork {
  const { code = "error" } = error as NodeJS.ErrnoException;
  const isThere = code !== "ENOENT" && code !== "ENOTDIR";
  return { network: null, flaw: isThere ? `cannot be read (${code})` : null };
}

export function networkOf(text: string): FoundNetwork {
  const parsed = parseNetwork(text);
  return parsed.ok
    ? { network: parsed.value, flaw: null }
    : { network: null, flaw: parsed.error.join("; ") };
}

/** Returns a fingerprint that changes when the file does, or "" if the file is missing. */
export async function networkState(paths: Paths): Promise<string> {
  try {
    const { ino, size, mtimeMs } = await stat(networkFileOf(paths));
    return [ino, size, mtimeMs].join(" ");
  } catch {
    return "";
  }
}

/** Writes the file durably, unless it is up to date. File system errors propagate. */
export async function writeNetwork(paths: Paths, network: ClusterNetwork): Promise<void> {
  const file = networkFileOf(paths);
  const text = networkText(network);
  const known = await readText(file).catch(() => null);
  if (known !== text) await writeDurable(file, text, 0o644);
}
