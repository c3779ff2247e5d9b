/**
 * Parses a constraint's resources: `a b`, or sets such as `a ( b c:start ) [ d e ]`. Parentheses
 * mean `sequential=false`, and brackets also mean `require-all=false`.
 */
import type { XmlElement } from "@quorate/cib";
import type { Place } from "@quorate/core";
import { elementAt } from "./element-with-source-position.ts";
import { StatementError } from "./word-reader.ts";
import { type Word, nearestWordHint } from "./keywords.ts";

/** The values allowed after the colon in `RESOURCE:ROLE` or `RESOURCE:ACTION`. */
export interface Qualifier {
  readonly name: "role" | "action";
  readonly words: readonly string[];
}

export const ROLE: Qualifier = {
  name: "role",
  words: ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"],
};
export const ACTION: Qualifier = { name: "action", words: ["start", "stop", "promote", "demote"] };

/**
 * A keyword that makes a constraint on two resources use a resource set instead of the plain
 * two-resource form.
 */
export const SET_MARK = "_rsc_set_";

export interface Reference {
  readonly id: string;
  readonly qualifier: string | null;
}

export interface ResourceSets {
  /**
   * The constraint's resources if they were listed without brackets or set options, and null
   * otherwise.
   */
  readonly plain: readonly Reference[] | null;
  readonly sets: readonly XmlElement[];
}

interface OpenSet {
  readonly bracket: Word | null;
  readonly references: Reference[];
  readonly place: Place | null;
  sequential: boolean;
  requireAll: boolean;
}

const CLOSING: Readonly<Record<string, string>> = { "(": ")", "[": "]" };

export function readResourceSets(words: readonly Word[], kind: Qualifier): ResourceSets {
  const parts = words.flatMap(withoutBrackets);
  const sets: XmlElement[] = [];
  let open = openSet(null, parts[0]?.place ?? null);
  const close = (): void => {
    if (open.references.length > 0) sets.push(setOf(open, kind));
  };
  for (const word of parts) {
    const { text, place } = word;
    if (text === SET_MARK) continue;
    if (Object.hasOwn(CLOSING, text)) {
      if (open.bracket !== null) throw new StatementError("sets cannot be nested", place);
      close();
      open = openSet(word, place);
    } else if (text === ")" || text === "]") {
      closeBracket(open, word);
      close();
      open = openSet(null, place);
    } else if (text.includes("=")) {
      setOption(open, word);
    } else {
      const reference = readReference(word, kind);
      const isOther = open.references.some(({ qualifier }) => qualifier !== reference.qualifier);
      if (isOther) {
        close();
        const { sequential, requireAll } = open;
        open = { ...openSet(open.bracket, place), sequential, requireAll };
      }
      open.references.push(reference);
    }
  }
  if (open.bracket !== null) {
    const { text, place } = open.bracket;
    throw new StatementError(`the ${text} has no matching ${CLOSING[text] ?? ""}`, place);
  }
  close();
  const isPlain = parts.every(({ text }) => !/^[()[\]]$|=/.test(text) && text !== SET_MARK);
  return { plain: isPlain ? parts.map((word) => readReference(word, kind)) : null, sets };
}

/** Parses `RESOURCE`, `RESOURCE:ROLE` or `RESOURCE:ACTION`. */
export function readReference({ text, place }: Word, kind: Qualifier): Reference {
  const [id = "", given, ...more] = text.split(":");
  if (id === "" || more.length > 0) {
    const expected = `RESOURCE or RESOURCE:${kind.name.toUpperCase()}`;
    throw new StatementError(`expected ${expected}, found ${JSON.stringify(text)}`, place);
  }
  if (given === undefined) return { id, qualifier: null };
  const known = kind.words.find((word) => word.toLowerCase() === given.toLowerCase());
  if (known !== undefined) return { id, qualifier: known };
  const hint = nearestWordHint(given, kind.words);
  const expected = `one of ${kind.words.join(", ")} after ${id}:`;
  throw new StatementError(`expected ${expected}, found ${JSON.stringify(given)}${hint}`, place);
}

/** Splits attached brackets off a token, so that `(a` and `b)` become two tokens each. */
function withoutBrackets(word: Word): Word[] {
  const [, before = "", text = "", after = ""] = /^([([]?)(.*?)([)\]]?)$/s.exec(word.text) ?? [];
  return [before, text, after]
    .filter((part) => part !== "")
    .map((part) => ({ ...word, text: part }));
}

function openSet(bracket: Word | null, place: Place | null): OpenSet {
  const isAny = bracket?.text === "[";
  return { bracket, references: [], place, sequential: bracket === null, requireAll: !isAny };
}

function closeBracket({ bracket, references }: OpenSet, { text, place }: Word): void {
  if (bracket === null || CLOSING[bracket.text] !== text) {
    const expected =
      bracket === null ? "no set is open" : `expected ${CLOSING[bracket.text] ?? ""}`;
    throw new StatementError(`${expected}, found ${text}`, place);
  }
  if (references.length === 0) throw new StatementError("the set is empty", place);
}

function setOption(open: OpenSet, { text, place }: Word): void {
  const [, name, value] = /^(sequential|require-all)=(true|false|yes|no|on|off)$/i.exec(text) ?? [];
  if (name === undefined) {
    const expected = "a resource, sequential=true|false or require-all=true|false";
    throw new StatementError(`expected ${expected}, found ${JSON.stringify(text)}`, place);
  }
  const isOn = /^(?:true|yes|on)$/i.test(value ?? "");
  if (name.toLowerCase() === "sequential") open.sequential = isOn;
  else open.requireAll = isOn;
}

function setOf(
  { references, sequential, requireAll, place }: OpenSet,
  kind: Qualifier,
): XmlElement {
  const attributes = {
    sequential: sequential ? null : "false",
    "require-all": requireAll ? null : "false",
    [kind.name]: references[0]?.qualifier,
  };
  const children = references.map(({ id }) =>
    elementAt("resource_ref", { attributes: { id }, place }),
  );
  return elementAt("resource_set", { attributes, children, place });
}
