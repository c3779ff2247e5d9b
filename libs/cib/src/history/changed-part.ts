/**
 * Reduces two versions of a configuration to the entries that differ, so that comparing and masking
 * them costs as much as the change, not as much as the CIB. An entry is a child of a section, such
 * as a top-level resource or a constraint. Pure.
 */
import { hasReferences } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, equalElements, makeElement, withChildren } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";

/** Two documents with a `<cib>` root. */
export interface DocumentPair {
  readonly before: XmlElement;
  readonly after: XmlElement;
}

/** Templates and references decide which values of other entries are secret. */
const affectsMasking = memoized((entry) => entry.name === "template" || hasReferences(entry));
const entriesAffectingMasking = memoized((section) => section.children.filter(affectsMasking));

/**
 * Takes two configuration sections. The results also contain the unchanged entries that
 * `maskSecrets` needs. A section whose entries only changed their order is returned whole.
 */
export function changedPart(before: XmlElement, after: XmlElement): DocumentPair {
  const names = new Set([...after.children, ...before.children].map(({ name }) => name));
  const sections = [...names].map((name) =>
    changedEntries(
      child(before, name) ?? makeElement(name),
      child(after, name) ?? makeElement(name),
    ),
  );
  const documentOf = (side: keyof DocumentPair): XmlElement => {
    const parts = sections.map((pair) => pair[side]);
    return makeElement("cib", {}, [makeElement("configuration", {}, parts)]);
  };
  return { before: documentOf("before"), after: documentOf("after") };
}

function changedEntries(before: XmlElement, after: XmlElement): DocumentPair {
  if (before === after) {
    const section = withChildren(after, entriesAffectingMasking(after));
    return { before: section, after: section };
  }
  const [old, next] = [before.children, after.children];
  const shortest = Math.min(old.length, next.length);
  let head = 0;
  while (head < shortest && equalElements(old[head]!, next[head]!)) head += 1;
  let tail = 0;
  while (head + tail < shortest && equalElements(old.at(-1 - tail)!, next.at(-1 - tail)!))
    tail += 1;
  const differing = differingEntries(
    old.slice(head, old.length - tail),
    next.slice(head, next.length - tail),
  );
  if (differing.size === 0 && head < shortest) return { before, after };
  const reduce = (section: XmlElement): XmlElement => {
    const kept = new Set([...differing, ...entriesAffectingMasking(section)]);
    const entries = section.children;
    const candidates =
      kept.size > differing.size ? entries : entries.slice(head, entries.length - tail);
    return withChildren(
      section,
      candidates.filter((entry) => kept.has(entry)),
    );
  };
  return { before: reduce(before), after: reduce(after) };
}

/** Returns the entries of both lists that have no equal entry in the other list. */
function differingEntries(
  old: readonly XmlElement[],
  next: readonly XmlElement[],
): ReadonlySet<XmlElement> {
  const byId = new Map(old.map((entry) => [attribute(entry, "id"), entry]));
  const differing = new Set([...old, ...next]);
  for (const entry of next) {
    const counterpart = byId.get(attribute(entry, "id"));
    if (counterpart === undefined || !equalElements(counterpart, entry)) continue;
    differing.delete(counterpart);
    differing.delete(entry);
  }
  return differing;
}
