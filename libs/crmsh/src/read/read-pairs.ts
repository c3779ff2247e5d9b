/**
 * Sets of pairs: `[$id=ID] [SCORE:] [rule ...] NAME=VALUE ...`, or `$id-ref=ID` for the set of
 * another.
 */
import { HEARTBEAT_META_NAMES, type XmlElement, attribute, withAttribute } from "@quorate/cib";
import { elementAt } from "./element-at.ts";
import { readRules } from "./read-rule.ts";
import { readScore } from "./score.ts";
import { StatementError, type WordReader } from "./word-reader.ts";
import { PART_WORDS } from "./word.ts";

/** Behind the word that begins the set. */
export function readPairSet(words: WordReader, name: string): XmlElement {
  const place = words.place();
  const [reference] = words.takeMatch(/^\$id-ref=(.+)$/i) ?? [];
  if (reference !== undefined) {
    return elementAt(name, { attributes: { "id-ref": reference }, place });
  }
  const [id] = words.takeMatch(/^\$id=(.+)$/i) ?? [];
  const score = readScore(/^([^:=]+):$/.exec(words.peek()?.text ?? "")?.[1] ?? "");
  if (score !== null) words.take("a score");
  const rules = readRules(words);
  const pairs = readPairs(words);
  const children = [...rules, ...(name === "meta_attributes" ? pairs.map(inNewSpelling) : pairs)];
  return elementAt(name, { attributes: { id, score }, children, place });
}

/** `target_role` was right in 2007, and would mean nothing today. */
function inNewSpelling(pair: XmlElement): XmlElement {
  const name = HEARTBEAT_META_NAMES.get(attribute(pair, "name") ?? "");
  return name === undefined ? pair : withAttribute(pair, "name", name);
}

/** Up to the next part of the statement, or to a word that is no pair. */
export function readPairs(words: WordReader): XmlElement[] {
  const pairs: XmlElement[] = [];
  for (let word = words.peek(); word !== null; word = words.peek()) {
    const { text, place } = word;
    if (PART_WORDS.includes(text.toLowerCase())) break;
    const [, reference, as] = /^@([^:=]+)(?::(.+))?$/.exec(text) ?? [];
    const [, id, named] = /^\$([^:=]+):(.+)$/s.exec(text) ?? [];
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(named ?? text) ?? [];
    if (reference !== undefined) {
      pairs.push(elementAt("nvpair", { attributes: { "id-ref": reference, name: as }, place }));
    } else if (name !== undefined && !name.startsWith("$")) {
      pairs.push(elementAt("nvpair", { attributes: { id, name, value }, place }));
    } else {
      refuseBlanks(words);
      break;
    }
    words.take("NAME=VALUE");
  }
  return pairs;
}

/** `ip = 10.0.0.1` is three words. */
function refuseBlanks(words: WordReader): void {
  const [name, next, value] = [words.peek(), words.peek(1), words.peek(2)];
  if (name === null || next?.text.startsWith("=") !== true) return;
  const rest = next.text === "=" ? `=${value?.text ?? ""}` : next.text;
  throw new StatementError(`write ${name.text}${rest}, without blanks around the =`, next.place);
}
