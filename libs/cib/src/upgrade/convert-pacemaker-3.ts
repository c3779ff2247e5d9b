/**
 * Converts a document of Pacemaker 3 to the schema that Quorate stores. Its syntax is a subset of
 * ours, but some defaults differ. The conversion writes these defaults out, so the result means the
 * same to every version of Quorate and of Pacemaker.
 */
import type { Issue } from "@quorate/core";
import { IssueList } from "../check/issue-list.ts";
import { freeId } from "../nvpair-edit.ts";
import { readMeta } from "../options/read-option.ts";
import type { XmlElement } from "../types.ts";
import { parseScore } from "../values.ts";
import {
  attribute,
  child,
  children,
  descendants,
  makeElement,
  withAttribute,
} from "../xml/element.ts";
import { below, makeNvpair, mapChild, mapChildren, pairs } from "./upgrade-notes.ts";

/** The schema that Pacemaker 3.0 writes. */
export const PACEMAKER_3_SCHEMA = "pacemaker-4.0";

const BOOTSTRAP_SET = "cib-bootstrap-options";

interface Document {
  readonly configuration: XmlElement;
  /** The targets of all `id-ref` attributes, by id. */
  readonly referenced: ReadonlyMap<string, XmlElement>;
}

interface Setting {
  readonly value: string;
  /** True if the value applies only when a rule passes. */
  readonly isConditional: boolean;
}

/**
 * Makes the defaults of Pacemaker 3 explicit, and leaves `validate-with` as it is. Reports an error
 * for a clone whose `globally-unique` would depend on a rule.
 */
export function withPacemaker3Defaults(root: XmlElement): {
  readonly root: XmlElement;
  readonly issues: readonly Issue[];
} {
  const configuration = child(root, "configuration");
  if (configuration === null) return { root, issues: [] };
  const document = { configuration, referenced: referencedElements(configuration) };
  const issues = new IssueList();
  const position = below({ element: root, above: null }, configuration);
  const withOptions = mapChild(configuration, "crm_config", (config) =>
    settingsOf(document, config, "concurrent-fencing").length > 0
      ? config
      : withTrue(document, config, "concurrent-fencing"),
  );
  const withClones = mapChild(withOptions, "resources", (resources) =>
    mapChild(resources, "clone", (clone) => {
      const isUnique = isUniqueByDefault(document, clone);
      if (isUnique === null)
        issues.add("error", below(below(position, resources), clone), DEPENDS_ON_RULE);
      return isUnique === true ? withTrue(document, clone, "globally-unique") : clone;
    }),
  );
  const converted = mapChild(root, "configuration", () => withValidThresholds(withClones));
  return { root: converted, issues: issues.list() };
}

const DEPENDS_ON_RULE =
  "whether this clone is globally unique depends on a rule; " +
  "set globally-unique in a meta_attributes set without a rule";

function referencedElements(configuration: XmlElement): ReadonlyMap<string, XmlElement> {
  const all = [...descendants(configuration)];
  const wanted = new Set(all.map((element) => attribute(element, "id-ref")));
  const targets = new Map<string, XmlElement>();
  for (const element of all) {
    const id = attribute(element, "id");
    if (id !== null && wanted.has(id)) targets.set(id, element);
  }
  return targets;
}

/**
 * True if the clone does not set `globally-unique` and allows several instances on a node. Null if
 * the answer depends on a rule.
 */
function isUniqueByDefault(document: Document, clone: XmlElement): boolean | null {
  const owners = [clone, ...children(document.configuration, "rsc_defaults")];
  const find = (name: string): Setting[] =>
    owners.flatMap((owner) => settingsOf(document, owner, name));
  const unique = find("globally-unique");
  if (unique.some(({ isConditional }) => !isConditional)) return false;
  const limits = find("clone-node-max");
  const certain = limits.findIndex(({ isConditional }) => !isConditional);
  const possible = certain === -1 ? limits : limits.slice(0, certain + 1);
  if (!possible.some(({ value }) => readMeta("clone-node-max", value) > 1)) return false;
  return certain === 0 && unique.length === 0 ? true : null;
}

function setNameOf(owner: XmlElement): string {
  return owner.name === "crm_config" ? "cluster_property_set" : "meta_attributes";
}

/** Returns the owner's values for an option, in order of precedence. */
function settingsOf({ referenced }: Document, owner: XmlElement, name: string): Setting[] {
  const resolve = (element: XmlElement): XmlElement =>
    referenced.get(attribute(element, "id-ref") ?? "") ?? element;
  const scoreOf = (set: XmlElement): number => parseScore(attribute(set, "score"));
  const sets = children(owner, setNameOf(owner)).map(resolve).toReversed();
  return sets
    .toSorted((a, b) => scoreOf(b) - scoreOf(a))
    .flatMap((set) =>
      pairs(set)
        .map(resolve)
        .filter((pair) => attribute(pair, "name") === name)
        .flatMap((pair) => attribute(pair, "value") ?? [])
        .map((value) => ({ value, isConditional: child(set, "rule") !== null })),
    );
}

/** Sets an option to true, in a set that has no rule and that no other element refers to. */
function withTrue(document: Document, owner: XmlElement, name: string): XmlElement {
  const { configuration, referenced } = document;
  const setName = setNameOf(owner);
  const own = children(owner, setName).find((set) => {
    const id = attribute(set, "id");
    return id !== null && !referenced.has(id) && child(set, "rule") === null;
  });
  const ownerId = attribute(owner, "id");
  const set =
    own ??
    makeElement(setName, {
      id: freeId(configuration, ownerId === null ? BOOTSTRAP_SET : `${ownerId}-${setName}`),
    });
  const id = freeId(configuration, `${attribute(set, "id") ?? ""}-${name}`);
  const filled = { ...set, children: [...set.children, makeNvpair(id, name, "true")] };
  return own === undefined
    ? { ...owner, children: [...owner.children, filled] }
    : mapChildren(owner, (inner) => [inner === own ? filled : inner]);
}

/** Pacemaker 3 reads a negative migration-threshold as INFINITY, and older schemas read it as 1. */
function withValidThresholds(element: XmlElement): XmlElement {
  if (element.name !== "meta_attributes")
    return mapChildren(element, (inner) => [withValidThresholds(inner)]);
  return mapChild(element, "nvpair", (pair) =>
    attribute(pair, "name") === "migration-threshold" && parseScore(attribute(pair, "value")) < 0
      ? withAttribute(pair, "value", "INFINITY")
      : pair,
  );
}
