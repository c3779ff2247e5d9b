/** Generates missing ids, following crmsh's naming pattern. */
import { type XmlElement, attribute, descendants } from "@quorate/cib";

/**
 * Maps each element type to the suffix of its generated id. The id is the parent's id plus this
 * suffix.
 */
const SUFFIXES: Readonly<Record<string, (element: XmlElement) => string>> = {
  instance_attributes: () => "instance_attributes",
  meta_attributes: () => "meta_attributes",
  utilization: () => "utilization",
  nvpair: (pair) => attribute(pair, "name") ?? "pair",
  op: (op) => `${attribute(op, "name") ?? "op"}-${attribute(op, "interval") ?? "0"}`,
  rule: () => "rule",
  expression: () => "expression",
  date_expression: () => "expression",
  duration: () => "duration",
  date_spec: () => "date_spec",
  resource_set: () => "set",
  recipient: () => "recipient",
  attribute: (one) => attribute(one, "name") ?? "attribute",
  "fencing-level": (level) => `${targetOf(level)}-${attribute(level, "index") ?? ""}`,
};

/** Returns the tree with an id on every element that needs one, avoiding the ids in `taken`. */
export function completeIds(root: XmlElement, taken: Set<string> = new Set()): XmlElement {
  for (const element of descendants(root)) {
    const id = attribute(element, "id");
    if (id !== null) taken.add(id);
  }
  return complete(root, "", { taken, numbers: new Map() });
}

interface Ids {
  readonly taken: Set<string>;
  readonly numbers: Map<string, number>;
}

function complete(element: XmlElement, around: string, ids: Ids): XmlElement {
  const suffix = SUFFIXES[element.name];
  const id = attribute(element, "id");
  const needsId = suffix !== undefined && id === null && attribute(element, "id-ref") === null;
  const made = needsId ? freeId(`${around}-${suffix(element)}`, ids.taken, ids.numbers) : id;
  const attributes = needsId ? { id: made ?? "", ...element.attributes } : element.attributes;
  const owner = made ?? (element.name === "fencing-topology" ? "fencing" : around);
  const children = element.children.map((inner) => complete(inner, owner, ids));
  const isSame = !needsId && children.every((inner, at) => inner === element.children[at]);
  return isSame ? element : { ...element, attributes, children };
}

/** `numbers` has the last suffix of each wanted id, so that many siblings take linear time. */
export function freeId(wanted: string, taken: Set<string>, numbers?: Map<string, number>): string {
  const plain = wanted
    .replace(/[^\w.\u{80}-\u{10FFFF}-]/gu, "_")
    .replace(/^(?![A-Za-z_\u{80}-\u{10FFFF}])/u, "_");
  let id = plain;
  let number = numbers?.get(plain) ?? 0;
  while (taken.has(id)) id = `${plain}-${(number += 1)}`;
  numbers?.set(plain, number);
  taken.add(id);
  return id;
}

/**
 * Copies the ids in the `old` definition of an element to the matching parts of the new definition.
 */
export function withOldIds(element: XmlElement, old: XmlElement): XmlElement {
  const left = [...old.children];
  const children = element.children.map((inner) => {
    const at = left.findIndex((one) => isSamePart(one, inner));
    const [match] = at < 0 ? [] : left.splice(at, 1);
    return match === undefined ? inner : withOldIds(inner, match);
  });
  const id = attribute(old, "id");
  const takesId =
    id !== null && attribute(element, "id") === null && attribute(element, "id-ref") === null;
  const attributes = takesId ? { id, ...element.attributes } : element.attributes;
  return { ...element, attributes, children };
}

const KEYS: Readonly<Record<string, readonly string[]>> = {
  nvpair: ["name"],
  op: ["name", "interval", "role"],
  recipient: ["value"],
  attribute: ["name"],
};

function isSamePart(old: XmlElement, element: XmlElement): boolean {
  if (old.name !== element.name) return false;
  const id = attribute(element, "id");
  if (id !== null) return id === attribute(old, "id");
  const keys = KEYS[element.name] ?? [];
  return keys.every((key) => attribute(old, key) === attribute(element, key));
}

export function targetOf(level: XmlElement): string {
  const names = ["target", "target-pattern", "target-attribute", "target-value"];
  return names.flatMap((name) => attribute(level, name) ?? []).join("-");
}
