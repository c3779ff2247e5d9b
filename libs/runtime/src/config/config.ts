/** Loads the node's YAML file, which all services share. QUORATE_* variables override its keys. */
import { createHash } from "node:crypto";
import { QuorateError } from "@quorate/core";
import { badInputText, isBadInput } from "../files/bad-input.ts";
import { decodeText } from "../files/decode-text.ts";
import { readBytesSync } from "../files/read-bytes.ts";
import { type ConfigProblem, isError, problemText } from "./config-problem.ts";
import {
  type ConfigSourceText,
  type Environment,
  FILE_VARIABLE,
  readConfig,
} from "./config-reading.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { YAML_TEXT } from "./yaml-text-format.ts";

export const DEFAULT_CONFIG_FILE = "/etc/quorate/quorate.yaml";

/** Returns the path of the configuration file that a service with this environment reads. */
export function configFileOf(env: Environment): string {
  return env[FILE_VARIABLE] ?? DEFAULT_CONFIG_FILE;
}

/**
 * Reads `file` (or QUORATE_CONFIG, or the default path) and the QUORATE_* variables of `env`.
 * @throws QuorateError QUORATE_CONFIG_INVALID with all problems, one per line.
 */
export function loadConfig(options: {
  readonly file: string | null;
  readonly env: Environment;
}): QuorateConfig {
  const file = options.file ?? configFileOf(options.env);
  return parseConfig({ file, text: readConfigFile(file), env: options.env });
}

/** Like `loadConfig`, for text that has already been read. `file` is used only in messages. */
export function parseConfig(source: ConfigSourceText): QuorateConfig {
  const { problems, config } = readConfig(source);
  const errors = problems.filter(isError);
  if (errors.length > 0 || config === null) throw invalidConfig(errors);
  return deepFreeze(config);
}

/** @throws QuorateError QUORATE_CONFIG_INVALID */
export function readConfigFile(file: string): string {
  try {
    return decodeText(readBytesSync(file), YAML_TEXT);
  } catch (cause) {
    if (isBadInput(cause)) {
      const details = { reason: cause.message };
      throw new QuorateError("QUORATE_CONFIG_INVALID", badInputText(file, cause), {
        cause,
        details,
      });
    }
    const { code = "error" } = cause as NodeJS.ErrnoException;
    const details = { reason: `cannot be read (${code})` };
    const message = `${file}: ${details.reason}`;
    throw new QuorateError("QUORATE_CONFIG_INVALID", message, { cause, details });
  }
}

export function invalidConfig(problems: readonly ConfigProblem[]): QuorateError {
  const message = problems.map(problemText).join("\n");
  const isDataMissing = problems.some((problem) => problem.isDataMissing === true);
  const details = { problems: problems.length, ...(isDataMissing ? { missing: "data" } : {}) };
  return new QuorateError("QUORATE_CONFIG_INVALID", message, { details });
}

/**
 * Hash of the bootstrap configuration. Nodes bootstrap together only if their hashes match
 * (decision "Consensus"). It is the hex SHA-256 of the cluster name and the nodes sorted by name.
 */
export function configHash(config: Pick<QuorateConfig, "cluster" | "nodes">): string {
  const nodes = config.nodes
    .map(({ name, address, witness }) => [name, address, ...(witness === true ? ["witness"] : [])])
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
  return createHash("sha256")
    .update(JSON.stringify([config.cluster, nodes]))
    .digest("hex");
}

/** Returns the names of the vote-only nodes. */
export function witnessesOf({ nodes }: Pick<QuorateConfig, "nodes">): readonly string[] {
  return nodes.filter(({ witness }) => witness === true).map(({ name }) => name);
}

export function deepFreeze<T>(value: T): T {
  if (typeof value === "object" && value !== null) {
    Object.freeze(value);
    for (const child of Object.values(value)) deepFreeze(child);
  }
  return value;
}
