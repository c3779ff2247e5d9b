/** The parts of actions that change the status instead of the configuration. Pure. */
import { type Caller, refusalOf } from "@quorate/access";
import type { Cib } from "@quorate/cib";
import { type NodeName, QuorateError, type ResourceId, type WallMs } from "@quorate/core";
import type { PlannedChange } from "@quorate/policy-engine";
import type { Command } from "@quorate/replica";

export type StatusChange =
  | {
      readonly kind: "attribute";
      readonly node: NodeName;
      readonly name: string;
      readonly value: null;
    }
  | { readonly kind: "cleanup"; readonly resource: ResourceId; readonly node: NodeName | null }
  | { readonly kind: "fenceConfirmed"; readonly target: NodeName };

/** Each change needs the same right as the PolicyService method that makes it directly. */
const METHODS = { attribute: "SetAttribute", cleanup: "Cleanup", fenceConfirmed: "ConfirmFence" };

export function transientRemovals(transient: PlannedChange["transient"]): StatusChange[] {
  return transient.map((one) => ({ kind: "attribute", ...one, value: null }));
}

/** @throws QuorateError QUORATE_FORBIDDEN */
export function authorizeStatusChange(change: StatusChange, caller: Caller, cib: Cib): void {
  const path = `/quorate.policy.v1.PolicyService/${METHODS[change.kind]}`;
  const subject = change.kind === "fenceConfirmed" ? { node: change.target } : change;
  const refused = refusalOf({ path, subject }, caller, cib);
  if (refused !== null) throw new QuorateError("QUORATE_FORBIDDEN", refused);
}

export function statusCommand(
  change: StatusChange,
  { by, ...header }: { readonly atMs: WallMs; readonly requestId: string; readonly by: string },
): Extract<Command, Pick<StatusChange, "kind">> {
  return change.kind === "attribute" ? { ...change, ...header } : { ...change, ...header, by };
}
