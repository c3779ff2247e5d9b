/** What moves have left in the CIB. Pure. */
import type { XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { endOfMove, nodeOfMove } from "./move-constraint.ts";
import { BAN_PREFIX, PREFER_PREFIX } from "./small-edits.ts";

export interface MoveInForce {
  /** Of the constraint. */
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  /** Drawn to the node, or kept away from it. */
  readonly kind: "ban" | "prefer";
  readonly isPromotedOnly: boolean;
  /** Null: it stays until it is cleared. */
  readonly endMs: number | null;
}

/** In the order of the CIB. `root`: the CIB, or its section of constraints alone. */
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
