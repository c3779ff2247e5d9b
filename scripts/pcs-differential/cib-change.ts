/**
 * Describes how a command changed a CIB, in a form that can be compared and stored. All
 * normalisation of the differential test is in this file, and is listed in
 * docs/internals/tests.md.
 */
import { type XmlElement, child } from "@quorate/cib";

const SETS = ["instance_attributes", "meta_attributes", "utilization", "cluster_property_set"];
/** No command refers to these elements by a generated id. */
const ANONYMOUS = new Set([
  ...SETS,
  ..."nvpair rule expression date_expression date_spec duration".split(" "),
  ..."rsc_expression op_expression resource_set".split(" "),
]);
const MINUTE_MS = 60_000;
/** A later end was in the CIB before the command. */
const LIFETIME_MS_MAX = 400 * 24 * 60 * MINUTE_MS;

/** Many lines start from the same CIB. */
const startItems = new WeakMap<XmlElement, readonly string[]>();

export interface Moment {
  /** The words of the command. An id that one of them gives is always compared. */
  readonly words: readonly string[];
  readonly nowMs: number;
}

/**
 * Returns the removed items as `-POSITION`, and the added items as `+POSITION TEXT`. An item is a
 * child of a section, such as a resource or a constraint.
 */
export function changeOf(before: XmlElement, after: XmlElement, moment: Moment): string[] {
  if (before === after) return [];
  const old = startItems.get(before) ?? itemsOf(before, { ...moment, words: [] });
  startItems.set(before, old);
  const now = itemsOf(after, moment);
  const change: string[] = [];
  let next = 0;
  const removeUntil = (end: number): void => {
    for (; next < end; next += 1) change.push(`-${next}`);
  };
  for (const [at, item] of now.entries()) {
    const found = old.indexOf(item, next);
    // An item that was moved far ahead counts as added, so that the items between are kept
    const isKept = found >= 0 && !old.slice(next, found).some((one) => now.includes(one, at));
    if (isKept) {
      removeUntil(found);
      next += 1;
    } else change.push(`+${at} ${item}`);
  }
  removeUntil(old.length);
  return change;
}

function itemsOf(root: XmlElement, moment: Moment): string[] {
  const sections = [...(child(root, "configuration")?.children ?? []), child(root, "status")];
  return sections
    .filter((section) => section !== null)
    .toSorted((a, b) => compare(a.name, b.name))
    .flatMap(({ name, children }) => {
      const prefix = name.endsWith("_defaults") ? `${name} ` : "";
      return children.map((one) => prefix + textOf(one, moment, prefix !== ""));
    })
    .filter((text) => text !== "");
}

function textOf(element: XmlElement, moment: Moment, keepsId = false): string {
  const { name, attributes } = element;
  if (attributes["id-ref"] !== undefined) return `${name} id-ref=${attributes["id-ref"]}`;
  if (name === "nvpair") return `${attributes["name"]}=${quoted(attributes["value"] ?? "")}`;
  const inner = element.children
    .toSorted((a, b) => compare(sortKey(a), sortKey(b)))
    .map((one) => textOf(one, moment))
    .filter((text) => text !== "");
  const isContainer = SETS.includes(name) || name === "operations";
  if (isContainer && inner.length === 0 && !keepsId) return "";
  const { id, ...others } = attributes;
  const isNamed = keepsId || !ANONYMOUS.has(name) || moment.words.includes(`id=${id}`);
  const pairs = Object.entries(others)
    .map(([key, value]) => `${key}=${quoted(key === "end" ? endText(value, moment) : value)}`)
    .toSorted(compare);
  const head = isNamed && id !== undefined ? `${name}#${id}` : name;
  return [head, ...pairs].join(" ") + (inner.length === 0 ? "" : ` (${inner.join(", ")})`);
}

/** Pairs are sorted by name, and sets by kind. All other elements keep their order. */
function sortKey({ name, attributes }: XmlElement): string {
  if (name === "nvpair") return `nvpair ${attributes["name"]}`;
  return SETS.includes(name) ? name : "";
}

/** The end of a lifetime depends on the clock, so it is given in minutes from now. */
function endText(value: string, { words, nowMs }: Moment): string {
  const endMs = Date.parse(value.replace(" ", "T").replace(" ", ""));
  const hasLifetime = words.some((word) => /^lifetime=|^P[T\d]/.test(word));
  if (!hasLifetime || endMs < nowMs || endMs > nowMs + LIFETIME_MS_MAX) return value;
  return `now+${Math.round((endMs - nowMs) / MINUTE_MS)}min`;
}

function quoted(value: string): string {
  return /^[^\s,()"]+$/.test(value) ? value : JSON.stringify(value);
}

function compare(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
