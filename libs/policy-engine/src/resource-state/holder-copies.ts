/** Translates the ledger's holders for the interlock. */
import type { PossibleCopy } from "@quorate/interlock";
import type { Holder } from "@quorate/replica";

export function copyOf({ resource, node, role, grant, source }: Holder): PossibleCopy {
  if (grant === undefined) return { resource, node, role, basis: "active" };
  return { resource, node, role, basis: "granted", ...(source !== undefined && { source }) };
}
