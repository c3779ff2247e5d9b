import type { NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";

/**
 * A witness is recorded as having left without ever joining. So is an added node until it joins;
 * neither runs anything, or is ever fenced.
 */
export function witnessesIn({ nodes }: Pick<Replica, "nodes">): readonly NodeName[] {
  return [...nodes].flatMap(([node, { condition, bootId }]) =>
    condition === "left" && bootId === null ? node : [],
  );
}
