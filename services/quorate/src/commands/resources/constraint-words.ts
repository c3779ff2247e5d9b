/** Reads the words of `quorate constraint location`, `order` and `colocation` as intents. Pure. */
import { parseBoolean, serializeXml } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { readRuleArguments, readScore } from "@quorate/dialects";
import { type AddConstraintIntent, constraintIntent } from "@quorate/operations";
import { pairOf, readPairs } from "./resource-words.ts";

/** `usage` is the usage line, for errors. */
type Reader = (words: readonly string[], usage: string) => readonly AddConstraintIntent[];

const SCORE = /^[+-]?(?:\d+|INFINITY)$/i;
const ROLE = /^(?:master|slave|promoted|unpromoted|started|stopped)$/i;
const ACTION = /^(?:start|stop|promote|demote)$/i;
const IN_CRMSH = "resource sets need crmsh syntax: quorate configure";

/** Reads `RESOURCE prefers|avoids NODE[=SCORE] ...` or `RESOURCE rule [OPTIONS] EXPRESSION`. */
export const readLocation: Reader = ([rsc = "", verb = "", ...rest], usage) => {
  if (!["prefers", "avoids", "rule"].includes(verb) || rest.length === 0) fail(usage);
  if (verb === "rule") return [ruleIntent(rsc, rest, usage)];
  readPairs(rest.filter(isPair), usage);
  return rest.map((word) => {
    const [node, score] = pairOf(word) ?? [word, "INFINITY"];
    const signed = `${verb === "avoids" ? "-" : ""}${score}`.replace(/^--/, "");
    return constraintIntent("location", { rsc, node, score: signed });
  });
};

function ruleIntent(rsc: string, words: readonly string[], usage: string): AddConstraintIntent {
  const count = words.findIndex((word) => !/^(?:id|constraint-id|role|score)=/.test(word));
  const given = readPairs(words.slice(0, count), usage);
  const role = given.has("role") ? [`role=${given.get("role")}`] : [];
  const score = `${given.get("score") ?? "INFINITY"}:`;
  const rules = readRuleArguments(["rule", ...role, score, ...words.slice(count)]);
  if (!rules.ok) throw new CommandFailure(EXIT.badData, rules.error.message, "QUORATE_CIB_INVALID");
  const intent = constraintIntent("location", { id: given.get("constraint-id"), rsc });
  return { ...intent, rules: rules.value.map((rule) => serializeXml(rule)) };
}

/** Reads `[ACTION] FIRST then [ACTION] SECOND [NAME=VALUE ...]`. */
export const readOrder: Reader = (words, usage) => {
  if (words[0] === "set")
    throw new CommandFailure(EXIT.usage, `${IN_CRMSH} order ID Mandatory: A B C`);
  const at = words.indexOf("then");
  const rest = words.slice(at + 1).filter((word) => word !== "options");
  const [first, firstAction] = sideOf(words.slice(0, Math.max(0, at)), ACTION, usage);
  const plain = rest.filter((word) => !isPair(word));
  const [second, thenAction] = sideOf(plain, ACTION, usage);
  const { kind, symmetrical, ...others } = Object.fromEntries(
    readPairs(rest.filter(isPair), usage),
  );
  const score = /^mandatory$/i.test(kind ?? "") ? null : readScore(kind ?? "");
  // oxlint-disable-next-line unicorn/no-thenable -- the name of the attribute in the CIB
  const sides = { first, "first-action": firstAction, then: second, "then-action": thenAction };
  const strength = score === null ? { kind } : { score };
  const both = symmetrical && String(parseBoolean(symmetrical) ?? symmetrical);
  return [constraintIntent("order", { ...strength, ...sides, ...others, symmetrical: both })];
};

/** Reads `[add] [ROLE] RESOURCE [with] [ROLE] RESOURCE [SCORE] [NAME=VALUE ...]`. */
export const readColocation: Reader = (given, usage) => {
  const words = given[0] === "add" ? given.slice(1) : given;
  const plain = words.filter((word) => !isPair(word));
  const score = plain.length > 2 && SCORE.test(plain.at(-1) ?? "") ? { score: plain.pop() } : {};
  const joined = plain.indexOf("with");
  const middle = joined < 0 ? (ROLE.test(plain[0] ?? "") ? 2 : 1) : joined;
  const [rsc, role] = sideOf(plain.slice(0, middle), ROLE, usage);
  const [other, otherRole] = sideOf(plain.slice(joined < 0 ? middle : joined + 1), ROLE, usage);
  const sides = { rsc, "rsc-role": role, "with-rsc": other, "with-rsc-role": otherRole };
  const options = Object.fromEntries(readPairs(words.filter(isPair), usage));
  return [constraintIntent("colocation", { ...sides, ...options, ...score })];
};

/** Reads `[ACTION] RESOURCE` or `[ROLE] RESOURCE`. */
function sideOf(
  [first, second, ...more]: readonly string[],
  qualifier: RegExp,
  usage: string,
): readonly [id: string, qualifier?: string] {
  if (first === undefined || more.length > 0) fail(usage);
  if (second === undefined) return [first];
  return qualifier.test(first) ? [second, first] : fail(usage);
}

function isPair(word: string): boolean {
  return pairOf(word) !== null;
}

function fail(usage: string): never {
  throw new CommandFailure(EXIT.usage, `usage: quorate ${usage}`);
}
