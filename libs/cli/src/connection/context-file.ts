/**
 * Stores the addresses and credentials of the remote clusters that the user has logged in to, in a
 * file that only the user can read.
 */
import { dirname, isAbsolute, join } from "node:path";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";

export interface ClusterContext {
  readonly cluster: string;
  readonly user: string;
  /**
   * The `host:port` addresses at which the nodes accept remote clients. The address used for the
   * login comes first.
   */
  readonly addresses: readonly string[];
  /** The cluster's CA certificate. `ca`, `certificate` and `key` are all in PEM format. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

export interface ContextList {
  /**
   * The name of the current context (saved login), which is used when no address is given. Null
   * means the local node.
   */
  readonly present: string | null;
  readonly contexts: Readonly<Record<string, ClusterContext>>;
}

const NONE: ContextList = { present: null, contexts: {} };

/** Returns the path of contexts.json, or null if the user has no home directory. */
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
    throw new CommandFailure(EXIT.cannotCreate, "cannot save the login: HOME is not set");
  const { mkdir } = await import("node:fs/promises");
  const { writeDurable } = await import("@quorate/runtime");
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeDurable(file, `${JSON.stringify(list, null, 2)}\n`, 0o600);
  } catch (error) {
    const { code = "unknown error" } = error as NodeJS.ErrnoException;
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
