/** Reads one resource's settings from the configuration. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  findResource,
  makeElement,
  movesOf,
  parseXml,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { type ConstraintRow, constraintRows } from "./constraint-rows.ts";
import type { Values } from "./edits.ts";

export interface ResourceDefinition {
  readonly description: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  /** The ids of the constraints that moves and bans have left. */
  readonly moves: readonly string[];
  /** Without those of a template. */
  readonly operations: readonly OperationRow[];
  readonly constraints: readonly ConstraintRow[];
}

export interface OperationRow {
  readonly id: string;
  readonly name: string;
  readonly options: Values;
}

export function definitionOf(configurationXml: string, id: string): ResourceDefinition {
  const parsed = parseXml(configurationXml);
  if (!parsed.ok) throw new QuorateError("QUORATE_WIRE_INVALID", "the node sent invalid XML");
  const resource = findResource(parsed.value, id);
  if (resource === null)
    throw new QuorateError("QUORATE_NOT_FOUND", `the configuration has no resource ${id}`);
  return {
    description: attribute(resource, "description") ?? "",
    parameters: settingsOf(children(resource, "instance_attributes")),
    meta: settingsOf(children(resource, "meta_attributes")),
    moves: movesOf(parsed.value, id),
    operations: children(resource, "operations")
      .flatMap((list) => children(list, "op"))
      .map(({ attributes: { id: own = "", name = "", ...options } }) => ({
        id: own,
        name,
        options,
      })),
    constraints: constraintRows(makeElement("cib", {}, [parsed.value]), id),
  };
}

/** Leaves out values that depend on a rule or a reference, which a form cannot represent. */
function settingsOf(sets: readonly XmlElement[]): Record<string, string> {
  const pairs = sets
    .filter((set) => child(set, "rule") === null)
    .flatMap((set) => children(set, "nvpair"));
  const settings = new Map<string, string>();
  for (const pair of pairs) {
    const [name, value] = [attribute(pair, "name"), attribute(pair, "value")];
    if (name !== null && value !== null && !settings.has(name)) settings.set(name, value);
  }
  return Object.fromEntries(settings);
}
