/**
 * Normalizes the letter case of enum attributes such as `on-fail="Block"` or `role="master"`.
 * Pacemaker's scheduler accepts any case, but Pacemaker's schema does not. The case is normalized
 * before validation and before a change is sent, so that the stored CIB is valid for the schema
 * too.
 */
import type { XmlElement } from "../types.ts";
import { parseWord } from "../values.ts";
import { CONFIGURATION_SCHEMA } from "./schema-configuration.ts";
import { WORDS, isWordKind } from "./schema-notation.ts";

/**
 * Returns the element with its enum attributes in the letter case that the schema requires, or the
 * same object if nothing needs to change.
 */
export function withCanonicalCase(element: XmlElement): XmlElement {
  if (element.name === "status") return element;
  const changes = changesOf(element);
  const children = element.children.map(withCanonicalCase);
  const isSame = children.every((child, at) => child === element.children[at]);
  if (changes.length === 0 && isSame) return element;
  const attributes = { ...element.attributes, ...Object.fromEntries(changes) };
  return { ...element, attributes, children: isSame ? element.children : children };
}

function changesOf({ name, attributes }: XmlElement): readonly (readonly [string, string])[] {
  const rules = CONFIGURATION_SCHEMA.get(name)?.attributes;
  if (rules === undefined) return [];
  return Object.entries(attributes).flatMap(([key, value]) => {
    const canonical = canonicalForm(rules.get(key)?.kind ?? "text", value);
    return canonical === null || canonical === value ? [] : [[key, canonical] as const];
  });
}

function canonicalForm(kind: string, value: string): string | null {
  if (kind === "boolean") return parseWord(value.trim(), ["true", "false"]);
  return isWordKind(kind) ? parseWord(value, WORDS[kind]) : null;
}
