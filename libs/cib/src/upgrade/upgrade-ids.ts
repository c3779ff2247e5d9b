/**
 * Gives every element a valid, unique id. Heartbeat 2 did not require unique ids, but the current
 * schema does. Resources, templates and tags keep their ids, because other elements refer to those
 * ids. Nodes and references keep their ids too, because their `id` is only a name. The result is
 * deterministic.
 */
import { definesId } from "../schema/schema-configuration.ts";
import type { XmlElement } from "../types.ts";
import { attribute, setAttribute } from "../xml/element.ts";
import { mapChildren } from "./upgrade-notes.ts";

const KEPT = new Set(["primitive", "group", "clone", "master", "bundle", "template", "tag"]);

/**
 * Generates an id wherever the id is empty or missing. If `repair` is true, also replaces invalid
 * and duplicate ids.
 */
export function completeIds(configuration: XmlElement, repair: boolean): XmlElement {
  const used = new Set<string>();
  reserve(configuration, used, repair);
  return complete(configuration, "", { used, repair, seen: new Set() });
}

interface Ids {
  readonly used: Set<string>;
  readonly repair: boolean;
  /**
   * The ids seen so far, in document order. If several elements have the same id, the first element
   * keeps that id.
   */
  readonly seen: Set<string>;
}

function reserve(element: XmlElement, used: Set<string>, repair: boolean): void {
  const id = attribute(element, "id");
  if (definesId(element.name) && id !== null && (!repair || isValid(id))) used.add(id);
  for (const inner of element.children) reserve(inner, used, repair);
}

function isValid(id: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9._-]*$/.test(id);
}

function complete(element: XmlElement, parentId: string, ids: Ids): XmlElement {
  const withId =
    definesId(element.name) &&
    attribute(element, "id-ref") === null &&
    element.name !== "operations"
      ? ownId(element, parentId, ids)
      : element;
  const id = attribute(withId, "id") ?? parentId;
  return mapChildren(withId, (inner) => [complete(inner, id, ids)]);
}

function ownId(element: XmlElement, parentId: string, ids: Ids): XmlElement {
  const id = attribute(element, "id") ?? "";
  const kept =
    KEPT.has(element.name) || (id !== "" && (!ids.repair || (isValid(id) && !ids.seen.has(id))));
  if (kept) {
    ids.seen.add(id);
    return element;
  }
  const made = freeId(proposal(element, id, parentId), ids.used);
  ids.used.add(made);
  ids.seen.add(made);
  const attributes: Record<string, string> = {};
  setAttribute(attributes, "id", made);
  for (const name of Object.keys(element.attributes))
    if (name !== "id") setAttribute(attributes, name, element.attributes[name] ?? "");
  return { ...element, attributes };
}

function proposal(element: XmlElement, id: string, parentId: string): string {
  const own =
    id !== ""
      ? id
      : `${parentId}-${attribute(element, "name") ?? SHORT_NAMES.get(element.name) ?? element.name}`;
  const valid = own.replace(/[^A-Za-z0-9._-]/g, "-");
  return isValid(valid) ? valid : `_${valid}`;
}

const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ["meta_attributes", "meta"],
  ["instance_attributes", "params"],
]);

function freeId(wanted: string, used: ReadonlySet<string>): string {
  let id = wanted;
  for (let at = 2; used.has(id); at += 1) id = `${wanted}-${at}`;
  return id;
}
