/**
 * Parses nvpair sets: `[$id=ID] [SCORE:] [rule ...] NAME=VALUE ...`, or `$id-ref=ID` to reuse
 * another set.
 */
import { HEARTBEAT_META_NAMES, type XmlElement, attribute, withAttribute } from "@quorate/cib";
import { elementAt } from "./element-with-source-position.ts";
import { readRules } from "./read-rule.ts";
import { readScore } from "./score.ts";
import { StatementError, type WordReader } from "./word-reader.ts";
import { PART_WORDS } from "./keywords.ts";

/** Parses the tokens after the set's keyword, such as `params`. */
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

/**
 * Converts a meta-attribute name from Heartbeat 2, such as `target_role`, to its current spelling.
 * The old spelling would have no effect.
 */
function inNewSpelling(pair: XmlElement): XmlElement {
  const name = HEARTBEAT_META_NAMES.get(attribute(pair, "name") ?? "");
  return name === undefined ? pair : withAttribute(pair, "name", name);
}

/** Reads pairs until the next clause keyword or the first token that is not a pair. */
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
      rejectSpacedPair(words);
      break;
    }
    words.take("NAME=VALUE");
  }
  return pairs;
}

/** Throws a specific error if a pair has spaces around the `=`, as in `ip = 10.0.0.1`. */
function rejectSpacedPair(words: WordReader): void {
  const [name, next, value] = [words.peek(), words.peek(1), words.peek(2)];
  if (name === null || next?.text.startsWith("=") !== true) return;
  const rest = next.text === "=" ? `=${value?.text ?? ""}` : next.text;
  throw new StatementError(`write ${name.text}${rest}, without spaces around the =`, next.place);
}
