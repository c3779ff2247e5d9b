/** Records why a node is out of the view. */
import { CAUSE_FIELDS_LEVEL } from "@quorate/core";
import type { NodeRecord, Replica } from "./replica.ts";

export function reasonFields(
  { featureLevel }: Pick<Replica, "featureLevel">,
  reason: string,
  reasonKind: NonNullable<NodeRecord["reasonKind"]>,
): Pick<NodeRecord, "reason" | "reasonKind"> {
  return featureLevel >= CAUSE_FIELDS_LEVEL ? { reason, reasonKind } : { reason };
}
