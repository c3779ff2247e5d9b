/**
 * Clusters that a user controls from elsewhere: how to reach them, and what proves who he is. One
 * file in his home, which nobody else can read.
 */
import { dirname, isAbsolute, join } from "node:path";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";

export interface ClusterContext {
  readonly cluster: string;
  readonly user: string;
  /** Control ports, as `host:port`; the one that was logged in to first. */
  readonly addresses: readonly string[];
  /** PEM: the authority of the cluster, and the certificate and key of the user. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

export interface ContextList {
  /** Used when no address is named; null: this machine. */
  readonly present: string | null;
  readonly contexts: Readonly<Record<string, ClusterContext>>;
}

const NONE: ContextList = { present: null, contexts: {} };

/** Null: this user has no home, so nothing can be kept. */
export function contextFile(env: EnvironmentVariables): string | null {
  const { XDG_CONFIG_HOME: config, HOME: home } = env;
  if (config && isAbsolute(config)) return join(config, "quorate", "contexts.json");
  return home && isAbsolute(home) ? join(home, ".config", "quorate", "contexts.json") : null;
}

/** @throws CommandFailure when the file is damaged or cannot be read. */
export async function readContexts(env: EnvironmentVariables): Promise<ContextList> {
  const file = contextFile(env);
  if (file === null) return NONE;
  const { readFile } = await import("node:fs/promises");
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return NONE;
    throw new CommandFailure(EXIT.noInput, `${file} cannot be read (${code})`);
  }
  const list = parse(text);
  if (list !== null) return list;
  throw new CommandFailure(EXIT.configuration, `${file} is damaged: remove it, and log in again`);
}

export async function writeContexts(env: EnvironmentVariables, list: ContextList): Promise<void> {
  const file = contextFile(env);
  if (file === null)
    throw new CommandFailure(EXIT.cannotCreate, "HOME is not set: there is no place for it");
  const { mkdir } = await import("node:fs/promises");
  const { writeDurable } = await import("@quorate/runtime");
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeDurable(file, `${JSON.stringify(list, null, 2)}\n`, 0o600);
  } catch (error) {
    const { code = "it failed" } = error as NodeJS.ErrnoException;
    throw new CommandFailure(EXIT.cannotCreate, `${file} cannot be written (${code})`);
  }
}

function parse(text: string): ContextList | null {
  try {
    const { present, contexts } = JSON.parse(text) as Partial<ContextList>;
    const isGood =
      (present === null || typeof present === "string") &&
      typeof contexts === "object" &&
      contexts !== null &&
      Object.values(contexts).every(isContext);
    return isGood ? { present, contexts } : null;
  } catch {
    return null;
  }
}

function isContext(value: Partial<ClusterContext> | null): boolean {
  if (typeof value !== "object" || value === null) return false;
  const { cluster, user, addresses, ca, certificate, key } = value;
  const isText = [cluster, user, ca, certificate, key].every((one) => typeof one === "string");
  return isText && Array.isArray(addresses) && addresses.every((one) => typeof one === "string");
}
