/** Lists the constraints that resource moves and bans have left in the CIB. Pure. */
import type { XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { endOfMove, nodeOfMove } from "./move-constraint.ts";
import { BAN_PREFIX, PREFER_PREFIX } from "./edit-helpers.ts";

export interface MoveInForce {
  /** The id of the constraint. */
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  /** "prefer" pins the resource to the node; "ban" keeps it off the node. */
  readonly kind: "ban" | "prefer";
  readonly isPromotedOnly: boolean;
  /** Expiry time in epoch milliseconds, or null if the constraint stays until it is cleared. */
  readonly endMs: number | null;
}

/**
 * Returns the move constraints in document order. `root` is the CIB or just its `constraints`
 * section.
 */
export function movesInForce(root: XmlElement): readonly MoveInForce[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints") ?? root;
  return children(constraints, "rsc_location").flatMap((one): readonly MoveInForce[] => {
    const [id, resource] = [attribute(one, "id") ?? "", attribute(one, "rsc")];
    const isOurs = id.startsWith(PREFER_PREFIX) || id.startsWith(BAN_PREFIX);
    if (!isOurs || resource === null) return [];
    const node = nodeOfMove(one);
    if (node === null) return [];
    const kind = id.startsWith(BAN_PREFIX) ? "ban" : "prefer";
    const isPromotedOnly = ["Promoted", "Master"].includes(attribute(one, "role") ?? "");
    return [{ id, resource, node, kind, isPromotedOnly, endMs: endOfMove(one) }];
  });
}
