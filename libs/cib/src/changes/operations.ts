/**
 * What the everyday changes do to the CIB: the command and the gRPC calls make the same ones. Pure.
 */
import { nodeAttributeXml } from "../pair-edit.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import {
  type MoveWish,
  moveConstraint,
  moveId,
  putConstraint,
  removeConstraints,
} from "./move-constraint.ts";
import { movesInForce } from "./moves-in-force.ts";
import { metaAttributeXml, movesOf } from "./small-edits.ts";

/**
 * The new wish first, so that nothing moves twice; then what older moves say against it, or once
 * said.
 */
export function moveOperations(
  root: XmlElement,
  wish: MoveWish,
  nowMs: number,
): readonly CibOperation[] {
  const put = putConstraint(root, moveConstraint(wish));
  const older = movesInForce(root).filter(({ id, resource, kind, node, endMs }) => {
    const isOver = endMs !== null && endMs <= nowMs;
    const isOpposed = kind !== wish.kind && node === wish.node;
    return resource === wish.resource && id !== moveId(wish) && (isOver || isOpposed);
  });
  return older.length === 0 ? [put] : [put, removeConstraints(older.map(({ id }) => id))];
}

/** Takes away what moves of the resource have left; null: there is nothing. */
export function clearOperation(root: XmlElement, resource: string): CibOperation | null {
  const moves = movesOf(root, resource);
  return moves.length === 0 ? null : removeConstraints(moves);
}

/** Null: the CIB has no such resource. */
export function metaOperation(
  root: XmlElement,
  setting: { readonly resource: string; readonly name: string; readonly value: string },
): CibOperation | null {
  const xml = metaAttributeXml(root, setting);
  return xml === null ? null : { kind: "modify", section: "resources", xml, allowCreate: false };
}

/** Lets a resource run, or stops it for good. */
export function enableOperation(
  root: XmlElement,
  { resource, enabled }: { readonly resource: string; readonly enabled: boolean },
): CibOperation | null {
  const value = enabled ? "Started" : "Stopped";
  return metaOperation(root, { resource, name: "target-role", value });
}

/** A permanent attribute; null: the CIB has no such node. */
export function nodeOperation(
  root: XmlElement,
  setting: { readonly node: string; readonly name: string; readonly value: string },
): CibOperation | null {
  const xml = nodeAttributeXml(root, setting);
  return xml === null ? null : { kind: "modify", section: "nodes", xml, allowCreate: true };
}
