/**
 * Builds the CIB operations for common administrative changes, for both the CLI and the gRPC API.
 * Pure.
 */
import { nodeAttributeXml } from "../nvpair-edit.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import {
  type MoveSpec,
  moveConstraint,
  moveId,
  putConstraint,
  removeConstraints,
} from "./move-constraint.ts";
import { movesInForce } from "./list-move-constraints.ts";
import { metaAttributeXml, movesOf } from "./edit-helpers.ts";

/**
 * Returns the CIB operations that move a resource. The first operation writes the new constraint,
 * and only then are expired or conflicting move constraints removed. In the opposite order, the
 * resource could move twice.
 */
export function moveOperations(
  root: XmlElement,
  move: MoveSpec,
  nowMs: number,
): readonly CibOperation[] {
  const put = putConstraint(root, moveConstraint(move));
  const older = movesInForce(root).filter(({ id, resource, kind, node, endMs }) => {
    const isOver = endMs !== null && endMs <= nowMs;
    const isOpposed = kind !== move.kind && node === move.node;
    return resource === move.resource && id !== moveId(move) && (isOver || isOpposed);
  });
  return older.length === 0 ? [put] : [put, removeConstraints(older.map(({ id }) => id))];
}

/** Removes the resource's move constraints. Returns null if it has none. */
export function clearOperation(root: XmlElement, resource: string): CibOperation | null {
  const moves = movesOf(root, resource);
  return moves.length === 0 ? null : removeConstraints(moves);
}

/** Sets a meta attribute of a resource. Returns null if the resource does not exist. */
export function metaOperation(
  root: XmlElement,
  setting: { readonly resource: string; readonly name: string; readonly value: string },
): CibOperation | null {
  const xml = metaAttributeXml(root, setting);
  return xml === null ? null : { kind: "modify", section: "resources", xml, allowCreate: false };
}

/** Enables or disables a resource by setting its `target-role`. */
export function enableOperation(
  root: XmlElement,
  { resource, enabled }: { readonly resource: string; readonly enabled: boolean },
): CibOperation | null {
  const value = enabled ? "Started" : "Stopped";
  return metaOperation(root, { resource, name: "target-role", value });
}

/** Sets a permanent node attribute. Returns null if the node does not exist. */
export function nodeOperation(
  root: XmlElement,
  setting: { readonly node: string; readonly name: string; readonly value: string },
): CibOperation | null {
  const xml = nodeAttributeXml(root, setting);
  return xml === null ? null : { kind: "modify", section: "nodes", xml, allowCreate: true };
}
