/**
 * Parses the notation of the schema tables.
 * - attributes: `name:kind`, separated by spaces. A trailing `!` means required.
 * - children: `name` any number, `name?` at most one, `name!` exactly one, `name+` at least one.
 * - exactlyOne, atMostOne: alternatives separated by `|`. Each alternative is a list of attributes
 *   and `<children>` joined by `+`.
 */

import { OPERATION } from "../options/option-table.ts";

export type WordKind =
  | "action"
  | "booleanOperator"
  | "comparison"
  | "comparisonType"
  | "dateOperation"
  | "discovery"
  | "lossPolicy"
  | "nodeType"
  | "onFail"
  | "orderKind"
  | "permission"
  | "resourceClass"
  | "role"
  | "setOrdering"
  | "valueSource";

/** The allowed values of the enum kinds. All other kinds are validated in check-values.ts. */
export const WORDS: Readonly<Record<WordKind, readonly string[]>> = {
  action: ["start", "promote", "demote", "stop"],
  booleanOperator: ["and", "or"],
  comparison: ["lt", "gt", "lte", "gte", "eq", "ne", "defined", "not_defined"],
  comparisonType: ["string", "integer", "number", "version"],
  dateOperation: ["in_range", "gt", "lt", "date_spec"],
  discovery: ["always", "never", "exclusive"],
  lossPolicy: ["stop", "demote", "fence", "freeze"],
  nodeType: ["member", "ping", "remote"],
  onFail: OPERATION["on-fail"].kind,
  orderKind: ["Optional", "Mandatory", "Serialize"],
  permission: ["read", "write", "deny"],
  resourceClass: ["ocf", "lsb", "heartbeat", "stonith", "upstart", "service", "systemd", "nagios"],
  role: OPERATION.role.kind,
  setOrdering: ["group", "listed"],
  valueSource: ["literal", "param", "meta"],
};

export function isWordKind(kind: string): kind is WordKind {
  return Object.hasOwn(WORDS, kind);
}

/**
 * The kind of an attribute value. `id` is unique in the document. `name` is any text and need not
 * be unique (node and user ids). `reference` names another element, and `devices` is a
 * comma-separated list of references. An unparsable `interval` or `time` is only a warning, because
 * Pacemaker falls back to a default.
 */
export type ValueKind =
  | "text"
  | "id"
  | "name"
  | "reference"
  | "boolean"
  | "score"
  | "integer"
  | "count"
  | "positive"
  | "interval"
  | "time"
  | "devices"
  | "range"
  | "pattern"
  | WordKind;

export interface AttributeRule {
  readonly kind: ValueKind;
  readonly required: boolean;
}

export interface ChildRule {
  readonly least: number;
  readonly most: number;
}

/**
 * One alternative of an `exactlyOne` or `atMostOne` rule: a list of attribute names and `<child>`
 * names.
 */
export type Alternative = readonly string[];

export interface ElementRule {
  readonly attributes: ReadonlyMap<string, AttributeRule>;
  readonly required: readonly string[];
  readonly children: ReadonlyMap<string, ChildRule>;
  /** The children that have a minimum or maximum count. */
  readonly counted: readonly (readonly [string, ChildRule])[];
  readonly exactlyOne: readonly (readonly Alternative[])[];
  readonly atMostOne: readonly (readonly Alternative[])[];
  /** True if any of `counted`, `exactlyOne` and `atMostOne` is non-empty. */
  readonly demanding: boolean;
  /** Unknown attributes are allowed. */
  readonly open: boolean;
}

export interface ElementNotation {
  readonly attributes?: string;
  readonly children?: string;
  readonly exactlyOne?: readonly string[];
  readonly atMostOne?: readonly string[];
  readonly open?: boolean;
}

export type Schema = ReadonlyMap<string, ElementRule>;

/** Parses a schema table written in the notation described at the top of this file. */
export function readSchema(table: Readonly<Record<string, ElementNotation>>): Schema {
  return new Map(Object.entries(table).map(([name, notation]) => [name, readElement(notation)]));
}

function readElement(notation: ElementNotation): ElementRule {
  const attributes = new Map(words(notation.attributes).map(readAttribute)),
    children = new Map(words(notation.children).map(readChild));
  const counted = [...children].filter(([, { least, most }]) => least > 0 || most < Infinity);
  const exactlyOne = (notation.exactlyOne ?? []).map(readAlternatives),
    atMostOne = (notation.atMostOne ?? []).map(readAlternatives);
  return {
    attributes,
    required: [...attributes].flatMap(([name, { required }]) => (required ? [name] : [])),
    children,
    counted,
    exactlyOne,
    atMostOne,
    demanding: counted.length + exactlyOne.length + atMostOne.length > 0,
    open: notation.open === true,
  };
}

function words(text: string | undefined): string[] {
  return (text ?? "").split(/\s+/).filter((word) => word !== "");
}

function readAttribute(word: string): [string, AttributeRule] {
  const required = word.endsWith("!");
  const [name = "", kind = "text"] = (required ? word.slice(0, -1) : word).split(":");
  return [name, { kind: kind as ValueKind, required }];
}

const COUNTS: Readonly<Record<string, ChildRule>> = {
  "?": { least: 0, most: 1 },
  "!": { least: 1, most: 1 },
  "+": { least: 1, most: Infinity },
};

function readChild(word: string): [string, ChildRule] {
  const rule = COUNTS[word.slice(-1)];
  return rule === undefined ? [word, { least: 0, most: Infinity }] : [word.slice(0, -1), rule];
}

function readAlternatives(text: string): Alternative[] {
  return text.split("|").map((part) => part.split("+").map((member) => member.trim()));
}
