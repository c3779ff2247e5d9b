/** A bounded list of upgrade warnings, and tree helpers that the upgrade steps share. */
import type { Issue } from "@quorate/core";
import { IssueList } from "../check/issue-list.ts";
import type { Position } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { attribute, makeElement, setAttribute } from "../xml/element.ts";

export class UpgradeNotes {
  readonly #list = new IssueList();

  /** Adds a warning. `position` refers to the document before the upgrade. */
  add(position: Position, message: string): void {
    this.#list.add("warning", position, message);
  }

  issues(): Issue[] {
    return this.#list.list();
  }
}

export function below(position: Position, element: XmlElement): Position {
  return { element, above: position };
}

/**
 * Renames attributes, keeping their order. A name mapped to null is dropped, and an unmapped name
 * is kept.
 */
export function renameAttributes(
  element: XmlElement,
  names: ReadonlyMap<string, string | null>,
): XmlElement {
  if (!Object.keys(element.attributes).some((name) => names.has(name))) return element;
  const attributes: Record<string, string> = {};
  for (const name of Object.keys(element.attributes)) {
    const target = names.has(name) ? names.get(name) : name;
    // If an element has an attribute under both its old and its new name, the attribute that comes
    // first wins.
    if (target !== null && target !== undefined && !Object.hasOwn(attributes, target))
      setAttribute(attributes, target, element.attributes[name] ?? "");
  }
  return { ...element, attributes };
}

/** Builds an nvpair. An empty id is filled in at the end of the upgrade. */
export function makeNvpair(id: string, name: string, value: string): XmlElement {
  return makeElement("nvpair", { id, name, value });
}

/** Applies `change` to the child with this name, if there is one. */
export function mapChild(
  element: XmlElement,
  name: string,
  change: (child: XmlElement) => XmlElement,
): XmlElement {
  return mapChildren(element, (inner) => (inner.name === name ? [change(inner)] : [inner]));
}

/** Replaces each child with the result of `change`. Returns the same object if nothing changed. */
export function mapChildren(
  element: XmlElement,
  change: (child: XmlElement) => readonly XmlElement[],
): XmlElement {
  const children = element.children.flatMap(change);
  const same =
    children.length === element.children.length &&
    children.every((inner, at) => inner === element.children[at]);
  return same ? element : { ...element, children };
}

/** Returns the nvpairs that are direct children of the set. */
export function pairs(set: XmlElement): readonly XmlElement[] {
  return set.children.filter((inner) => inner.name === "nvpair");
}

/** True if one of the element's `setName` sets has an nvpair with this name. */
export function definesName(element: XmlElement, setName: string, name: string): boolean {
  return element.children.some(
    (set) => set.name === setName && pairs(set).some((pair) => attribute(pair, "name") === name),
  );
}
