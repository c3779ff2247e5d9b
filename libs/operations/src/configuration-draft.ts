/**
 * A mutable working copy of the configuration, with a list of entries per section, to which
 * statements are applied.
 */
import {
  type CibError,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  makeElement,
  readNvpairs,
  withChildren,
  withSection,
} from "@quorate/cib";
import { type Issue, type Place, spellNode } from "@quorate/core";
import { completeIds, freeId, targetOf, withOldIds } from "./complete-ids.ts";
import { deleteElements } from "./delete-elements.ts";
import { Draft } from "./draft.ts";
import { groupOf, groupResources, ungroupResources } from "./group-members.ts";
import { redirectConstraint } from "./redirect-constraints.ts";
import { orRefusal, suggestion } from "./refusal.ts";
import { CLONES } from "./resources.ts";
import { propertyNames, updateOtherNames } from "./set-properties.ts";
import { areEquivalent, referencedIds } from "./element-equivalence.ts";
import { flattenResources, membersOf, nestResources } from "./flatten-resources.ts";
import { isPlainSet, withPair, withPairs, withPairsEverywhere } from "./merge-nvpairs.ts";
import { areAlike, supersededSets } from "./ruled-sets.ts";
import { withWritesInEffect } from "./effective-writes.ts";
import { setByPath } from "./set-by-path.ts";
import type { ChangeMode, GroupChange, Token } from "./statement.ts";

/**
 * The section that each element type belongs to. Options and fencing levels are handled separately.
 */
const SECTION_OF: Readonly<Record<string, string>> = {
  primitive: "resources",
  template: "resources",
  group: "resources",
  clone: "resources",
  master: "resources",
  bundle: "resources",
  rsc_location: "constraints",
  rsc_colocation: "constraints",
  rsc_order: "constraints",
  rsc_ticket: "constraints",
  tag: "tags",
  acl_target: "acls",
  acl_group: "acls",
  acl_role: "acls",
  alert: "alerts",
};

/** Maps each section to the id of the nvpair set that holds its options by default. */
const OPTION_SETS: Readonly<Record<string, string>> = {
  crm_config: "cib-bootstrap-options",
  rsc_defaults: "rsc-options",
  op_defaults: "op-options",
};

/**
 * Meta-attributes that operators set to stop or unmanage a resource. Redefining the resource in
 * `update` mode preserves these attributes.
 */
const OPERATOR_SETTINGS: ReadonlySet<string> = new Set([
  "target-role",
  "is-managed",
  "maintenance",
]);

/** The other modes keep all sections. */
const KEPT_SECTIONS: Partial<Record<ChangeMode, readonly string[]>> = {
  replace: ["nodes"],
  apply: ["nodes", "crm_config"],
};

export class ConfigurationDraft {
  readonly issues: Issue[] = [];
  code: CibError["code"] = "QUORATE_CIB_INVALID";
  readonly #before: XmlElement;
  readonly #mode: ChangeMode;
  readonly #old = new Map<string, readonly XmlElement[]>();
  readonly #sections = new Map<string, readonly XmlElement[]>();
  readonly #indexes = new WeakMap<readonly XmlElement[], Map<string, number>>();
  /** The list that `#put` may change in place, by section. */
  readonly #writable = new Map<string, XmlElement[]>();
  readonly #referenced: Set<string>;
  readonly #defined = new Map<string, Place | null>();
  /** The sets of options that this input has written, by id. */
  readonly #writtenSets = new Set<string | null>();
  /** By section and name, the ids of the sets to which this input has written a value. */
  readonly #writtenPairs = new Map<string, Map<string, Set<string | null>>>();
  readonly #supersededSets = new Set<XmlElement>();
  /** The values that this input has put into constraints. */
  readonly #newlyConstrained = new Set<string>();
  /** Caches the values in the constraints, until `#edit` changes them. */
  #constrained: ReadonlySet<string> | null = null;

  constructor(configuration: XmlElement, mode: ChangeMode) {
    this.#before = configuration;
    this.#mode = mode;
    this.#referenced = new Set(referencedIds(configuration));
    for (const section of configuration.children) {
      const entries =
        section.name === "resources" ? flattenResources(section.children) : section.children;
      this.#old.set(section.name, entries);
      const stays = KEPT_SECTIONS[mode]?.includes(section.name) ?? true;
      this.#sections.set(section.name, stays ? entries : []);
      // A property under a rule is a definition, so it stays only if the text has it
      if (mode === "apply" && section.name === "crm_config")
        for (const set of entries.filter((one) => !isPlainSet(one))) this.#supersededSets.add(set);
    }
  }

  define(element: XmlElement, word: Token): void {
    const { name } = element;
    for (const id of referencedIds(element)) this.#referenced.add(id);
    if (name === "node") this.#setNode(element);
    else if (name === "cluster_property_set") this.#setProperties(element);
    else if (name === "fencing-topology") this.#setLevels(element);
    else if (Object.hasOwn(OPTION_SETS, name) && name !== "crm_config") {
      for (const set of element.children) this.#setOptions(name, set);
    } else if (Object.hasOwn(SECTION_OF, name) && attribute(element, "id") !== null) {
      const home = SECTION_OF[name] ?? "";
      const entries = home === "resources" ? flattenResources([element]) : [element];
      for (const entry of entries) this.#put(home, entry, word);
    } else {
      const expected = "expected one element with an id, such as <primitive id=...>";
      this.addError(`${expected}, found <${name}>`, word.place);
    }
  }

  /**
   * Deletes the elements with the given ids and all references to them. A group or clone that loses
   * its last member is deleted too.
   */
  delete(ids: readonly Token[]): void {
    const isTopology = ({ text }: Token): boolean =>
      /^fencing[_-]topology$/i.test(text) && this.#sectionOf(text) === null;
    if (ids.some(isTopology)) this.#sections.set("fencing-topology", []);
    const others = ids.filter((word) => !isTopology(word));
    this.#edit(others[0]?.place ?? null, (draft) =>
      deleteElements(draft, { kind: "delete", ids: others.map(({ text }) => text) }),
    );
  }

  addMonitor({ text: id, place }: Token, operation: XmlElement): void {
    const resources = this.#entries("resources");
    const resource = resources.find((one) => attribute(one, "id") === id);
    if (resource === undefined || !["primitive", "template"].includes(resource.name)) {
      const others = resources.filter((one) => one !== resource);
      const hint = suggestion(
        id,
        others.map((one) => attribute(one, "id") ?? ""),
      );
      this.addError(`there is no primitive ${id}${hint}`, place, "QUORATE_NOT_FOUND");
      return;
    }
    const list = child(resource, "operations") ?? makeElement("operations");
    const isSame = (op: XmlElement): boolean =>
      ["name", "interval", "role"].every((key) => attribute(op, key) === attribute(operation, key));
    const operations = [...list.children.filter((op) => !isSame(op)), operation];
    const changed = withSection(resource, withChildren(list, operations));
    this.#sections.set(
      "resources",
      resources.map((one) => (one === resource ? changed : one)),
    );
  }

  setValue({ text, place }: Token, value: string): void {
    this.#edit(place, (draft) => setByPath(draft, text, value));
  }

  regroup({ group, member, isAdded, position }: GroupChange): void {
    const members = [member.text];
    this.#edit(member.place, (draft) => {
      groupOf(draft, group);
      if (isAdded) groupResources(draft, { kind: "group", group, members, position });
      else ungroupResources(draft, { kind: "ungroup", group, members });
    });
  }

  addError(message: string, place: Place | null, code?: CibError["code"]): void {
    if (this.issues.length === 0 && code !== undefined) this.code = code;
    this.issues.push({ severity: "error", path: "", place, message });
  }

  /**
   * Builds the resulting configuration. The result is valid only if `issues` is empty afterwards.
   */
  finish(): XmlElement {
    let result = this.#before;
    for (const [name, entries] of this.#sections) {
      const written = this.#writtenPairs.get(name);
      const kind = name === "crm_config" ? "cluster_property_set" : "meta_attributes";
      const settled = (written === undefined ? entries : withWritesInEffect(entries, kind, written))
        .filter((entry) => !this.#supersededSets.has(entry))
        .map((entry) => this.#settled(name, entry));
      const inside = name === "resources" ? nestResources(settled, this.issues) : settled;
      const section = child(result, name) ?? makeElement(name);
      const isNew = child(result, name) === null;
      if (!isNew || inside.length > 0) result = withSection(result, withChildren(section, inside));
    }
    return completeIds(result);
  }

  /**
   * Returns the element to store for a new definition, `entry`. If an existing element has the same
   * id and is equivalent, returns the existing element. Otherwise returns `entry`, whose children
   * reuse the ids of the existing element's children.
   */
  #settled(section: string, entry: XmlElement): XmlElement {
    const id = attribute(entry, "id");
    const entries = this.#old.get(section) ?? [];
    const old = id === null ? undefined : entries[this.#indexOf(entries).get(id) ?? -1];
    if (old === undefined || old === entry) return entry;
    const withIds = withOldIds(entry, old);
    return areEquivalent(withIds, old, this.#referenced) ? old : withIds;
  }

  #entries(section: string): readonly XmlElement[] {
    return this.#sections.get(section) ?? [];
  }

  #writableEntries(section: string): XmlElement[] {
    const known = this.#writable.get(section);
    if (known === this.#entries(section)) return known;
    const copy = [...this.#entries(section)];
    this.#writable.set(section, copy);
    this.#sections.set(section, copy);
    return copy;
  }

  #sectionOf(id: string): string | null {
    for (const [name, entries] of this.#sections) {
      if (entries.some((entry) => attribute(entry, "id") === id)) return name;
    }
    const isNode = this.#entries("nodes").some((node) => attribute(node, "uname") === id);
    return isNode ? "nodes" : null;
  }

  #put(section: string, element: XmlElement, word: Token): void {
    const id = attribute(element, "id") ?? "";
    if (this.#defined.has(id)) {
      const line = this.#defined.get(id)?.line;
      const where = line === undefined ? "" : `, first on line ${line}`;
      this.addError(`${id} is defined twice${where}`, word.place);
      return;
    }
    this.#defined.set(id, word.place);
    if (section === "constraints")
      for (const value of valuesIn(element)) this.#newlyConstrained.add(value);
    const entries = this.#writableEntries(section);
    const index = this.#indexOf(entries);
    const at = index.get(id) ?? -1;
    const old = entries[at];
    if (old === undefined) {
      index.set(id, entries.length);
      entries.push(element);
      if (section === "resources") this.#redirectTo(element);
    } else if (this.#mode === "create") {
      const instead = "change it with `load update` or remove it with `delete`";
      this.addError(`${id} already exists: ${instead}`, word.place, "QUORATE_EXISTS");
    } else {
      entries[at] = this.#mode === "update" ? withOperatorSettings(element, old) : element;
      if (CLONES.includes(element.name)) this.#redirectTo(element, { onlyInput: true });
    }
  }

  /**
   * Rewrites constraints that name a member of a new group or clone (`holder`), so that they name
   * the group or clone instead.
   */
  #redirectTo(holder: XmlElement, { onlyInput = false } = {}): void {
    const members = new Set(this.#insideOf(holder));
    if (members.size === 0) return;
    const id = attribute(holder, "id") ?? "";
    const isNamed = (one: string): boolean =>
      this.#wasConstrained(one) || (holder.name !== "group" && this.#newlyConstrained.has(one));
    if (![...members].some(isNamed)) return;
    this.#newlyConstrained.add(id);
    const constraints = this.#entries("constraints").flatMap((constraint) => {
      // Do not redirect a constraint that is defined in the same input as the group, because the
      // user may have named the member on purpose
      const isOfInput = this.#defined.has(attribute(constraint, "id") ?? "");
      const isMeant = isOfInput ? holder.name === "group" : onlyInput;
      return isMeant ? [constraint] : redirectConstraint(constraint, members, id);
    });
    const isSame = constraints.every((one, at) => one === this.#entries("constraints")[at]);
    if (!isSame || constraints.length !== this.#entries("constraints").length) {
      this.#sections.set("constraints", constraints);
    }
  }

  /** False if only constraints of this input can name the resource. */
  #wasConstrained(id: string): boolean {
    this.#constrained ??= new Set(this.#entries("constraints").flatMap(valuesIn));
    return this.#constrained.has(id);
  }

  #insideOf(holder: XmlElement): readonly string[] {
    const members = membersOf(holder);
    if (holder.name === "group" || members.length === 0) return members;
    const resources = this.#entries("resources");
    const inner = members.flatMap((id) => resources[this.#indexOf(resources).get(id) ?? -1] ?? []);
    return [...members, ...inner.flatMap((one) => membersOf(one))];
  }

  /** Returns a cached map from entry id to position in `entries`. */
  #indexOf(entries: readonly XmlElement[]): Map<string, number> {
    const known = this.#indexes.get(entries);
    if (known !== undefined) return known;
    const index = new Map(entries.map((entry, at) => [attribute(entry, "id") ?? "", at]));
    this.#indexes.set(entries, index);
    return index;
  }

  /** Runs the edit of another intent on the configuration as it is defined so far. */
  #edit(place: Place | null, edit: (draft: Draft) => void): void {
    const sections = [...this.#sections].map(([name, entries]) =>
      makeElement(name, {}, name === "resources" ? nestResources(entries, []) : entries),
    );
    const draft = new Draft(makeElement("cib", {}, [makeElement("configuration", {}, sections)]));
    const edited = orRefusal(() => edit(draft));
    if (!edited.ok) {
      const { code, message } = edited.error;
      this.addError(message, place, code === "QUORATE_NOT_FOUND" ? code : undefined);
      return;
    }
    this.#constrained = null;
    // The planner removes a section together with its last element
    for (const name of this.#sections.keys()) this.#sections.set(name, []);
    for (const { name, children: entries } of child(draft.toRoot(), "configuration")!.children)
      this.#sections.set(name, name === "resources" ? flattenResources(entries) : entries);
  }

  #setProperties(set: XmlElement): void {
    this.#setOptions("crm_config", set);
    const pairs = isPlainSet(set) ? readNvpairs(set) : new Map<string, string>();
    for (const [name, value] of pairs) {
      const others = propertyNames(name).slice(1);
      if (others.length > 0 && !others.some((one) => pairs.has(one)))
        this.#edit(set.place, (draft) => updateOtherNames(draft, name, value));
    }
  }

  #setOptions(section: string, set: XmlElement): void {
    const entries = this.#entries(section);
    const id = attribute(set, "id");
    const at = entries.findIndex((entry) => id !== null && attribute(entry, "id") === id);
    const old = entries[at];
    this.#writtenSets.add(id);
    if (id === null && isPlainSet(set)) {
      const known =
        this.#mode === "apply" && entries.length === 0
          ? this.#old.get(section)?.find(isPlainSet)
          : undefined;
      const wanted = {
        name: set.name,
        id: known?.attributes["id"] ?? OPTION_SETS[section] ?? null,
      };
      this.#sections.set(section, withPairs(entries, set.children, wanted));
    } else if (id === null) {
      this.#setRuledOptions(section, set);
    } else if (old === undefined) {
      this.#sections.set(section, [...entries, set]);
    } else {
      const isMerged = isPlainSet(set) && isPlainSet(old);
      const next = isMerged ? set.children.reduce(withPair, old) : set;
      this.#sections.set(section, entries.with(at, next));
    }
    if (isPlainSet(set)) this.#noteWrites(section, set);
  }

  /** A pair without the id of its set has gone to the first set that has its name. */
  #noteWrites(section: string, set: XmlElement): void {
    const written = this.#writtenPairs.get(section) ?? new Map<string, Set<string | null>>();
    this.#writtenPairs.set(section, written);
    for (const name of readNvpairs(set).keys()) {
      const home = this.#entries(section).find(
        (one) => isPlainSet(one) && readNvpairs(one).has(name),
      );
      const id = attribute(set, "id") ?? attribute(home ?? set, "id");
      written.set(name, (written.get(name) ?? new Set()).add(id));
    }
  }

  /** A set without an id replaces its earlier versions, which older releases have piled up. */
  #setRuledOptions(section: string, set: XmlElement): void {
    const entries = this.#entries(section);
    const prefix = `${OPTION_SETS[section] ?? section}-rule`;
    const generated = entries.filter((one) => {
      const id = attribute(one, "id");
      const isFree = id !== null && !this.#writtenSets.has(id);
      return isFree && id.replace(/-\d+$/, "") === prefix;
    });
    const [old, ...others] = supersededSets(set, generated, {
      ignoresDates: this.#mode !== "create",
    });
    for (const one of others) this.#supersededSets.add(one);
    const taken = [...this.#sections.values()].flat().map((one) => attribute(one, "id") ?? "");
    const id = old?.attributes["id"] ?? freeId(prefix, new Set(taken));
    this.#writtenSets.add(id);
    const named = { ...set, attributes: { id, ...set.attributes } };
    this.#sections.set(
      section,
      old === undefined ? [...entries, named] : entries.with(entries.indexOf(old), named),
    );
  }

  /**
   * Merges a `node` statement into the existing node. Node attributes that the statement does not
   * mention are kept.
   */
  #setNode(node: XmlElement): void {
    const nodes = this.#entries("nodes");
    const name = this.#spelled(attribute(node, "uname") ?? attribute(node, "id") ?? "", node);
    const at = nodes.findIndex((one) => (attribute(one, "uname") ?? attribute(one, "id")) === name);
    const old = nodes[at];
    if (old === undefined) {
      const attributes = { id: name, ...node.attributes };
      this.#sections.set("nodes", [...nodes, { ...node, attributes }]);
      return;
    }
    if (areEquivalent({ ...node, attributes: old.attributes }, old, this.#referenced)) return;
    let sets = [...old.children];
    const omitted = sets.filter((one) => !node.children.some((set) => areAlike([set], [one])));
    for (const set of node.children) {
      const isKnown = sets.some((one) =>
        areEquivalent(
          { ...set, attributes: { ...set.attributes, id: attribute(one, "id") ?? "" } },
          one,
          this.#referenced,
        ),
      );
      if (isKnown) continue;
      const earlier = supersededSets(set, omitted, { ignoresDates: this.#mode !== "create" });
      sets = isPlainSet(set)
        ? withPairs(sets, set.children, { name: set.name, id: null })
        : [...sets.filter((one) => !earlier.includes(one)), set];
    }
    for (const kind of ["instance_attributes", "utilization"]) {
      const [given, plain] = [node.children, sets].map((all) =>
        all.filter((set) => set.name === kind && isPlainSet(set)),
      );
      // A statement that has several sets is a copy of the node, and means each of them
      if (given!.length === 1 && plain!.length > 1) sets = withPairsEverywhere(sets, given![0]!);
    }
    this.#sections.set("nodes", nodes.with(at, withChildren(old, sets)));
  }

  /** Returns the name of a node, which `element` mentions, as the configuration spells it. */
  #spelled(name: string, element: XmlElement): string {
    const known = this.#entries("nodes").flatMap((node) => attribute(node, "uname") ?? []);
    const found = spellNode(name, known);
    if (!found.ok) this.addError(found.error, element.place);
    return found.ok ? found.value : name;
  }

  /** Replaces the fencing levels of each target that the statement names. */
  #setLevels(topology: XmlElement): void {
    const names = this.#entries("nodes").map((node) => attribute(node, "uname") ?? "");
    const levels = children(topology, "fencing-level").flatMap((level) =>
      targetOf(level) === ""
        ? names.map((target) => ({ ...level, attributes: { target, ...level.attributes } }))
        : [level],
    );
    if (levels.length === 0) {
      this.addError(
        "the configuration has no nodes yet: write NODE: before the devices",
        topology.place,
      );
    }
    const targets = new Set(levels.map(targetOf));
    const old = this.#old.get("fencing-topology") ?? [];
    const stays = this.#entries("fencing-topology").filter(
      (level) => !targets.has(targetOf(level)),
    );
    const placed = levels.map((level) => {
      const same = old.find((one) => keyOf(one) === keyOf(level));
      return same === undefined ? level : withOldIds(level, same);
    });
    const position = (level: XmlElement): number => {
      const at = old.findIndex((one) => keyOf(one) === keyOf(level));
      return at < 0 ? old.length : at;
    };
    const all = [...stays, ...placed].toSorted((a, b) => position(a) - position(b));
    this.#sections.set("fencing-topology", all);
  }
}

function valuesIn(element: XmlElement): readonly string[] {
  return [...descendants(element)].flatMap(({ attributes }) => Object.values(attributes));
}

function keyOf(level: XmlElement): string {
  return `${attribute(level, "index") ?? ""} ${targetOf(level)}`;
}

function withOperatorSettings(element: XmlElement, old: XmlElement): XmlElement {
  const pairsOf = (resource: XmlElement): XmlElement[] =>
    children(resource, "meta_attributes").flatMap((set) => children(set, "nvpair"));
  const named = new Set(pairsOf(element).map((pair) => attribute(pair, "name")));
  const kept = pairsOf(old).filter((pair) => {
    const name = attribute(pair, "name") ?? "";
    return OPERATOR_SETTINGS.has(name) && !named.has(name);
  });
  const sets = withPairs(element.children, kept, { name: "meta_attributes", id: null });
  return kept.length === 0 ? element : withChildren(element, sets);
}
