/** Predicts whether a node could leave the cluster. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Finding } from "@quorate/health";
import { changeNodeState, transientAttributes, withTransientAttributes } from "@quorate/replica";
import { planTransition } from "../planning/plan-transition.ts";
import { plannedHolds } from "../problems/reported-holds.ts";
import { LEAVE_REQUEST, SYSTEM_SHUTDOWN } from "../node-state/leave-request.ts";

/** Returns the holds on the node after an ordinary request to leave. */
export function leaveHolds(cib: Cib, nowMs: number, node: NodeName): readonly Finding[] {
  const leaving = changeNodeState(cib, node, (state) => {
    const values = new Map(transientAttributes(state)).set(LEAVE_REQUEST, "1");
    values.delete(SYSTEM_SHUTDOWN);
    return withTransientAttributes(state, values);
  });
  return plannedHolds(planTransition(leaving, nowMs, "none")).filter((one) => one.node === node);
}
