/**
 * A part of a CIB in the grammar of Heartbeat 2.0, as it is given to create, modify, replace or
 * delete something in a running cluster. It is put where it would stand in a document, upgraded
 * like one, and taken out again. What cannot be upgraded by itself is an error that says why:
 * nothing is lost and nothing is guessed.
 */
import type { Issue } from "@quorate/core";
import { IssueList } from "../check/issue-list.ts";
import type { Position } from "../check/issue-list.ts";
import { withUsualCase } from "../schema/letter-case.ts";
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
  /** What was given, when it is of today or there is an error. */
  readonly xml: XmlElement;
  /** Warnings say what was changed. */
  readonly issues: readonly Issue[];
}

export function upgradeFragment(
  given: XmlElement,
  operation: Pick<CibOperation, "kind" | "section">,
): UpgradedFragment {
  return upgradeForms(withUsualCase(given), operation);
}

function upgradeForms(
  xml: XmlElement,
  { kind, section }: Pick<CibOperation, "kind" | "section">,
): UpgradedFragment {
  const way = isOld(xml) ? wayTo(xml, section) : null;
  if (way === null) return { xml, issues: [] };
  const refusal = kind === "modify" ? incomplete(xml) : null;
  if (refusal !== null) return { xml, issues: [refusal] };

  const given = kind === "modify" ? withOpenIntervals(xml) : xml;
  const document = way.reduceRight((inner, outer) => withChildren(outer, [inner]), given);
  const notes = new UpgradeNotes();
  notes.add({ element: xml, above: null }, "grammar of Heartbeat 2.0: upgraded to that of today");
  const top: Position = { element: document, above: null };
  const plain = mapChildren(document, (part) => [upgradeHeartbeatPart(below(top, part), notes)]);
  noteRenamedOptions(plain, notes);
  const named = upgradeOptionNames(plain, notes);
  const complete =
    kind === "delete" ? named : mapChildren(named, (part) => [completeIds(part, true)]);
  const found = takeOut(complete, way.length);
  if (found === null) return { xml, issues: [...notes.issues(), moved(xml)] };
  return { xml: kind === "modify" ? withoutOpenIntervals(found) : found, issues: notes.issues() };
}

/** In a configuration of today no XML attribute has an underscore. */
function isOld(xml: XmlElement): boolean {
  if (hasOldForms(xml)) return true;
  return [...descendants(xml)].some(({ attributes }) =>
    Object.keys(attributes).some((name) => name.includes("_") || name === "prereq"),
  );
}

/** Sections of Heartbeat's configuration, with what stands in them. */
const HOMES: ReadonlyMap<string, readonly string[]> = new Map([
  ["crm_config", ["cluster_property_set"]],
  ["nodes", ["node"]],
  ["resources", ["primitive", "group", "clone", "master_slave"]],
  ["constraints", ["rsc_location", "rsc_order", "rsc_colocation"]],
]);

/** The elements around it in a document, from the outside; null for what has no place there. */
function wayTo({ name }: XmlElement, section: CibOperation["section"]): XmlElement[] | null {
  const outside = [makeElement("cib"), makeElement("configuration")];
  if (name === "configuration") return outside.slice(0, 1);
  if (HOMES.has(name)) return outside;
  for (const [home, names] of HOMES) {
    if (names.includes(name)) return [...outside, makeElement(home)];
  }
  if (!["instance_attributes", "meta_attributes", "operations", "op"].includes(name)) return null;
  if (section === "nodes") return [...outside, makeElement("nodes"), makeElement("node")];
  const resource = [...outside, makeElement("resources"), makeElement("primitive")];
  return name === "op" ? [...resource, makeElement("operations")] : resource;
}

/** Null when the upgrade has put a part of it elsewhere. */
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
  const which = names.length === 0 ? "parts of it stand" : `${names.join(", ")} stand`;
  const what =
    `${which} in another place today, which this change does not reach: ` +
    "see the notes. Leave them out here, and set them there by a change of their own; " +
    "options of one operation or set go with the whole resource around them";
  return errorAt(xml, what);
}

/**
 * A partial order or rule would be completed with what Heartbeat assumed, and change more than it
 * says.
 */
function incomplete(xml: XmlElement): Issue | null {
  const partial = [...descendants(xml)].find(({ name }) => name === "rule" || name === "rsc_order");
  if (partial === undefined) return null;
  const what = `a <${partial.name}> in the grammar of Heartbeat 2.0 cannot be merged into one of today`;
  return errorAt(partial, `${what}: give the whole element and use replace`);
}

function errorAt(element: XmlElement, message: string): Issue {
  const issues = new IssueList();
  issues.add("error", { element, above: null }, message);
  return issues.list()[0] as Issue;
}

/** An operation without interval ran once; one that is modified keeps the interval that it has. */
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

/** For a whole document that goes without saying; here somebody looks for the very name. */
function noteRenamedOptions(document: XmlElement, notes: UpgradeNotes): void {
  const configuration = child(document, "configuration");
  const config = configuration === null ? null : child(configuration, "crm_config");
  if (config === null) return;
  for (const pair of descendants(config)) {
    const name = attribute(pair, "name") ?? "";
    const change = pair.name === "nvpair" ? CLUSTER_OPTION_CHANGES.get(name) : undefined;
    if (change?.to !== "crm_config" || change.name === null) continue;
    notes.add({ element: pair, above: null }, `${name} is ${change.name} today`);
  }
}
