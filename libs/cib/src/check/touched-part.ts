/**
 * Reduces a change to the resources that it touches, so that the search for its warnings costs as
 * much as the change. An entry is a top-level resource or a constraint. Pure.
 */
import { configurationOf } from "../cib.ts";
import { type DocumentPair, changedPart } from "../history/changed-part.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, descendants, withChildren } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { isKnownValid } from "./incremental-check.ts";

const SECTIONS: readonly string[] = ["resources", "constraints"];
const RESOURCES: ReadonlySet<string> = new Set(["primitive", "group", "clone", "master"]);
const RESOURCE_ATTRIBUTES: readonly string[] = ["rsc", "with-rsc", "first", "then"];

/**
 * Takes two whole CIBs, and returns them without the resources that the change cannot affect, and
 * without their constraints and history. If it may affect any resource, nothing is left out.
 */
export function touchedPart(whole: DocumentPair): DocumentPair {
  const { before, after } = whole;
  if (!isKnownValid(after)) return whole;
  const part = changedPart(configurationOf(before), configurationOf(after));
  const sections = [part.before, part.after].flatMap((root) => configurationOf(root).children);
  if (sections.some(({ name, children }) => !SECTIONS.includes(name) && children.length > 0))
    return whole;
  const [old, next] = [new Set(entriesOf(part.before)), new Set(entriesOf(part.after))];
  const removed = [...old].filter((entry) => !next.has(entry));
  const added = [...next].filter((entry) => !old.has(entry));
  const changed = [...removed, ...added];
  if (changed.length === 0 || changed.some(isGlobal)) return whole;
  const entries = [...entriesOf(before), ...added];
  const defined = new Set(entries.filter(isResource).flatMap(resourceIds));
  // A tag, a template or a reference ties resources that the entry does not name
  const isIndirect = (entry: XmlElement): boolean =>
    hasIndirection(entry) || resourceIds(entry).some((id) => !defined.has(id));
  if (entries.some(isIndirect)) return whole;
  // One old resource stays, because a cluster without resources has other warnings
  const always = [
    ...entries.filter(isResource).slice(0, 1),
    ...entries.filter((entry) => isGlobal(entry) || hasPvfs2Server(entry)),
  ];
  // Only a new order can close a cycle. Otherwise orders would tie a whole site to its first server
  const followsOrders = ordersOf(removed) !== ordersOf(added);
  const ties = entries.filter(({ name }) => followsOrders || name !== "rsc_order");
  const touched = new Set(changed.flatMap(resourceIds));
  const near = entries.filter((entry) => resourceIds(entry).some((id) => touched.has(id)));
  const kept = tiedTo([...always, ...near].flatMap(resourceIds), ties);
  const isLeftOut = (id: string): boolean => defined.has(id) && !kept.has(id);
  return { before: without(before, isLeftOut), after: without(after, isLeftOut) };
}

function entriesOf(root: XmlElement): readonly XmlElement[] {
  return SECTIONS.flatMap((name) => child(configurationOf(root), name)?.children ?? []);
}

function isResource({ name }: XmlElement): boolean {
  return RESOURCES.has(name);
}

/** The resources that an entry defines or names. */
const resourceIds = memoized((entry): readonly string[] =>
  [...descendants(entry)].flatMap((one) => {
    const names = isResource(one) || one.name === "resource_ref" ? ["id"] : RESOURCE_ATTRIBUTES;
    return names.flatMap((name) => attribute(one, name) ?? []);
  }),
);

/** Templates, patterns, fence devices and the use of capacity concern other resources too. */
const isGlobal = memoized(
  (entry): boolean =>
    resourceIds(entry).length === 0 ||
    [...descendants(entry)].some((one) => one.name === "utilization" || isFenceDevice(one)),
);

/** The servers of a file system are checked against each other. */
const hasPvfs2Server = memoized((entry): boolean =>
  [...descendants(entry)].some((one) => attribute(one, "type") === "PVFS2"),
);

const hasIndirection = memoized(
  (entry): boolean =>
    (entry.name === "template" && isFenceDevice(entry)) ||
    [...descendants(entry)].some((one) => attribute(one, "id-ref") !== null),
);

function isFenceDevice(element: XmlElement): boolean {
  return attribute(element, "class") === "stonith";
}

/** Returns a text that changes if the entries order their resources differently. */
function ordersOf(entries: readonly XmlElement[]): string {
  const orderOf = (entry: XmlElement): unknown =>
    entry.name === "rsc_order"
      ? entry
      : [resourceIds(entry), [...descendants(entry)].filter(isOrderedOption)];
  const ordering = entries.filter((one) => one.name === "rsc_order" || resourceIds(one).length > 1);
  return JSON.stringify(ordering.map(orderOf));
}

function isOrderedOption(element: XmlElement): boolean {
  return attribute(element, "name") === "ordered";
}

/** Returns the given resources, and all that a chain of entries ties to them. */
function tiedTo(ids: readonly string[], ties: readonly XmlElement[]): ReadonlySet<string> {
  const tiesOf = new Map<string, XmlElement[]>();
  for (const tie of ties.filter((one) => resourceIds(one).length > 1))
    for (const id of resourceIds(tie)) if (!tiesOf.get(id)?.push(tie)) tiesOf.set(id, [tie]);
  const found = new Set(ids);
  const followed = new Set<XmlElement>();
  const open = [...found];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    for (const tie of tiesOf.get(id) ?? []) {
      if (followed.has(tie)) continue;
      followed.add(tie);
      for (const other of resourceIds(tie)) {
        if (!found.has(other)) open.push(other);
        found.add(other);
      }
    }
  }
  return found;
}

function without(root: XmlElement, isLeftOut: (id: string) => boolean): XmlElement {
  const namesLeftOut = (one: XmlElement): boolean =>
    (one.name === "lrm_resource" || one.name === "obj_ref") &&
    isLeftOut((attribute(one, "id") ?? "").replace(/:\d+$/, ""));
  const pruned = (element: XmlElement): XmlElement => {
    const { name, children } = element;
    if (SECTIONS.includes(name))
      return withChildren(
        element,
        children.filter((one) => !resourceIds(one).some(isLeftOut)),
      );
    const left = children.filter((one) => !namesLeftOut(one)).map(pruned);
    return withChildren(
      element,
      left.filter((one) => one.name !== "tag" || one.children.length > 0),
    );
  };
  return pruned(root);
}
