/** One YAML file per node for all services, with QUORATE_* variables over it. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { QuorateError } from "@quorate/core";
import { type DecodedText, decodeText } from "../decode-text.ts";
import { type ConfigProblem, isError, problemText } from "./config-problem.ts";
import {
  type ConfigSourceText,
  type Environment,
  FILE_VARIABLE,
  readConfig,
} from "./config-reading.ts";
import type { QuorateConfig } from "./config-schema.ts";

export const DEFAULT_CONFIG_FILE = "/etc/quorate/quorate.yaml";

/** The file that services with this environment read. */
export function configFileOf(env: Environment): string {
  return env[FILE_VARIABLE] ?? DEFAULT_CONFIG_FILE;
}

/**
 * Reads `file` (or QUORATE_CONFIG, or the default place) and the QUORATE_* variables of `env`.
 * @throws QuorateError QUORATE_CONFIG_INVALID with every problem, one per line: `quorate.yaml:12:
 *  membership.deadTimeMs: expected integer 300..600000, got "x"`.
 */
export function loadConfig(options: {
  readonly file: string | null;
  readonly env: Environment;
}): QuorateConfig {
  const file = options.file ?? configFileOf(options.env);
  return parseConfig({ file, text: readConfigFile(file).text, env: options.env });
}

/** `loadConfig` for a text that was read already; `file` is only its name. */
export function parseConfig(source: ConfigSourceText): QuorateConfig {
  const { problems, config } = readConfig(source);
  const errors = problems.filter(isError);
  if (errors.length > 0 || config === null) throw invalidConfig(errors);
  return deepFreeze(config);
}

/** @throws QuorateError QUORATE_CONFIG_INVALID */
export function readConfigFile(file: string): DecodedText {
  try {
    return decodeText(readFileSync(file));
  } catch (cause) {
    const { code = "error" } = cause as NodeJS.ErrnoException;
    const message = `${file}: cannot be read (${code})`;
    throw new QuorateError("QUORATE_CONFIG_INVALID", message, { cause });
  }
}

export function invalidConfig(problems: readonly ConfigProblem[]): QuorateError {
  const message = problems.map(problemText).join("\n");
  const isDataMissing = problems.some((problem) => problem.isDataMissing === true);
  const details = { problems: problems.length, ...(isDataMissing ? { missing: "data" } : {}) };
  return new QuorateError("QUORATE_CONFIG_INVALID", message, { details });
}

/**
 * Identity of the cluster's founding configuration: nodes bootstrap together only when all have the
 * same (decision D1). SHA-256, hexadecimal, over the cluster's name and its nodes sorted by name;
 * nothing else of the file takes part.
 */
export function configHash(config: Pick<QuorateConfig, "cluster" | "nodes">): string {
  const nodes = config.nodes
    .map(({ name, address, witness }) => [name, address, ...(witness === true ? ["witness"] : [])])
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
  return createHash("sha256")
    .update(JSON.stringify([config.cluster, nodes]))
    .digest("hex");
}

/** Nodes that vote and run nothing. */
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
