/**
 * Evaluates sets of nvpairs: which sets apply, in which order, and which value wins (see
 * libs/scheduler/rules/1-state.md B1 to B4).
 */
import type { XmlElement } from "@quorate/cib";
import { anyRulePasses } from "./rules.ts";
import type { RuleContext } from "./rules.ts";
import { descendants, parseScore } from "@quorate/cib";

/**
 * Index of the document's elements by id. A duplicate id resolves to nothing (see
 * libs/scheduler/rules/1-state.md A8).
 */
export class IdIndex {
  readonly #root: XmlElement;
  /** The elements by id. The map is built on first use, because most documents have no id-ref. */
  #elements: Map<string, XmlElement | null> | null = null;

  constructor(root: XmlElement) {
    this.#root = root;
  }

  /**
   * Returns the target of the element's `id-ref`, or the element itself if it has none. Returns
   * null for a dangling reference.
   */
  resolve(element: XmlElement): XmlElement | null {
    const reference = element.attributes["id-ref"];
    if (reference === undefined) return element;
    this.#elements ??= indexById(this.#root);
    return this.#elements.get(`${element.name} ${reference}`) ?? null;
  }
}

function indexById(root: XmlElement): Map<string, XmlElement | null> {
  const elements = new Map<string, XmlElement | null>();
  for (const element of descendants(root)) {
    const key = `${element.name} ${element.attributes["id"] ?? ""}`;
    elements.set(key, elements.has(key) ? null : element);
  }
  return elements;
}

export interface SetOptions {
  /** If true, the last value for a name wins instead of the first. */
  readonly overwrite?: boolean;
  /** Id of a set that is evaluated first, regardless of its score. */
  readonly first?: string;
}

/**
 * Reads the name-value pairs of every child element of `parent` that is called `name` (such as
 * `meta_attributes`) and whose rules pass, and adds the pairs to `into`.
 */
export function readSets(
  parent: XmlElement,
  name: string,
  into: Map<string, string>,
  {
    ids,
    context,
    options = {},
  }: { readonly ids: IdIndex; readonly context: RuleContext; readonly options?: SetOptions },
): void {
  const sets: { readonly element: XmlElement; readonly score: number }[] = [];
  for (const child of parent.children) {
    if (child.name !== name) continue;
    const element = ids.resolve(child);
    if (element !== null)
      sets.push({ element, score: parseScore(element.attributes["score"] ?? "") });
  }
  if (sets.length > 1) {
    const isFirst = (set: XmlElement): number => Number(set.attributes["id"] === options.first);
    // Among attribute sets with equal scores, the set that is later in the document is read first.
    sets.reverse();
    sets.sort((a, b) => isFirst(b.element) - isFirst(a.element) || b.score - a.score);
  }
  for (const { element } of sets) {
    if (anyRulePasses(element, context)) readPairs(element, into, ids, options.overwrite ?? false);
  }
}

function readPairs(
  set: XmlElement,
  into: Map<string, string>,
  ids: IdIndex,
  overwrite: boolean,
): void {
  const wrapper = set.children.find((child) => child.name === "attributes");
  for (const pair of (wrapper ?? set).children) {
    if (pair.name !== "nvpair") continue;
    const target = ids.resolve(pair);
    const name = pair.attributes["name"] ?? target?.attributes["name"];
    const value = pair.attributes["value"] ?? target?.attributes["value"];
    if (name === undefined || value === undefined) continue;
    if (value.toLowerCase() === "#default") into.delete(name);
    else if (overwrite || !into.has(name)) into.set(name, value);
  }
}
