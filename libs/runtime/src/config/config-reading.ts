/** Reads a configuration and collects all its problems in one pass. */
import type { z } from "zod";
import { normalize, envValue, keyAdvice } from "./lenient-parsing.ts";
import { type NetworkCopy, type NetworkUse, useNetwork } from "./config-network.ts";
import { type ConfigPath, dottedPath, pathsOverlap } from "./config-path.ts";
import type { ConfigNote, ConfigProblem } from "./config-problem.ts";
import { type QuorateConfig, configSchema, crossFieldProblems } from "./config-schema.ts";
import {
  type ConfigText,
  type EnvKey,
  type SyntaxProblem,
  envKeys,
  parseConfigText,
  withValue,
} from "./config-source.ts";
import { withPlainSpaces } from "./yaml-whitespace.ts";

/** The environment variable that names the configuration file. */
export const FILE_VARIABLE = "QUORATE_CONFIG";

/**
 * Environment variables that are meant for commands and scripts and do not override configuration
 * keys. A service may inherit these variables from a shell or a container.
 */
const COMMAND_VARIABLES: ReadonlySet<string> = new Set([
  "QUORATE_ATTRIBUTES",
  "QUORATE_CLI",
  "QUORATE_LEAVE_SECONDS",
  "QUORATE_NODE_ADDRESSES",
  "QUORATE_SOCKET",
]);

/**
 * True if the environment variable is treated as an override, and so must name a configuration key.
 */
export function isOverride(name: string): boolean {
  return name.startsWith("QUORATE_") && name !== FILE_VARIABLE && !COMMAND_VARIABLES.has(name);
}

export type Environment = Readonly<Record<string, string | undefined>>;

export interface ConfigSourceText {
  /** The file name used in messages. */
  readonly file: string;
  readonly text: string;
  readonly env: Environment;
  /** A saved copy of network.json, used if that file is unusable. */
  readonly networkCopy?: NetworkCopy | null;
}

export interface ConfigReading {
  /**
   * All errors and warnings, in the order of the schema's keys. If there are no errors, `config`
   * reflects the file exactly.
   */
  readonly problems: readonly ConfigProblem[];
  /**
   * The configuration, with invalid values replaced by defaults. Null if the file is not a YAML
   * mapping.
   */
  readonly config: QuorateConfig | null;
  /** False if the text is invalid YAML. `config` then holds the part that could be parsed. */
  readonly isYaml: boolean;
  /** The keys taken from network.json, and the state of that file. */
  readonly network: NetworkUse;
  /** False if the value at `path` was invalid and was replaced in `config`. */
  holds(path: ConfigPath): boolean;
  /**
   * Converts a message about a key into a `ConfigProblem`, by adding the file or variable and the
   * line that set the key.
   */
  locate(note: ConfigNote, severity: ConfigProblem["severity"]): ConfigProblem;
}

export function readConfig(given: ConfigSourceText): ConfigReading {
  const { file, text, env, networkCopy = null } = given;
  const source = parseSource(text);
  const variables = overridesOf(env);
  const named = new Map(variables.known.map(({ name, key }) => [key.path.join("."), name]));
  let written = normalize(configSchema, source.guess);
  for (const { key, text: value } of variables.known) {
    written = withValue(written, key.path, envValue(key.kind, value));
  }
  const network = useNetwork(written, networkCopy);
  const locate: ConfigReading["locate"] = ({ path, message }, severity) => {
    const variable = named.get(path.join("."));
    const place = { severity, field: dottedPath(path), message };
    if (variable !== undefined) return { ...place, source: variable, line: null };
    const isFilled = network.filled.some(
      (key) => pathsOverlap(key, path) && key.length <= path.length,
    );
    if (isFilled) return { ...place, source: network.file, line: null };
    return { ...place, source: file, line: source.lineOf(path) };
  };
  const checked = checkValue(network.value);
  const isYaml = source.value === source.guess;
  const ofText = textProblems(source.problems, isYaml).map(({ line, message }) => {
    return { severity: "error", source: file, line, field: "", message } as const;
  });
  // After a syntax error, keys that are in the file may appear to be missing, so skip the key
  // errors.
  const ofKeys = isYaml ? checked.notes.map((note) => locate(note, "error")) : [];
  const problems = [
    ...ofText,
    ...variables.problems,
    ...(isYaml && network.problem !== null ? [network.problem] : []),
    ...ofKeys.flatMap((problem) => withNetworkAdvice(problem, network)),
    ...spaceWarnings(file, source),
  ];
  return { problems, config: checked.config, isYaml, network, holds: checked.holds, locate };
}

/**
 * If the problem is a missing `nodes` or `nats` key, adds advice on how to join a cluster. A node
 * that has never joined a cluster has neither those keys nor network.json.
 */
function withNetworkAdvice(
  problem: ConfigProblem,
  { file, state, value }: NetworkUse,
): ConfigProblem[] {
  const { field, message } = problem;
  const isElsewhere = ["nodes", "nats", "nats.servers"].includes(field);
  if (!isElsewhere || valueAt(value, field.split(".")) !== undefined) return [problem];
  if (state === "lost") return []; // the error about network.json is enough
  const advice = "run `quorate init` or `quorate join`, or add the key to this file";
  return [{ ...problem, message: `${message}, and there is no ${file}; ${advice}` }];
}

function valueAt(root: unknown, [key, ...rest]: ConfigPath): unknown {
  if (key === undefined) return root;
  return valueAt((root as Readonly<Record<string, unknown>> | null | undefined)?.[key], rest);
}

interface SourceText extends ConfigText {
  /** First line whose tabs or no-break spaces were read as ordinary spaces. */
  readonly spacesLine: number | null;
}

function parseSource(text: string): SourceText {
  const parsed = parseConfigText(text);
  if (parsed.value === parsed.guess) return { ...parsed, spacesLine: null };
  const plain = withPlainSpaces(text);
  if (plain === null) return { ...parsed, spacesLine: null };
  return { ...parseConfigText(plain.text), spacesLine: plain.line };
}

function spaceWarnings(source: string, { spacesLine: line }: SourceText): ConfigProblem[] {
  if (line === null) return [];
  const message = "has a tab or no-break space, which was read as ordinary spaces; replace it";
  return [{ severity: "warning", source, line, field: "", message }];
}

/** Syntax errors after the first few are usually follow-on errors. */
const SYNTAX_ERRORS_MAX = 3;

function textProblems(found: readonly SyntaxProblem[], isYaml: boolean): readonly SyntaxProblem[] {
  if (isYaml) return found;
  const lines = found.map(({ line }) => line);
  return found.filter(({ line }, at) => lines.indexOf(line) === at).slice(0, SYNTAX_ERRORS_MAX);
}

interface Override {
  readonly name: string;
  readonly key: EnvKey;
  readonly text: string;
}

function overridesOf(env: Environment): {
  readonly known: readonly Override[];
  readonly problems: readonly ConfigProblem[];
} {
  const keys = envKeys(configSchema);
  const known: Override[] = [];
  const problems: ConfigProblem[] = [];
  for (const name of Object.keys(env).toSorted()) {
    const text = env[name];
    if (!isOverride(name) || text === undefined) continue;
    const key = keys.get(name);
    const message = "no configuration key has this name";
    if (key !== undefined) known.push({ name, key, text });
    else problems.push({ severity: "error", source: name, line: null, field: "", message });
  }
  return { known, problems };
}

interface Checked extends Pick<ConfigReading, "config" | "holds"> {
  readonly notes: readonly ConfigNote[];
}

/**
 * The maximum number of validation passes. Several passes are needed, because removing an invalid
 * value can leave its section incomplete, and the next pass then removes that section.
 */
const ROUNDS_MAX = 8;

/** Removes invalid values until the schema passes, so that cross-field checks still run. */
function checkValue(value: unknown): Checked {
  const notes: ConfigNote[] = [];
  const removed: ConfigPath[] = [];
  const holds = (path: ConfigPath): boolean => !removed.some((other) => pathsOverlap(path, other));
  let rest = value;
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    // Compiling the schema would take longer than this one check
    const parsed = configSchema.safeParse(rest, { jitless: true });
    if (parsed.success) {
      const crossed = crossFieldProblems(parsed.data).filter(({ path, reads }) =>
        [path, ...reads].every(holds),
      );
      return { notes: [...notes, ...crossed], config: parsed.data, holds };
    }
    for (const issue of parsed.error.issues) {
      const found = notesOf(issue);
      if (round === 0) notes.push(...found);
      for (const { path } of found) {
        const place = pathToRemove(path, removed);
        if (place.length === 0) return { notes, config: null, holds: () => false };
        removed.push(place);
        rest = replaced(rest, place, PLACEHOLDERS[dottedPath(place)]);
      }
    }
  }
  return { notes, config: null, holds: () => false };
}

/** Placeholders for invalid required keys, so that the other keys can be checked. */
const PLACEHOLDERS: Readonly<Record<string, unknown>> = {
  cluster: "unknown",
  node: "unknown",
  nodes: [{ name: "unknown", address: "0.0.0.0" }],
  nats: { servers: ["nats://0.0.0.0:4222"] },
  "nats.servers": ["nats://0.0.0.0:4222"],
};

/**
 * Returns the path to remove because of an invalid value at `path`. That is the whole list if the
 * value is inside a list, or the enclosing section if removing the key did not help.
 */
function pathToRemove(path: ConfigPath, removed: readonly ConfigPath[]): ConfigPath {
  const index = path.findIndex((part) => typeof part === "number");
  let place = index < 0 ? path : path.slice(0, index);
  const isRemoved = (): boolean => removed.some((other) => dottedPath(other) === dottedPath(place));
  while (place.length > 1 && isRemoved()) place = place.slice(0, -1);
  return place;
}

/** Returns a copy with `value` at `path`. An undefined value deletes the key. */
function replaced(root: unknown, [key, ...rest]: ConfigPath, value: unknown): unknown {
  if (key === undefined) return value;
  const copy: Record<string, unknown> = typeof root === "object" ? { ...root } : {};
  const child = replaced(copy[key], rest, value);
  if (child === undefined) delete copy[key];
  else copy[key] = child;
  return copy;
}

function notesOf(issue: z.core.$ZodIssue): ConfigNote[] {
  const path = issue.path.map((key) => (typeof key === "symbol" ? String(key) : key));
  if (issue.code === "unrecognized_keys") {
    return issue.keys.map((key) => {
      const at = [...path, key];
      return { path: at, message: `unknown key${keyAdvice(configSchema, at)}` };
    });
  }
  return [{ path, message: messageOf(issue) }];
}

function messageOf(issue: z.core.$ZodIssue): string {
  if (issue.code === "invalid_key") return issue.issues.map(({ message }) => message).join("; ");
  const isMissing = issue.code === "invalid_type" && /received undefined/.test(issue.message);
  if (isMissing) return `is missing; expected ${issue.expected}`;
  return issue.message.replace(/^Invalid input: /, "");
}
