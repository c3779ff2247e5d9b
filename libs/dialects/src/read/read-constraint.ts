/** Parses `location`, `colocation`, `order` and `rsc_ticket` statements. */
import type { XmlElement } from "@quorate/cib";
import { elementAt } from "./element-with-source-position.ts";
import { readId } from "./read-resource.ts";
import {
  ACTION,
  ROLE,
  type Qualifier,
  type Reference,
  readReference,
  readResourceSets,
} from "./read-resource-sets.ts";
import { readRules } from "./read-rule.ts";
import { readScore } from "./score.ts";
import { StatementError, type WordReader } from "./word-reader.ts";
import type { Word } from "./keywords.ts";

const KINDS: readonly string[] = ["Mandatory", "Optional", "Serialize"];
const DISCOVERIES: readonly string[] = ["always", "never", "exclusive"];

/** Parses `location ID RESOURCE [role=ROLE] SCORE: NODE`. Rules may replace the score and node. */
export function readLocation(words: WordReader): XmlElement {
  const place = words.place();
  const id = readId(words, "constraint");
  const subject = readSubject(words);
  const options: Record<string, string> = {};
  const readOptions = (): void => {
    for (let word = words.peek(); word?.text.includes("=") === true; word = words.peek()) {
      const [name, value] = readLocationOption(words, word);
      options[name] = value;
    }
  };
  readOptions();
  const rules = readRules(words);
  if (rules.length > 0) {
    words.end("rule or the end of the statement", ["rule"]);
    const attributes = { id, ...subject.attributes, ...options };
    return elementAt("rsc_location", { attributes, children: [...subject.sets, ...rules], place });
  }
  const score = readScoreWord(words, "SCORE: NODE such as 100: node1, or rule");
  const node = words.take("the name of a node").text;
  readOptions(); // older versions of crmsh wrote the role here
  words.end("the end of the statement");
  const attributes = { id, ...subject.attributes, ...options, score, node };
  return elementAt("rsc_location", { attributes, children: subject.sets, place });
}

interface Subject {
  readonly attributes: Readonly<Record<string, string>>;
  readonly sets: readonly XmlElement[];
}

/** Parses `RESOURCE`, `/PATTERN/` or `{ RESOURCE ... }`. */
function readSubject(words: WordReader): Subject {
  const [pattern] = words.takeMatch(/^\/(.+)\/$/s) ?? [];
  if (pattern !== undefined) return { attributes: { "rsc-pattern": pattern }, sets: [] };
  const first = words.peek();
  if (first === null || /[=:]/.test(first.text))
    words.fail("a resource, /PATTERN/ or { RESOURCE ... }");
  const word = words.take("a resource");
  if (!word.text.startsWith("{")) return { attributes: { rsc: word.text }, sets: [] };
  const members: Word[] = [{ ...word, text: word.text.slice(1) }];
  while (members.at(-1)?.text.endsWith("}") !== true) members.push(words.take("}"));
  const last = members.pop() as Word;
  members.push({ ...last, text: last.text.slice(0, -1) });
  const { sets } = readResourceSets(
    members.filter(({ text }) => text !== ""),
    ROLE,
  );
  if (sets.length === 0) throw new StatementError("the set is empty", word.place);
  return { attributes: {}, sets };
}

function readLocationOption(words: WordReader, { text }: Word): [string, string] {
  const [, name = "", value = ""] = /^\$?(role|resource-discovery)=(.*)$/i.exec(text) ?? [];
  const known = name.toLowerCase() === "role" ? ROLE.words : DISCOVERIES;
  const found = known.find((word) => word.toLowerCase() === value.toLowerCase());
  if (name === "" || found === undefined) {
    const all = [
      ...ROLE.words.map((word) => `role=${word}`),
      ...DISCOVERIES.map((word) => `resource-discovery=${word}`),
    ];
    words.fail("role=ROLE or resource-discovery=always|never|exclusive", all);
  }
  words.take("an option");
  return [name.toLowerCase(), found];
}

/** Parses `colocation ID SCORE: RESOURCE[:ROLE] WITH[:ROLE]`, or the form with resource sets. */
export function readColocation(words: WordReader): XmlElement {
  const place = words.place();
  const id = readId(words, "constraint");
  const score = readScoreWord(words, "a score such as inf: or -inf:");
  const { rest, option } = takeOption(words, /^node-attribute=(.+)$/i);
  const related = readRelated(rest, { words, kind: ROLE, names: ["rsc", "with-rsc"] });
  const attributes = { id, score, ...related.attributes, "node-attribute": option };
  return elementAt("rsc_colocation", { attributes, children: related.sets, place });
}

/**
 * Parses `order ID [KIND:|SCORE:] FIRST[:ACTION] THEN[:ACTION] [symmetrical=BOOLEAN]`, or the form
 * with resource sets.
 */
export function readOrder(words: WordReader): XmlElement {
  const place = words.place();
  const id = readId(words, "constraint");
  const strength: Record<string, string> = {};
  const given = /^([^:]*):$/.exec(words.peek()?.text ?? "")?.[1];
  const kind = KINDS.find((word) => word.toLowerCase() === given?.toLowerCase());
  const score = readScore(given ?? "");
  if (kind !== undefined) strength["kind"] = kind;
  else if (score !== null) strength["score"] = score;
  else if (given !== undefined)
    words.fail(
      `${KINDS.join(":, ")}: or a score`,
      KINDS.map((word) => `${word}:`),
    );
  else if (isScoreWithoutColon(words)) words.fail("a colon after the kind or score");
  if (given !== undefined) words.take("a kind");
  const { rest, option } = takeOption(words, /^symmetrical=(true|false|yes|no|on|off)$/i);
  const related = readRelated(rest, { words, kind: ACTION, names: ["first", "then"] });
  const symmetrical = option === null ? null : String(/^(?:true|yes|on)$/i.test(option));
  const attributes = { id, ...strength, ...related.attributes, symmetrical };
  return elementAt("rsc_order", { attributes, children: related.sets, place });
}

/** Parses `rsc_ticket ID TICKET: RESOURCE[:ROLE] ... [loss-policy=POLICY]`. */
export function readTicket(words: WordReader): XmlElement {
  const place = words.place();
  const id = readId(words, "constraint");
  const [ticket] = words.takeMatch(/^([^:]+):$/) ?? [];
  if (ticket === undefined) return words.fail("a ticket name followed by a colon");
  const { rest, option } = takeOption(words, /^loss-policy=(stop|demote|fence|freeze)$/i);
  const related = readRelated(rest, { words, kind: ROLE, names: ["rsc"] });
  const attributes = { id, ticket, ...related.attributes, "loss-policy": option?.toLowerCase() };
  return elementAt("rsc_ticket", { attributes, children: related.sets, place });
}

function readScoreWord(words: WordReader, expected: string): string {
  const score = readScore(/^([^:]*):$/.exec(words.peek()?.text ?? "")?.[1] ?? "");
  if (score === null) words.fail(isScoreWithoutColon(words) ? "a colon after the score" : expected);
  words.take(expected);
  return score;
}

/** Detects a score that lacks its colon, such as `inf a b` instead of `inf: a b`. */
function isScoreWithoutColon(words: WordReader): boolean {
  const text = words.peek()?.text ?? "";
  return readScore(text) !== null || KINDS.includes(text);
}

/**
 * Consumes the remaining tokens, and separates the option that matches `pattern` from the other
 * tokens. The option may be at any position.
 */
function takeOption(words: WordReader, pattern: RegExp): { rest: Word[]; option: string | null } {
  const all = words.takeAll();
  const found = all.find(({ text }) => pattern.test(text));
  const option = pattern.exec(found?.text ?? "")?.[1] ?? null;
  return { rest: all.filter((word) => word !== found), option };
}

interface Relation {
  readonly words: WordReader;
  readonly kind: Qualifier;
  /**
   * The XML attributes that hold the resource ids if the constraint has no resource sets, such as
   * `first` and `then`.
   */
  readonly names: readonly string[];
}

function readRelated(rest: readonly Word[], { words, kind, names }: Relation): Subject {
  const { plain, sets } = readResourceSets(rest, kind);
  const [only] = rest;
  if (only === undefined || (plain !== null && plain.length < names.length)) {
    const expected = names.map(() => `RESOURCE[:${kind.name.toUpperCase()}]`).join(" ");
    if (only !== undefined) readReference(only, kind);
    return words.fail(expected);
  }
  if (plain?.length !== names.length) return { attributes: {}, sets };
  const attributes = plain.flatMap(({ id, qualifier }: Reference, at) => {
    const name = names[at] ?? "";
    return qualifier === null
      ? [[name, id]]
      : [
          [name, id],
          [`${name}-${kind.name}`, qualifier],
        ];
  });
  return { attributes: Object.fromEntries(attributes) as Record<string, string>, sets: [] };
}
