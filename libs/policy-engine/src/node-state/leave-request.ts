/**
 * The planned departure of a node. As in Pacemaker, a departure is requested by setting the
 * transient attribute `shutdown`. The scheduler moves the node's resources away and then emits
 * `do_shutdown`. The executor durably records that it accepts no more commands, and only then does
 * the node leave the view, without fencing. The node stays out of the view until the attribute is
 * removed or the node reboots.
 */
import type { Cib } from "@quorate/cib";
import type { BootId, NodeName, WallMs } from "@quorate/core";
import {
  FENCE_REQUEST,
  type NodeCondition,
  type Replica,
  changeNodeState,
  nodeState,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";
import { SYSTEM_SHUTDOWN } from "@quorate/scheduler";

export const LEAVE_REQUEST = "shutdown";
export { SYSTEM_SHUTDOWN };
/** How long quorate-leave.service lets a system wait for the departure of its node. */
export const LEAVE_LIMIT_MS = 600_000;

const TO_FENCE: ReadonlySet<NodeCondition> = new Set(["lost", "fencing"]);

/**
 * True if the node's `shutdown` attribute is set. As in the scheduler, any value other than "0"
 * counts, even an empty string.
 */
export function isAskedToLeave(cib: Cib, node: NodeName): boolean {
  return (valueOf(cib, node, LEAVE_REQUEST) ?? "0") !== "0";
}

export function isAtSystemShutdown(cib: Cib, node: NodeName): boolean {
  return isAskedToLeave(cib, node) && valueOf(cib, node, SYSTEM_SHUTDOWN) !== undefined;
}

/** Returns null unless the node's system shuts down. Also if its clock is too wrong to tell when. */
export function systemShutdownSinceMs(cib: Cib, node: NodeName, nowMs: WallMs): WallMs | null {
  if (!isAtSystemShutdown(cib, node)) return null;
  const sinceMs = 1_000 * Number(valueOf(cib, node, SYSTEM_SHUTDOWN));
  return Math.abs(nowMs - sinceMs) <= LEAVE_LIMIT_MS ? sinceMs : null;
}

/** True if this boot has left, and may not return until the request is withdrawn. */
export function isKeptOut(
  { cib, nodes }: Pick<Replica, "cib" | "nodes">,
  { node, bootId }: { readonly node: NodeName; readonly bootId: BootId | null },
): boolean {
  const record = nodes.get(node);
  return record?.condition === "left" && record.bootId === bootId && isAskedToLeave(cib, node);
}

/**
 * Returns the CIB without the `shutdown` attribute of nodes that must be fenced, for the scheduler
 * and the status output. Like Pacemaker, the scheduler would otherwise assume that a node lost
 * during its shutdown had left cleanly. `missing` lists nodes that are unreachable now, even if the
 * log does not show them as lost.
 */
export function withoutFailedLeaving(
  cib: Cib,
  { nodes }: Pick<Replica, "nodes">,
  missing: ReadonlyMap<NodeName, string> = new Map(),
): Cib {
  return [...nodes]
    .filter(([node, { condition }]) => {
      if (!isAskedToLeave(cib, node)) return false;
      return (
        TO_FENCE.has(condition) ||
        missing.has(node) ||
        valueOf(cib, node, FENCE_REQUEST) !== undefined
      );
    })
    .reduce((document, [node]) => changeNodeState(document, node, withoutLeaveRequest), cib);
}

export function withoutLeaveRequest(
  state: Parameters<typeof transientAttributes>[0],
): typeof state {
  const others = [...transientAttributes(state)].filter(([name]) => name !== LEAVE_REQUEST);
  return withTransientAttributes(state, new Map(others));
}

function valueOf(cib: Cib, node: NodeName, name: string): string | undefined {
  const state = nodeState(cib, node);
  return state === null ? undefined : transientAttributes(state).get(name);
}
