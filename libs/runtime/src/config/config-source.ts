/** Where a configuration value came from: a line of the YAML file, or an environment variable. */
import type { EnvKind } from "@quorate/setup";
import {
  type Alias,
  type Document,
  LineCounter,
  type Pair,
  type YAMLMap,
  isMap,
  isScalar,
  isSeq,
  parseDocument,
  visit,
} from "yaml";
import { z } from "zod";
import type { ConfigPath } from "./config-path.ts";

export interface SyntaxProblem {
  readonly line: number;
  readonly message: string;
}

export interface ConfigText {
  /** The parsed document; empty if the text is invalid YAML. */
  readonly value: unknown;
  /** The parser's best-effort result, even if the text is invalid. */
  readonly guess: unknown;
  readonly problems: readonly SyntaxProblem[];
  /**
   * Returns the line number of the key at `path` or, if the file lacks that key, of its nearest
   * parent. Null if there is no such line.
   */
  lineOf(path: ConfigPath): number | null;
}

/**
 * The YAML schema to parse with. With `failsafe` every value is a string, so that 007 keeps its
 * leading zeros.
 */
export type YamlSchema = "core" | "failsafe";

/** Parser errors after which the rest of the document is still reliable. */
const HARMLESS: ReadonlySet<string> = new Set(["DUPLICATE_KEY", "MULTIPLE_DOCS"]);

/** Reads YAML 1.2. An empty file is an empty mapping. */
export function parseConfigText(source: string, schema: YamlSchema = "core"): ConfigText {
  const text = withLineFeeds(source);
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    schema,
    logLevel: "error",
  });
  const exhausted = document.errors.find(({ code }) => code === "RESOURCE_EXHAUSTION");
  const found = exhausted ? [exhausted] : [...document.errors, ...document.warnings];
  const problems = found.map(({ pos, message }) => ({
    line: lines.linePos(pos[0]).line,
    message: exhausted ? "is nested too deeply; check the brackets and the indentation" : message,
  }));
  if (document.errors.length > 0) problems.unshift(...whitespaceProblems(text));
  const { guess, aliasProblem } = expand(document, lines);
  const isParsed = document.errors.every(({ code }) => HARMLESS.has(code));
  if (isParsed && aliasProblem !== null) problems.push(aliasProblem);
  return {
    value: isParsed && aliasProblem === null ? guess : {},
    guess,
    problems,
    lineOf: (path) => lineOf(document, lines, path),
  };
}

/** Converts a text whose lines end with carriage returns alone, which the parser does not split. */
export function withLineFeeds(text: string): string {
  return text.includes("\n") ? text : text.replaceAll("\r", "\n");
}

/** Limits how often aliases are expanded, because a few nested ones can fill all memory. */
const ALIASES_MAX = 100;

/** Converts the document to plain values. If its aliases cannot be expanded, it counts as empty. */
function expand(
  document: Document,
  lines: LineCounter,
): { guess: unknown; aliasProblem: SyntaxProblem | null } {
  try {
    const guess = (document.toJS({ maxAliasCount: ALIASES_MAX }) as unknown) ?? {};
    return { guess, aliasProblem: null };
  } catch (error) {
    if (error instanceof ReferenceError)
      return { guess: {}, aliasProblem: aliasProblemOf(document, lines) };
    if (document.errors.length === 0) throw error;
    return { guess: {}, aliasProblem: null }; // the parser has already reported the error
  }
}

/** Names the first alias without an anchor, or else the first alias. */
function aliasProblemOf(document: Document, lines: LineCounter): SyntaxProblem {
  const anchors = new Set<string | undefined>();
  let first: Alias | undefined;
  let unknown: Alias | undefined;
  visit(document, {
    Value: (_, { anchor }) => void anchors.add(anchor),
    Alias: (_, alias) => {
      first ??= alias;
      if (!anchors.has(alias.source)) unknown ??= alias;
    },
  });
  const { line } = lines.linePos((unknown ?? first)?.range?.[0] ?? 0);
  const message =
    unknown === undefined
      ? `aliases (*NAME) are expanded more than ${ALIASES_MAX} times; write the values out`
      : "an alias (*NAME) has no anchor (&NAME) before it; quote a value that begins with *";
  return { line, message };
}

/** Reports tabs and no-break spaces, for which the parser's own errors are misleading. */
function whitespaceProblems(text: string): SyntaxProblem[] {
  return text.split("\n").flatMap((line, index) => {
    const at = index + 1;
    if (/^ *\t/.test(line))
      return [{ line: at, message: "begins with a tab; YAML is indented with spaces only" }];
    if (!line.includes("\u00a0")) return [];
    return [
      { line: at, message: "has a no-break space (U+00A0); YAML takes ordinary spaces only" },
    ];
  });
}

function lineOf(document: Document, lines: LineCounter, path: ConfigPath): number | null {
  let node: unknown = document.contents;
  let offset: number | null = null;
  for (const key of path) {
    if (isMap(node)) {
      const named = (isKey: (name: string) => boolean): Pair | undefined =>
        (node as YAMLMap).items.find((item) => isScalar(item.key) && isKey(String(item.key.value)));
      const small = String(key).toLowerCase();
      const pair = named((name) => name === key) ?? named((name) => name.toLowerCase() === small);
      if (pair === undefined || !isScalar(pair.key)) break;
      offset = pair.key.range?.[0] ?? offset;
      node = pair.value;
    } else if (isSeq(node) && typeof key === "number") {
      const item = node.items[key] as { range?: readonly number[] } | undefined;
      if (item === undefined) break;
      offset = item.range?.[0] ?? offset;
      node = item;
    } else break;
  }
  return offset === null ? null : lines.linePos(offset).line;
}

export interface EnvKey {
  readonly path: readonly string[];
  readonly kind: EnvKind;
}

/**
 * Returns the environment variable names of all keys that hold a single value or a list of strings.
 * For example, `membership.deadTimeMs` is QUORATE_MEMBERSHIP_DEAD_TIME_MS.
 */
export function envKeys(schema: z.ZodType): ReadonlyMap<string, EnvKey> {
  const keys = new Map<string, EnvKey>();
  collect(schema, [], keys);
  return keys;
}

function collect(
  schema: z.core.$ZodType,
  path: readonly string[],
  keys: Map<string, EnvKey>,
): void {
  const env = z.globalRegistry.get(schema)?.["env"] as EnvKind | undefined;
  if (env !== undefined) {
    keys.set(envName(path), { path, kind: env });
  } else if (schema instanceof z.ZodObject) {
    for (const [key, child] of Object.entries(schema.shape as Record<string, z.core.$ZodType>))
      collect(child, [...path, key], keys);
  } else if (
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodOptional
  ) {
    collect(schema.def.innerType, path, keys);
  }
}

function envName(path: readonly string[]): string {
  return `QUORATE_${path.map((part) => part.replaceAll(/([A-Z])/g, "_$1").toUpperCase()).join("_")}`;
}

/**
 * Returns a copy of `root` with `value` at `path`, creating mappings as needed. If a value along
 * the path is not a mapping, it is left unchanged, so that schema validation reports it.
 */
export function withValue(root: unknown, path: readonly string[], value: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  if (root !== undefined && root !== null && (typeof root !== "object" || Array.isArray(root)))
    return root;
  const copy: Record<string, unknown> = { ...(root as Record<string, unknown> | null | undefined) };
  copy[key] = withValue(copy[key], rest, value);
  return copy;
}
