/** Reads the addresses and credentials of the clusters that the user has logged in to. */
import { isAbsolute, join } from "node:path";
import { QuorateError } from "@quorate/core";
import { readBytes } from "@quorate/runtime/input";

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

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

/**
 * @throws QuorateError QUORATE_CONFIG_INVALID if the file is damaged, or with `details.errno` if it
 *   cannot be read
 */
export async function readContexts(env: EnvironmentVariables): Promise<ContextList> {
  const file = contextFile(env);
  if (file === null) return NONE;
  let text: string;
  try {
    text = (await readBytes(file)).toString();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return NONE;
    throw new QuorateError("QUORATE_CONFIG_INVALID", `${file} cannot be read (${code})`, {
      details: { errno: String(code) },
    });
  }
  const list = parse(text);
  if (list !== null) return list;
  throw new QuorateError(
    "QUORATE_CONFIG_INVALID",
    `${file} is damaged: remove it, and log in again`,
  );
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
