/**
 * Validates the names and values of cluster options and of resource, operation and alert
 * meta-attributes.
 */
import { editDistance } from "@quorate/core";
import { misreading, misreadingText } from "../options/exact-value.ts";
import {
  LEGACY_CLUSTER_OPTIONS,
  LEGACY_META_ATTRIBUTES,
  LEGACY_OPERATION_OPTIONS,
  OPTIONS_WITHOUT_EFFECT,
} from "../options/obsolete-options.ts";
import {
  ALERT_OPTIONS,
  CLUSTER_OPTIONS,
  META_ATTRIBUTES,
  OPERATION_OPTIONS,
  type OptionKind,
  type OptionTable,
} from "../options/option-table.ts";
import { expectedOption } from "../options/read-option.ts";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";
import type { IssueList, Position } from "./issue-list.ts";

interface Names {
  readonly what: string;
  readonly known: OptionTable;
  readonly legacy: ReadonlySet<string>;
}

const NONE: ReadonlySet<string> = new Set();
/** Only `quorate pvfs2 apply` sets this meta attribute: see libs/pvfs2/src/server-holds.ts. */
const PVFS2_HELD = "pvfs2-held";
const CLUSTER: Names = {
  what: "cluster option",
  known: CLUSTER_OPTIONS,
  legacy: LEGACY_CLUSTER_OPTIONS,
};
const RESOURCE: Names = {
  what: "meta-attribute",
  known: META_ATTRIBUTES,
  legacy: LEGACY_META_ATTRIBUTES,
};
const OPERATION: Names = {
  what: "operation option",
  known: OPERATION_OPTIONS,
  legacy: LEGACY_OPERATION_OPTIONS,
};
const ALERT: Names = { what: "alert option", known: ALERT_OPTIONS, legacy: NONE };

/**
 * For meta-attributes with these value kinds, an unparsable value is read as 0, not as the default.
 */
const COUNTS_AS_ZERO: ReadonlySet<OptionKind> = new Set(["integer", "score", "threshold", "time"]);

const PARENTS: Readonly<Record<string, Names>> = {
  crm_config: CLUSTER,
  rsc_defaults: RESOURCE,
  op_defaults: OPERATION,
  op: OPERATION,
  alert: ALERT,
  recipient: ALERT,
  primitive: RESOURCE,
  template: RESOURCE,
  group: RESOURCE,
  clone: RESOURCE,
  master: RESOURCE,
  bundle: RESOURCE,
};

/**
 * Agents and administrators may store their own options, so an unknown name is only a warning by
 * default.
 */
export interface OptionCheck {
  readonly issues: IssueList;
  readonly unknownNames: "warning" | "error";
}

/** Checks a `cluster_property_set` or `meta_attributes` element. Other elements are ignored. */
export function checkOptionSet(position: Position, check: OptionCheck): void {
  const { element, above } = position;
  const names = above === null ? undefined : namesIn(above.element, element);
  if (names === undefined) return;
  for (const pair of element.children) {
    if (pair.name === "nvpair") checkOption({ element: pair, above: position }, names, check);
  }
}

/** Returns null unless the set of this owner holds options, and the name is one of them. */
export function optionKind(owner: XmlElement, set: XmlElement, name: string): OptionKind | null {
  const known = namesIn(owner, set)?.known ?? {};
  return Object.hasOwn(known, name) ? known[name]!.kind : null;
}

function namesIn(owner: XmlElement, { name }: XmlElement): Names | undefined {
  const hasOptions = name === "cluster_property_set" || name === "meta_attributes";
  return hasOptions ? PARENTS[owner.name] : undefined;
}

function checkOption(position: Position, names: Names, check: OptionCheck): void {
  const name = attribute(position.element, "name");
  if (name === null || (names === RESOURCE && name === PVFS2_HELD)) return;
  const kind = Object.hasOwn(names.known, name) ? names.known[name]?.kind : undefined;
  if (kind === undefined) {
    // Sites and agents keep values of their own here, such as a comment
    const isOwn = check.unknownNames === "warning" && similarOption(name, names) === undefined;
    if (isOwn || names.legacy.has(name)) check.issues.doubt(position, unknownName(name, names));
    else check.issues.add(check.unknownNames, position, unknownName(name, names));
    return;
  }
  const value = attribute(position.element, "value");
  if (value === null || value.toLowerCase() === "#default") return;
  const problem = wrongValue(names, kind, [name, value]);
  if (problem !== null) check.issues.add("warning", position, problem);
  const replacement = names === CLUSTER ? OPTIONS_WITHOUT_EFFECT.get(name) : undefined;
  if (replacement !== undefined)
    check.issues.doubt(
      position,
      `cluster option ${name} has no effect${replacement === "" ? "" : `: ${replacement}`}`,
    );
}

/** Returns a warning about a resource's meta attribute whose name looks misspelt, or null. */
export function misspeltMetaName(name: string): string | null {
  const known = Object.keys(RESOURCE.known);
  const isMisspelt = !known.includes(name) && known.some((one) => isSimilar(one, name));
  return isMisspelt ? unknownName(name, RESOURCE) : null;
}

/** Returns why the value of a resource's meta attribute is not read as written, or null. */
export function wrongMetaValue(name: string, value: string): string | null {
  const kind = Object.hasOwn(RESOURCE.known, name) ? RESOURCE.known[name]?.kind : undefined;
  const isDefault = value === "" || value.toLowerCase() === "#default";
  if (kind === undefined || isDefault) return null;
  const misread = misreading(kind, value);
  const text =
    misread && `${name}=${JSON.stringify(value.slice(0, 60))} ${misreadingText(misread)}`;
  return wrongValue(RESOURCE, kind, [name, value]) ?? text;
}

function wrongValue(
  names: Names,
  kind: OptionKind,
  [name, value]: readonly [string, string],
): string | null {
  const expected = expectedOption(kind, value);
  if (expected === null) return null;
  const instead =
    names === RESOURCE && COUNTS_AS_ZERO.has(kind) ? "it counts as 0" : "the default is used";
  return `${name}=${JSON.stringify(value.slice(0, 60))}: expected ${expected}; ${instead}`;
}

function similarOption(name: string, { known }: Names): string | undefined {
  return Object.keys(known).find((one) => isSimilar(one, name));
}

function unknownName(name: string, names: Names): string {
  if (names.legacy.has(name)) return `${names.what} ${name} is obsolete and has no effect`;
  const similar = similarOption(name, names);
  return `unknown ${names.what} ${name}${similar === undefined ? "" : `; did you mean ${similar}?`}`;
}

/**
 * True if `given` looks like a misspelling of `known`: the names differ in `_` versus `-`, in
 * letter case, or by an edit distance of up to 2.
 */
function isSimilar(known: string, given: string): boolean {
  const plain = given.toLowerCase().replaceAll("_", "-");
  return (
    known === plain ||
    (known.length > 5 &&
      Math.abs(known.length - plain.length) <= 2 &&
      editDistance(known, plain) <= 2)
  );
}
