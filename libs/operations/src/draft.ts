/** A mutable copy of a CIB's configuration, which a plan or one step of a pcs command edits. */
import {
  type XmlElement,
  agentPairId,
  attribute,
  configurationOf,
  withSection,
} from "@quorate/cib";
import { BEYOND_THIS_NODE, refuse } from "./refusal.ts";

export type Pairs = ReadonlyMap<string, string>;

export class DraftElement {
  readonly name: string;
  readonly children: DraftElement[] = [];
  parent: DraftElement | null = null;
  /** The element that this one was copied from. The result reuses it if nothing has changed. */
  source: XmlElement | null = null;
  isWritten = false;
  /** Null until the source's attributes are copied, which most elements never need. */
  #attributes: Map<string, string> | null;

  constructor(name: string, attributes?: Iterable<readonly [string, string]>) {
    this.name = name;
    this.#attributes = attributes === undefined ? null : new Map(attributes);
  }

  get attributes(): Map<string, string> {
    return (this.#attributes ??= new Map(Object.entries(this.source?.attributes ?? {})));
  }

  get hasSourceAttributes(): boolean {
    const [own, original] = [this.#attributes, this.source?.attributes ?? {}];
    return (
      own === null ||
      (own.size === Object.keys(original).length &&
        [...own].every(([key, value]) => original[key] === value))
    );
  }

  get id(): string {
    return this.get("id") ?? "";
  }

  get(name: string): string | undefined {
    if (this.#attributes === null && this.source !== null)
      return attribute(this.source, name) ?? undefined;
    return this.attributes.get(name);
  }

  /**
   * Sets an attribute. The element is stored even if it already had the value, because the copy of
   * the CIB that was read may be out of date.
   */
  write(name: string, value: string): void {
    this.attributes.set(name, value);
    this.isWritten = true;
  }

  /** Sets the value of an `nvpair`. Null removes the pair. */
  assign(value: string | null): void {
    if (value === null) this.remove();
    else this.write("value", value);
  }

  /** Sets attributes. Null removes one. */
  update(values: ReadonlyMap<string, string | null>): void {
    for (const [name, value] of values) {
      if (value === null) this.attributes.delete(name);
      else this.attributes.set(name, value);
    }
  }

  /** Returns the children that have one of the names. */
  named(...names: readonly string[]): DraftElement[] {
    return this.children.filter(({ name }) => names.includes(name));
  }

  /** Returns this element and its descendants in document order, if they have one of the names. */
  all(...names: readonly string[]): DraftElement[] {
    const found: DraftElement[] = [];
    const visit = (element: DraftElement): void => {
      if (names.length === 0 || names.includes(element.name)) found.push(element);
      element.children.forEach(visit);
    };
    visit(this);
    return found;
  }

  /** Appends a new child. */
  add(name: string, attributes: Readonly<Record<string, string | undefined>>): DraftElement {
    const given = Object.entries(attributes).filter(
      (entry): entry is [string, string] => entry[1] !== undefined,
    );
    return this.adopt(new DraftElement(name, given));
  }

  /** Moves an element here, before the child `next` or else to the end. */
  adopt(element: DraftElement, next?: DraftElement): DraftElement {
    if (element === next) return element;
    element.remove();
    if (next === undefined) this.children.push(element);
    else this.children.splice(this.children.indexOf(next), 0, element);
    element.parent = this;
    return element;
  }

  replaceChildren(sources: readonly XmlElement[]): void {
    this.children.length = 0;
    for (const source of sources) this.adopt(draftOf(source));
  }

  replaceBy(elements: readonly DraftElement[]): void {
    for (const element of elements) this.parent?.adopt(element, this);
    this.remove();
  }

  remove(): void {
    this.parent?.children.splice(this.parent.children.indexOf(this), 1);
    this.parent = null;
  }
}

const ID = /^[\p{L}_][\p{L}\p{N}_.-]*$/u;
/** The `id` of these elements refers to something else, or is no XML id. */
const NOT_DEFINING = new Set(["node", "obj_ref", "resource_ref", "role", "acl_target"]);

export class Draft {
  readonly configuration: DraftElement;
  /** The CIB without any edits. */
  readonly original: XmlElement;
  /** The number of elements, plus one for each id that was generated since. */
  #size: number;
  #visitsLeft: number;
  readonly #isByAgent: boolean;

  /** Searches are refused once they have visited `visitsMax` elements in all. */
  constructor(root: XmlElement, visitsMax: number = Infinity, isByAgent: boolean = false) {
    this.#isByAgent = isByAgent;
    this.original = root;
    this.configuration = draftOf(configurationOf(root));
    this.#size = visitsMax === Infinity ? 0 : this.configuration.all().length;
    this.#visitsLeft = visitsMax;
  }

  /** Counts a search of this many elements. Default: all. */
  countSearch(visits: number = this.#size): void {
    this.#visitsLeft -= visits;
    if (this.#visitsLeft < 0)
      refuse("beyondNode", `${BEYOND_THIS_NODE} so large a change at once; send it in parts`);
  }

  /** Returns the CIB with the edits made so far. */
  toRoot(): XmlElement {
    return withSection(this.original, elementOf(this.configuration));
  }

  /** Returns a section, and creates it if it is missing. */
  section(name: string): DraftElement {
    return this.configuration.named(name)[0] ?? this.configuration.add(name, {});
  }

  /** Returns the children of a section. */
  items(section: string): DraftElement[] {
    const items = this.configuration.named(section).flatMap(({ children }) => children);
    this.countSearch(items.length);
    return items;
  }

  find(id: string): DraftElement | undefined {
    // Generating an id takes time in proportion to its length
    this.countSearch(this.#size + id.length);
    return findIn(this.configuration, id);
  }

  /** Checks an id that the user chose for a new element. */
  newId(id: string): string {
    if (!ID.test(id))
      refuse(
        "usage",
        `"${id}" is no valid id: expected a letter or _, then letters, digits, . - _`,
      );
    if (this.find(id) !== undefined) refuse("exists", `${id} already exists`);
    return id;
  }

  /** Returns the user's id if there is one, and otherwise an unused id derived from `wanted`. */
  idFor(wanted: string, given?: string): string {
    if (given !== undefined) return this.newId(given);
    const base = wanted.replaceAll(/^[^\p{L}_]+|[^\p{L}\p{N}_.-]/gu, "");
    let id = base;
    for (let number = 1; this.find(id) !== undefined; number += 1) id = `${base}-${number}`;
    this.#size += 1;
    return id;
  }

  /**
   * Sets pairs in the owner's first set of this kind. An empty value removes the pair. The set is
   * created only if a pair needs it.
   */
  setPairs(
    owner: DraftElement,
    kind: string,
    pairs: Pairs,
    setId: string = `${owner.id}-${kind}`,
  ): void {
    const present = owner.named(kind).find((set) => set.get("id-ref") === undefined);
    if (present === undefined && [...pairs.values()].every((value) => value === "")) return;
    this.updateSet(present ?? owner.add(kind, { id: this.idFor(setId) }), pairs);
  }

  updateSet(set: DraftElement, pairs: Pairs): void {
    for (const [name, value] of pairs) {
      const old = set.named("nvpair").filter((pair) => pair.get("name") === name);
      if (value === "") for (const pair of old) pair.remove();
      else if (old.length === 0) this.addPair(set, name, value);
      else for (const pair of old) pair.attributes.set("value", value);
    }
  }

  /** Adds a set to a new element. Empty values are stored. */
  addSet(owner: DraftElement, kind: string, pairs: Pairs): void {
    if (pairs.size === 0) return;
    const set = owner.add(kind, { id: this.idFor(`${owner.id}-${kind}`) });
    for (const [name, value] of pairs) this.addPair(set, name, value);
  }

  addPair(set: DraftElement, name: string, value: string): DraftElement {
    const wanted = `${set.id}-${name}`;
    const id = this.idFor(this.#isByAgent ? agentPairId(wanted) : wanted);
    return set.add("nvpair", { id, name, value });
  }
}

function findIn(element: DraftElement, id: string): DraftElement | undefined {
  if (element.get("id") === id && !NOT_DEFINING.has(element.name)) return element;
  for (const one of element.children) {
    const found = findIn(one, id);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the pairs of the sets. If a name occurs twice, the first value counts. */
export function pairsIn(sets: readonly DraftElement[]): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const pair of sets.flatMap((set) => set.named("nvpair"))) {
    const name = pair.get("name");
    if (name !== undefined && !pairs.has(name)) pairs.set(name, pair.get("value") ?? "");
  }
  return pairs;
}

/** Returns the owner's sets that always apply, and that are not a reference to another set. */
export function plainSets(owner: DraftElement, kind: string): DraftElement[] {
  return owner
    .named(kind)
    .filter((set) => set.get("id-ref") === undefined && set.named("rule").length === 0);
}

/** Returns the pairs of the plain sets that have one of the names and a value of their own. */
export function plainPairs(
  owner: DraftElement,
  kind: string,
  names: readonly string[],
): DraftElement[] {
  return plainSets(owner, kind)
    .flatMap((set) => set.named("nvpair"))
    .filter((pair) => names.includes(pair.get("name") ?? "") && pair.get("id-ref") === undefined);
}

export function draftOf(source: XmlElement): DraftElement {
  const element = new DraftElement(source.name);
  element.source = source;
  for (const one of source.children) element.adopt(draftOf(one));
  return element;
}

export function elementOf(element: DraftElement): XmlElement {
  const { name, source, isWritten } = element;
  const children = element.children.map(elementOf);
  const isSame =
    source !== null &&
    !isWritten &&
    children.length === source.children.length &&
    children.every((one, at) => one === source.children[at]) &&
    element.hasSourceAttributes;
  if (isSame) return source;
  const place = source?.place ?? null;
  return { name, attributes: Object.fromEntries(element.attributes), children, place };
}
