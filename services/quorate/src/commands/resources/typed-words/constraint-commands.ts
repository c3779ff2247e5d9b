/** Translates the words of `quorate constraint ...` to crmsh statements. Pure. */
import { type TypedMeaning, pairOf, pairsOf, statements, USAGE } from "./subcommand.ts";

const INFINITY = "INFINITY";
const SCORE = /^[+-]?(?:\d+|INFINITY)$/i;
const ROLE = /^(?:master|slave|promoted|unpromoted|started|stopped)$/i;
const ACTION = /^(?:start|stop|promote|demote)$/i;
const IN_CRMSH = "resource sets need crmsh syntax: quorate configure";

/**
 * Translates `RESOURCE prefers|avoids NODE[=SCORE] ...` or `RESOURCE rule [NAME=VALUE ...]
 * EXPRESSION`.
 */
export function location([resource, verb, ...rest]: readonly string[]): TypedMeaning {
  const known = ["prefers", "avoids", "rule"].includes(verb ?? "");
  if (resource === undefined || !known || rest.length === 0) {
    return USAGE;
  }
  if (verb === "rule") return rule(resource, rest);
  const sign = verb === "avoids" ? "-" : "";
  const lines = rest.map((word) => {
    const [node, score] = pairOf(word) ?? [word, INFINITY];
    const signed = `${sign}${score}`.replace(/^--/, "");
    const id = `location-${resource}-${node}-${signed}`;
    return ["location", id, resource, `${signed}:`, node];
  });
  return statements(...lines);
}

function rule(resource: string, words: readonly string[]): TypedMeaning {
  const count = words.findIndex((word) => !/^(?:id|constraint-id|role|score)=/.test(word));
  const given = new Map(pairsOf(words.slice(0, count)) ?? []);
  const id = given.get("constraint-id") ?? `location-${resource}`;
  const role = given.get("role");
  const expression = words.slice(count);
  const ofRole = role === undefined ? [] : [`$role=${role}`];
  const score = `${given.get("score") ?? INFINITY}:`;
  return statements(["location", id, resource, "rule", ...ofRole, score, ...expression]);
}

/**
 * Translates `[ACTION] FIRST then [ACTION] SECOND [NAME=VALUE ...]`. Both actions default to
 * `start`, as in pcs.
 */
export function order(words: readonly string[]): TypedMeaning {
  if (words[0] === "set")
    return { kind: "refused", instead: `${IN_CRMSH} order ID Mandatory: A B C` };
  const then = words.indexOf("then");
  const first = sideOf(words.slice(0, Math.max(0, then)), ACTION);
  const rest = words.slice(then + 1).filter((word) => word !== "options");
  const options = rest.filter((word) => pairOf(word) !== null);
  const second = sideOf(
    rest.filter((word) => pairOf(word) === null),
    ACTION,
  );
  if (first === null || second === null) {
    return USAGE;
  }
  const given = new Map(pairsOf(options) ?? []);
  const kind = given.get("kind") ?? "Mandatory";
  const id = given.get("id") ?? `order-${first.id}-${second.id}-${kind.toLowerCase()}`;
  const others = options.filter((word) => !/^(?:kind|id)=/.test(word));
  // In the CIB, a missing `then-action` would repeat the first action.
  const hasFirstAction = first.text !== first.id;
  const hasThenAction = second.text !== second.id;
  const secondText = hasFirstAction && !hasThenAction ? `${second.id}:start` : second.text;
  return statements(["order", id, `${kind}:`, first.text, secondText, ...others]);
}

/**
 * Translates `add [ROLE] RESOURCE with [ROLE] RESOURCE [SCORE] [NAME=VALUE ...]`. Older pcs
 * versions had no `with`.
 */
export function colocation(words: readonly string[]): TypedMeaning {
  const [verb = "", ...behind] = words;
  if (verb === "set") return { kind: "refused", instead: `${IN_CRMSH} colocation ID inf: A B C` };
  const options = behind.filter((word) => pairOf(word) !== null);
  const plain = behind.filter((word) => pairOf(word) === null);
  const given = new Map(pairsOf(options) ?? []);
  const last = plain.at(-1) ?? "";
  const hasScore = plain.length > 2 && SCORE.test(last);
  const names = hasScore ? plain.slice(0, -1) : plain;
  const joined = names.indexOf("with");
  const middle = joined < 0 ? (ROLE.test(names[0] ?? "") ? 2 : 1) : joined;
  const who = sideOf(names.slice(0, middle), ROLE);
  const other = sideOf(names.slice(joined < 0 ? middle : joined + 1), ROLE);
  if (verb !== "add" || who === null || other === null) {
    return USAGE;
  }
  const score = hasScore ? last : (given.get("score") ?? INFINITY);
  const id = given.get("id") ?? `colocation-${who.id}-${other.id}-${score}`;
  const rest = options.flatMap((word) => (/^(?:id|score)=/.test(word) ? [] : [word]));
  const ofRole = (name: string, role: string | undefined): string =>
    role === undefined ? name : `${name}:${capitalizedRole(role)}`;
  const sides = [
    ofRole(who.text, given.get("rsc-role")),
    ofRole(other.text, given.get("with-rsc-role")),
  ];
  const others = rest.filter((word) => !/^(?:with-)?rsc-role=/.test(word));
  return statements(["colocation", id, `${score}:`, ...sides, ...others]);
}

interface Side {
  readonly id: string;
  /** The resource id with its `:action` or `:role` suffix, if any. */
  readonly text: string;
}

/** Parses `[ACTION] RESOURCE` or `[ROLE] RESOURCE`. */
function sideOf(words: readonly string[], word: RegExp): Side | null {
  const [first, second, ...more] = words;
  if (first === undefined || more.length > 0) return null;
  if (second === undefined) return { id: first, text: first };
  if (!word.test(first)) return null;
  return { id: second, text: `${second}:${word === ROLE ? capitalizedRole(first) : first}` };
}

/** Capitalizes a role as crmsh does. */
function capitalizedRole(role: string): string {
  return role.charAt(0).toUpperCase() + role.slice(1).toLowerCase();
}
