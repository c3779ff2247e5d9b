/**
 * Upgrades a CIB fragment in Heartbeat 2.0 syntax, as passed to create, modify, replace or delete.
 * The fragment is embedded in a skeleton document, the document is upgraded, and the fragment is
 * extracted again. A fragment that cannot be upgraded in isolation gives an error with the reason:
 * nothing is dropped or guessed.
 */
import type { Issue } from "@quorate/core";
import { IssueList } from "../check/issue-list.ts";
import type { Position } from "../check/issue-list.ts";
import { withCanonicalCase } from "../schema/letter-case.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import {
  attribute,
  child,
  descendants,
  makeElement,
  withAttribute,
  withChildren,
} from "../xml/element.ts";
import { hasOldForms, upgradeHeartbeatPart } from "./upgrade-heartbeat.ts";
import { completeIds } from "./upgrade-ids.ts";
import { CLUSTER_OPTION_CHANGES } from "./upgrade-names.ts";
import { UpgradeNotes, below, mapChildren } from "./upgrade-notes.ts";
import { upgradeOptionNames } from "./upgrade-options.ts";

export interface UpgradedFragment {
  /** The upgraded fragment, or the input if it needs no upgrade or cannot be upgraded. */
  readonly xml: XmlElement;
  /** Errors, and warnings that describe what the upgrade changed. */
  readonly issues: readonly Issue[];
}

export function upgradeFragment(
  given: XmlElement,
  operation: Pick<CibOperation, "kind" | "section">,
): UpgradedFragment {
  return upgradeForms(withCanonicalCase(given), operation);
}

function upgradeForms(
  xml: XmlElement,
  { kind, section }: Pick<CibOperation, "kind" | "section">,
): UpgradedFragment {
  const ancestors = isOld(xml) ? ancestorsOf(xml, section) : null;
  if (ancestors === null) return { xml, issues: [] };
  const refusal = kind === "modify" ? incomplete(xml) : null;
  if (refusal !== null) return { xml, issues: [refusal] };

  const given = kind === "modify" ? withOpenIntervals(xml) : xml;
  const document = ancestors.reduceRight((inner, outer) => withChildren(outer, [inner]), given);
  const notes = new UpgradeNotes();
  notes.add(
    { element: xml, above: null },
    "upgraded from Heartbeat 2.0 syntax to the current schema",
  );
  const top: Position = { element: document, above: null };
  const plain = mapChildren(document, (part) => [upgradeHeartbeatPart(below(top, part), notes)]);
  noteRenamedOptions(plain, notes);
  const named = upgradeOptionNames(plain, notes);
  const complete =
    kind === "delete" ? named : mapChildren(named, (part) => [completeIds(part, true)]);
  const found = takeOut(complete, ancestors.length);
  if (found === null) return { xml, issues: [...notes.issues(), moved(xml)] };
  return { xml: kind === "modify" ? withoutOpenIntervals(found) : found, issues: notes.issues() };
}

/**
 * True if the fragment uses Heartbeat 2.0 syntax. In the current schema, no configuration attribute
 * has an underscore.
 */
function isOld(xml: XmlElement): boolean {
  if (hasOldForms(xml)) return true;
  return [...descendants(xml)].some(({ attributes }) =>
    Object.keys(attributes).some((name) => name.includes("_") || name === "prereq"),
  );
}

/** The sections of a Heartbeat 2 configuration, with the elements that each contains. */
const SECTION_CHILDREN: ReadonlyMap<string, readonly string[]> = new Map([
  ["crm_config", ["cluster_property_set"]],
  ["nodes", ["node"]],
  ["resources", ["primitive", "group", "clone", "master_slave"]],
  ["constraints", ["rsc_location", "rsc_order", "rsc_colocation"]],
]);

/**
 * Returns the ancestors that the element would have in a full CIB, outermost first, or null if its
 * position cannot be determined.
 */
function ancestorsOf({ name }: XmlElement, section: CibOperation["section"]): XmlElement[] | null {
  const outside = [makeElement("cib"), makeElement("configuration")];
  if (name === "configuration") return outside.slice(0, 1);
  if (SECTION_CHILDREN.has(name)) return outside;
  for (const [home, names] of SECTION_CHILDREN) {
    if (names.includes(name)) return [...outside, makeElement(home)];
  }
  if (!["instance_attributes", "meta_attributes", "operations", "op"].includes(name)) return null;
  if (section === "nodes") return [...outside, makeElement("nodes"), makeElement("node")];
  const resource = [...outside, makeElement("resources"), makeElement("primitive")];
  return name === "op" ? [...resource, makeElement("operations")] : resource;
}

/**
 * Extracts the upgraded fragment from the skeleton document that it was embedded in. Returns null
 * if the upgrade moved part of the fragment elsewhere.
 */
function takeOut(document: XmlElement, depth: number): XmlElement | null {
  let element = document;
  for (let level = 0; level < depth; level += 1) {
    const [only, ...others] = element.children;
    if (only === undefined || others.length > 0) return null;
    element = only;
  }
  return element;
}

function moved(xml: XmlElement): Issue {
  const names = [...descendants(xml)].flatMap((pair) => {
    const name = attribute(pair, "name") ?? "";
    const change = pair.name === "nvpair" ? CLUSTER_OPTION_CHANGES.get(name) : undefined;
    return change === undefined || (change.to === "crm_config" && change.name !== null)
      ? []
      : [name];
  });
  const which = names.length === 0 ? "parts of this fragment" : names.join(", ");
  const what =
    `the current schema keeps ${which} elsewhere, outside the scope of this change (see the ` +
    "warnings). Remove them here and set them in a separate change. To change the options " +
    "of an operation or attribute set, pass the whole resource";
  return errorAt(xml, what);
}

/**
 * Returns an error if a `modify` operation contains an order constraint or rule in Heartbeat 2
 * syntax. The upgrade would fill in Heartbeat 2's defaults and so change more than the user asked
 * for.
 */
function incomplete(xml: XmlElement): Issue | null {
  const partial = [...descendants(xml)].find(({ name }) => name === "rule" || name === "rsc_order");
  if (partial === undefined) return null;
  const what = `a <${partial.name}> in Heartbeat 2.0 syntax cannot be merged into an existing one`;
  return errorAt(partial, `${what}: pass the whole element and use replace`);
}

function errorAt(element: XmlElement, message: string): Issue {
  const issues = new IssueList();
  issues.add("error", { element, above: null }, message);
  return issues.list()[0] as Issue;
}

/**
 * Gives each `<op>` without an interval an empty placeholder interval. Otherwise the upgrade would
 * set the interval to 0, and modifying an `<op>` would overwrite its current interval.
 */
function withOpenIntervals(xml: XmlElement): XmlElement {
  const inner = mapChildren(xml, (part) => [withOpenIntervals(part)]);
  const open = inner.name === "op" && attribute(inner, "interval") === null;
  return open ? withAttribute(inner, "interval", "") : inner;
}

function withoutOpenIntervals(xml: XmlElement): XmlElement {
  const inner = mapChildren(xml, (part) => [withoutOpenIntervals(part)]);
  const open = inner.name === "op" && attribute(inner, "interval") === "";
  return open ? withAttribute(inner, "interval", null) : inner;
}

/**
 * Warns about each renamed cluster option. The upgrade of a whole document renames options
 * silently, but a user who sets a single option will later look for it under the old name.
 */
function noteRenamedOptions(document: XmlElement, notes: UpgradeNotes): void {
  const configuration = child(document, "configuration");
  const config = configuration === null ? null : child(configuration, "crm_config");
  if (config === null) return;
  for (const pair of descendants(config)) {
    const name = attribute(pair, "name") ?? "";
    const change = pair.name === "nvpair" ? CLUSTER_OPTION_CHANGES.get(name) : undefined;
    if (change?.to !== "crm_config" || change.name === null) continue;
    notes.add({ element: pair, above: null }, `${name} was renamed to ${change.name}`);
  }
}
