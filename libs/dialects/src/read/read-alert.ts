/**
 * Parses `alert ID PATH [attributes ...] [meta ...] [select WHAT ...] [to RECIPIENT ...] ...`.
 * Source: crmsh, "alert - Event-driven alerts".
 */
import type { XmlElement } from "@quorate/cib";
import { elementAt } from "./element-with-source-position.ts";
import { readPairSet } from "./read-pairs.ts";
import { readId } from "./read-resource.ts";
import type { WordReader } from "./word-reader.ts";

const SELECTORS = ["nodes", "fencing", "resources", "attributes"];

/** Parses the tokens after `alert`. */
export function readAlert(words: WordReader): XmlElement {
  const place = words.place();
  const id = readId(words, "alert");
  const path = words.take("the path of the agent").text;
  const [description] = words.takeMatch(/^description=(.*)$/is) ?? [];
  const children = readSets(words);
  if (words.takeWord("select")) children.push(readSelect(words));
  while (words.takeWord("to")) children.push(readRecipient(words));
  const parts = ["attributes", "meta", "select", "to"];
  words.end(`one of ${parts.join(", ")}, in this order`, parts);
  return elementAt("alert", { attributes: { id, description, path }, children, place });
}

/**
 * Parses the nvpair sets of an alert or a recipient. Pairs that come before any keyword belong to
 * the `attributes` set.
 */
function readSets(words: WordReader): XmlElement[] {
  const sets: XmlElement[] = [];
  if (/^[^=]+=/.test(words.peek()?.text ?? ""))
    sets.push(readPairSet(words, "instance_attributes"));
  for (;;) {
    if (words.takeWord("attributes")) sets.push(readPairSet(words, "instance_attributes"));
    else if (words.takeWord("meta")) sets.push(readPairSet(words, "meta_attributes"));
    else return sets;
  }
}

function readSelect(words: WordReader): XmlElement {
  const place = words.place();
  const children: XmlElement[] = [];
  for (let what = selector(words); what !== null; what = selector(words)) {
    const [at, isList] = [words.place(), what === "attributes" && words.takeWord("{")];
    const names = isList ? readNames(words) : [];
    children.push(elementAt(`select_${what}`, { children: names, place: at }));
  }
  if (children.length === 0) words.fail(`one of ${SELECTORS.join(", ")}`, SELECTORS);
  return elementAt("select", { children, place });
}

function selector(words: WordReader): string | null {
  return SELECTORS.find((name) => words.takeWord(name)) ?? null;
}

function readNames(words: WordReader): XmlElement[] {
  const names: XmlElement[] = [];
  while (!words.takeWord("}")) {
    const { text: name, place } = words.take("the name of an attribute, or }");
    names.push(elementAt("attribute", { attributes: { name }, place }));
  }
  return names;
}

/** Parses an alert recipient. The recipient and its attributes may be enclosed in braces. */
function readRecipient(words: WordReader): XmlElement {
  const isBraced = words.takeWord("{");
  const { text: value, place } = words.take("a recipient");
  const children = readSets(words);
  if (isBraced && !words.takeWord("}")) words.fail("}");
  return elementAt("recipient", { attributes: { value }, children, place });
}
