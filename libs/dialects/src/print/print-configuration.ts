/**
 * Prints a configuration in crmsh syntax. Each statement is parsed back as a check. An element that
 * does not round-trip is printed as `xml <...>`, so no information is lost.
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  makeElement,
  serializeXml,
  withChildren,
} from "@quorate/cib";
import { areEquivalent, flattenResources, referencedIds, targetOf } from "@quorate/operations";
import { describeElement } from "./element-to-statement.ts";
import { readStatements } from "../read/read-statements.ts";
import { layOut } from "./statement-layout.ts";

interface Printed {
  /** The ids for which `configure show ID` prints this statement. */
  readonly ids: readonly string[];
  readonly text: string;
}

const SECTIONS: readonly string[] = [
  "nodes",
  "resources",
  "constraints",
  "tags",
  "fencing-topology",
  "acls",
  "alerts",
  "crm_config",
  "rsc_defaults",
  "op_defaults",
];

export interface PrintedConfiguration {
  readonly text: string;
  /** The text of each statement, by its ids. */
  readonly statements: ReadonlyMap<string, string>;
  /** All ids that `configure show ID` accepts. */
  readonly ids: readonly string[];
  /** The requested ids that do not exist. */
  readonly unknown: readonly string[];
}

/**
 * Prints the elements of the CIB `root` that have the given ids, or all of them if `ids` is empty.
 */
export function printConfiguration(
  root: XmlElement,
  ids: readonly string[] = [],
): PrintedConfiguration {
  const configuration = child(root, "configuration") ?? makeElement("configuration");
  const referenced = referencedIds(configuration);
  const statements = SECTIONS.flatMap((name) => {
    const section = child(configuration, name);
    return section === null ? [] : printSection(section, referenced);
  });
  const known = new Set(statements.flatMap((statement) => statement.ids));
  const isWanted = (one: Printed): boolean =>
    ids.length === 0 || one.ids.some((id) => ids.includes(id));
  return {
    text: statements
      .filter(isWanted)
      .map(({ text }) => text)
      .join(""),
    statements: new Map(statements.flatMap((one) => one.ids.map((id) => [id, one.text]))),
    ids: [...known],
    unknown: ids.filter((id) => !known.has(id)),
  };
}

function printSection(section: XmlElement, referenced: ReadonlySet<string>): Printed[] {
  const { name } = section;
  if (name === "resources")
    return section.children.flatMap((one) => printResource(one, referenced));
  if (name === "fencing-topology") {
    const text = section.children.length === 0 ? "" : printElement(section, section, referenced);
    return [{ ids: ["fencing_topology", name], text }];
  }
  if (name === "rsc_defaults" || name === "op_defaults") {
    return section.children.map((set) => {
      const one = withChildren(section, [set]);
      return { ids: [attribute(set, "id") ?? "", name], text: printElement(one, one, referenced) };
    });
  }
  return section.children.map((entry) => ({
    ids: [
      attribute(entry, "uname") ?? attribute(entry, "id") ?? "",
      ...(name === "crm_config" ? ["property"] : []),
    ],
    text: printElement(entry, entry, referenced),
  }));
}

/** Prints the members of a group or clone before the group or clone itself. */
function printResource(resource: XmlElement, referenced: ReadonlySet<string>): Printed[] {
  const [flat = resource, ...others] = flattenResources([resource]);
  const words = describedText(flat, referenced);
  if (words === null) {
    const ids = [flat, ...others].map((one) => attribute(one, "id") ?? "");
    return [{ ids, text: xmlText(resource) }];
  }
  const inside = resource.children.filter(({ name }) => name === "primitive" || name === "group");
  const isContainer = flat !== resource;
  const before = isContainer ? inside.flatMap((inner) => printResource(inner, referenced)) : [];
  return [...before, { ids: [attribute(resource, "id") ?? ""], text: words }];
}

function printElement(
  element: XmlElement,
  whole: XmlElement,
  referenced: ReadonlySet<string>,
): string {
  return describedText(element, referenced) ?? xmlText(whole);
}

function xmlText(element: XmlElement): string {
  return `xml ${serializeXml(element, { indent: true }).trimEnd().replaceAll("\n", " \\\n    ")}\n`;
}

/**
 * Returns the element's statement, or null if parsing that statement would not give an equivalent
 * element.
 */
function describedText(element: XmlElement, referenced: ReadonlySet<string>): string | null {
  const parts = describeElement(element, referenced);
  if (parts === null) return null;
  const text = layOut(parts);
  const { statements, issues } = readStatements(text);
  const [statement, ...others] = statements;
  const isRead = others.length === 0 && issues.every(({ severity }) => severity === "warning");
  if (!isRead || statement?.kind !== "define") return null;
  return isSame(statement.element, element, referenced) ? text : null;
}

function isSame(read: XmlElement, element: XmlElement, referenced: ReadonlySet<string>): boolean {
  if (element.name === "node") {
    const attributes = { id: attribute(read, "uname") ?? "", ...read.attributes };
    return areEquivalent({ ...read, attributes }, element, referenced);
  }
  if (element.name === "fencing-topology") {
    return areEquivalent(inOrder(read), inOrder(element), referenced);
  }
  const [set, own] = [read.children[0], element.children[0]];
  const isDefaults = element.name === "rsc_defaults" || element.name === "op_defaults";
  if (isDefaults && set !== undefined && own !== undefined)
    return areEquivalent(set, own, referenced);
  return areEquivalent(read, element, referenced);
}

/** Sorts fencing levels by target and index, because their document order has no meaning. */
function inOrder(topology: XmlElement): XmlElement {
  const key = (level: XmlElement): string =>
    `${targetOf(level)} ${(attribute(level, "index") ?? "").padStart(9, "0")}`;
  const levels = children(topology).toSorted((a, b) => (key(a) < key(b) ? -1 : 1));
  return withChildren(topology, levels);
}
