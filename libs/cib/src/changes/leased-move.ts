/**
 * A leased move is a move constraint that its client must keep renewing. The DC deletes it once it
 * has expired, so a client that dies leaves nothing behind. The id of its rule marks it. Pure.
 */
import type { XmlElement } from "../types.ts";
import { child, withAttribute, withChildren } from "../xml/element.ts";
import { type MoveInForce, movesInForce } from "./list-move-constraints.ts";
import { type MoveSpec, moveConstraint, moveId } from "./move-constraint.ts";

const SUFFIX = "-lease";

export function leasedConstraint(move: Omit<MoveSpec, "endMs">, endMs: number): XmlElement {
  const constraint = moveConstraint({ ...move, endMs });
  const rules = constraint.children.map((rule) => withAttribute(rule, "id", moveId(move) + SUFFIX));
  return withChildren(constraint, rules);
}

export function leasedMoves(root: XmlElement): readonly MoveInForce[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  if (constraints === null) return [];
  const leased = constraints.children.filter(
    (one) => child(one, "rule")?.attributes["id"] === `${one.attributes["id"]}${SUFFIX}`,
  );
  return movesInForce(withChildren(constraints, leased));
}
