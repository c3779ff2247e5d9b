/** Completes pcs-style argument lists, such as `resource create ID AGENT ...`. Pure. */
import { CLUSTER_OPTIONS, META_ATTRIBUTES, type OptionTable } from "@quorate/cib";
import type { AgentClass } from "@quorate/agent-discovery";

export interface Candidate {
  readonly value: string;
  /** A description for shells that show one. May be empty. */
  readonly about: string;
}

export type Wanted =
  | { readonly kind: "texts"; readonly texts: readonly Candidate[] }
  /** Resource ids. If `only` is "group", only groups are offered. */
  | { readonly kind: "resources"; readonly only: "group" | null }
  | { readonly kind: "nodes" }
  /** Notification recipients. */
  | { readonly kind: "recipients" }
  | { readonly kind: "agents"; readonly classes: readonly AgentClass[] }
  /** The parameters of an agent, or of an existing resource's agent. */
  | { readonly kind: "parameters"; readonly of: "agent" | "resource"; readonly name: string }
  | { readonly kind: "files" };

export function texts(...values: readonly string[]): readonly Candidate[] {
  return values.map((value) => ({ value, about: "" }));
}

const RESOURCES: Wanted = { kind: "resources", only: null };
const ACTIONS = texts(
  "start",
  "stop",
  "monitor",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
);
const OP_OPTIONS = texts("interval=", "timeout=", "role=", "on-fail=", "start-delay=", "enabled=");

/**
 * Returns the kinds of argument that may come next. `path` holds the command's words, and `given`
 * holds its arguments so far.
 */
export function wordsWanted(path: readonly string[], given: readonly string[]): readonly Wanted[] {
  const [first, second] = given;
  const last = given.at(-1) ?? "";
  switch (path.join(" ")) {
    case "resource create":
      return serviceWords(given.slice(2), { kind: "parameters", of: "agent", name: second ?? "" });
    case "fence create": {
      const name = `stonith:${(second ?? "").replace(/^stonith:/, "")}`;
      return serviceWords(given.slice(2), { kind: "parameters", of: "agent", name });
    }
    case "resource update":
      return given.includes("meta")
        ? [pairsOf(META_ATTRIBUTES)]
        : [{ kind: "parameters", of: "resource", name: first ?? "" }, wordsOf("meta")];
    case "clone":
    case "resource clone":
    case "resource promotable":
      return [pairsOf(META_ATTRIBUTES)];
    case "property set":
      return [pairsOf(CLUSTER_OPTIONS)];
    case "constraint location":
      if (given.length === 0) return [RESOURCES];
      return given.length === 1 ? [wordsOf("prefers", "avoids", "rule")] : [{ kind: "nodes" }];
    case "constraint order":
      return joined(last, "then", [wordsOf("start", "promote")], [wordsOf("kind=")]);
    case "constraint colocation":
      return joined(last, "with", [], [wordsOf("INFINITY", "-INFINITY")]);
    default:
      return [];
  }

  /**
   * Returns the completions for a constraint of the form `A then B ...` or `A with B ...`. `word`
   * is `then` or `with`.
   */
  function joined(
    before: string,
    word: string,
    verbs: readonly Wanted[],
    behind: readonly Wanted[],
  ): readonly Wanted[] {
    if (given.length === 0 || before === word) return [RESOURCES, ...verbs];
    if (/^(?:start|stop|promote|demote)$/.test(before)) return [RESOURCES];
    return given.includes(word) ? behind : [wordsOf(word)];
  }
}

function wordsOf(...values: readonly string[]): Wanted {
  return { kind: "texts", texts: texts(...values) };
}

/**
 * Returns the completions for the arguments after the agent name: the agent's parameters, then the
 * `op`, `meta` and `clone` clauses.
 */
function serviceWords(given: readonly string[], parameters: Wanted): readonly Wanted[] {
  const parts = wordsOf("op", "meta", "clone", "promotable");
  const part = given.findLast((word) => /^(?:op|meta|clone|promotable)$/.test(word));
  if (part === undefined) return [parameters, parts];
  if (given.at(-1) === "op") return [{ kind: "texts", texts: ACTIONS }];
  if (part === "op") return [{ kind: "texts", texts: OP_OPTIONS }, parts];
  return [pairsOf(META_ATTRIBUTES), parts];
}

/**
 * Offers `NAME=` for each option, plus `NAME=VALUE` for each value if the option has a fixed set of
 * values.
 */
function pairsOf(table: OptionTable): Wanted {
  const pairs = Object.entries(table).flatMap(([name, { kind }]) => {
    const values = kind === "boolean" ? ["true", "false"] : typeof kind === "string" ? [] : kind;
    return [`${name}=`, ...values.map((value) => `${name}=${value}`)];
  });
  return wordsOf(...pairs);
}
