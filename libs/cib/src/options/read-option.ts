/**
 * The single option parser, used by the scheduler, the policy-engine, `cib verify` and the CLI. As
 * in Pacemaker, enum values and booleans are case-insensitive, and an invalid value counts as unset
 * (scheduler rules 1-state A1 to A9, C1).
 */
import { clusterOption } from "../nvpair.ts";
import type { Cib } from "../types.ts";
import {
  isNumber,
  leadingInteger,
  parseBoolean,
  parseIntervalMs,
  parseScore,
  parseTimeMs,
  parseTimeoutMs,
  parseWord,
  readIntervalMs,
} from "../values.ts";
import {
  CLUSTER,
  type ClusterOptionName,
  META,
  type MetaName,
  NEWER_NAMES,
  OPERATION,
  type OperationOptionName,
  type Option,
  type OptionKind,
} from "./option-table.ts";

type Text = string | null | undefined;

type MeaningOf<O extends Option> =
  | Extract<O["defaultValue"], null>
  | (O["kind"] extends "boolean"
      ? boolean
      : O["kind"] extends "text" | "boolean-or-path"
        ? string | (O["kind"] extends "text" ? never : boolean)
        : O["kind"] extends readonly (infer Word)[]
          ? Word
          : number)
  | (O extends { readonly older: readonly (infer Word)[] } ? Word : never);

export type ClusterValue<N extends ClusterOptionName> = MeaningOf<(typeof CLUSTER)[N]>;
export type MetaValue<N extends MetaName> = MeaningOf<(typeof META)[N]>;
export type OperationValue<N extends OperationOptionName> = MeaningOf<(typeof OPERATION)[N]>;

/**
 * Returns the parsed value of a cluster option, looked up by its newer name first and then by its
 * older name.
 */
export function clusterValue<N extends ClusterOptionName>(cib: Cib, name: N): ClusterValue<N> {
  let written = clusterOption(cib, name);
  for (const [older, newer] of NEWER_NAMES)
    if (older === name) written = clusterOption(cib, newer) ?? written;
  return readClusterOption(name, written);
}

/** Parses the text of a cluster option. Times are in milliseconds. */
export function readClusterOption<N extends ClusterOptionName>(
  name: N,
  text: Text,
): ClusterValue<N> {
  return read(CLUSTER[name], text) as ClusterValue<N>;
}

export function readMeta<N extends MetaName>(name: N, text: Text): MetaValue<N> {
  return read(META[name], text) as MetaValue<N>;
}

export function readOperationOption<N extends OperationOptionName>(
  name: N,
  text: Text,
): OperationValue<N> {
  return read(OPERATION[name], text) as OperationValue<N>;
}

function read({ kind, defaultValue, older = [] }: Option, text: Text): Option["defaultValue"] {
  if (text === null || text === undefined) return defaultValue;
  return parseOption(kind, text) ?? parseWord(text, older) ?? defaultValue;
}

/** Pacemaker stores counts and delays as signed 32-bit integers. */
const INT_MAX = 2 ** 31 - 1;

/** Parses an option value. Returns null if the text is not a valid value of the given `kind`. */
export function parseOption(kind: OptionKind, text: string): Option["defaultValue"] {
  if (typeof kind !== "string") return parseWord(text, kind);
  switch (kind) {
    case "text":
      return text;
    case "boolean":
      return parseBoolean(text);
    case "boolean-or-path":
      return text.startsWith("/") ? text : parseBoolean(text);
    case "time":
      return readIntervalMs(text) === null ? null : parseIntervalMs(text);
    case "timeout":
      return parseTimeMs(text) === null ? null : parseTimeoutMs(text);
    case "wait":
      return Math.min(parseTimeMs(text) ?? 0, INT_MAX);
    case "delay":
      return /^\s*-\s*\d/.test(text) ? -1 : readIntervalMs(text);
    case "score":
      return parseScore(text);
    case "threshold":
      return parseScore(text) < 0 ? 1 : parseScore(text);
    case "integer":
      return Math.max(0, Math.min(INT_MAX, Number.parseInt(text, 10) || 0));
    case "number":
      return isNumber(text) ? parseScore(text) : null;
    case "positive":
      return isNumber(text) && parseScore(text) > 0 ? parseScore(text) : null;
    case "percentage":
      return /^\s*\+?\d+%/.test(text) ? leadingInteger(text) : null;
  }
}

/** Describes the expected value, or returns null if the value is valid. */
export function expectedOption(kind: OptionKind, value: string): string | null {
  if (typeof kind !== "string") {
    return parseWord(value, kind) === null ? `one of ${kind.join(", ")}` : null;
  }
  const isGood = kind === "score" || kind === "threshold" ? isScore(value) : isKind(kind, value);
  return isGood ? null : EXPECTED[kind];
}

function isKind(kind: OptionKind, value: string): boolean {
  if (kind === "integer") return leadingInteger(value) !== null;
  if (kind === "wait") return parseTimeMs(value) !== null;
  return parseOption(kind, value) !== null;
}

function isScore(value: string): boolean {
  return isNumber(value) || /^(?:red|yellow|green|default)$/i.test(value);
}

const NUMBER = "an integer, INFINITY or -INFINITY";
const TIME = "a time such as 10s";

const EXPECTED: Readonly<Record<Extract<OptionKind, string>, string>> = {
  text: "text",
  boolean: "true or false",
  "boolean-or-path": "true, false or an absolute path",
  time: TIME,
  timeout: TIME,
  wait: TIME,
  delay: `${TIME}, or a negative number`,
  score: NUMBER,
  threshold: NUMBER,
  integer: "an integer",
  number: NUMBER,
  positive: "an integer of at least 1, or INFINITY",
  percentage: "a percentage such as 80%",
};
