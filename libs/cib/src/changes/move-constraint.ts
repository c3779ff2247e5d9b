/**
 * Builds the location constraint for a resource move, with the same id and form that crm_resource
 * uses. Pure.
 */
import type { CibOperation, XmlElement } from "../types.ts";
import { attribute, child, children, descendants, findById, makeElement } from "../xml/element.ts";
import { serializeXml } from "../xml/serialize-xml.ts";
import { BAN_PREFIX, PREFER_PREFIX } from "./edit-helpers.ts";

export interface MoveSpec {
  readonly resource: string;
  readonly node: string;
  /** "prefer" pins the resource to the node; "ban" keeps it off the node. */
  readonly kind: "ban" | "prefer";
  /** "Promoted" limits the constraint to the promoted role. */
  readonly role: "Promoted" | "Started";
  /** Expiry time in epoch milliseconds, or null if the constraint stays until it is cleared. */
  readonly endMs: number | null;
}

export function moveId({ resource, node, kind }: Omit<MoveSpec, "endMs" | "role">): string {
  return kind === "ban" ? `${BAN_PREFIX}${resource}-on-${node}` : PREFER_PREFIX + resource;
}

export function moveConstraint(move: MoveSpec): XmlElement {
  const { resource, node, kind, role, endMs } = move;
  const id = moveId(move);
  const score = kind === "ban" ? "-INFINITY" : "INFINITY";
  const common = { id, rsc: resource, role };
  if (endMs === null) return makeElement("rsc_location", { ...common, node, score });
  const isNode = { attribute: "#uname", operation: "eq", value: node, type: "string" };
  const untilThen = { operation: "lt", end: dateText(endMs) };
  return makeElement("rsc_location", common, [
    makeElement("rule", { id: `${id}-rule`, score, "boolean-op": "and" }, [
      makeElement("expression", { id: `${id}-expr`, ...isNode }),
      makeElement("date_expression", { id: `${id}-lifetime`, ...untilThen }),
    ]),
  ]);
}

/**
 * Returns the operation that creates the constraint, or replaces an existing constraint with the
 * same id. Merging into the existing constraint would keep its old rule.
 */
export function putConstraint(root: XmlElement, constraint: XmlElement): CibOperation {
  const xml = serializeXml(constraint);
  const isThere = findById(root, attribute(constraint, "id") ?? "") !== null;
  return isThere
    ? { kind: "replace", section: "constraints", xml, force: false }
    : { kind: "create", section: "constraints", xml, parentId: null };
}

/** Returns the node that a move constraint names. */
export function nodeOfMove(constraint: XmlElement): string | null {
  const rule = child(constraint, "rule");
  if (rule === null) return attribute(constraint, "node");
  const [expression] = children(rule, "expression");
  return expression === undefined ? null : attribute(expression, "value");
}

/** Returns the expiry time of a move constraint, or null if it does not expire. */
export function endOfMove(constraint: XmlElement): number | null {
  const date = [...descendants(constraint)].find(({ name }) => name === "date_expression");
  const endMs = Date.parse((date === undefined ? null : attribute(date, "end")) ?? "");
  return Number.isNaN(endMs) ? null : endMs;
}

/** Formats a time for a `date_expression`: `2026-12-20 08:26:01Z`. */
export function dateText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")}Z`;
}
