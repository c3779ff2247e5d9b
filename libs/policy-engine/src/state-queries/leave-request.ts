/**
 * Nodes that leave in good order. To make one leave, its transient attribute `shutdown` is set, as
 * in Pacemaker. The scheduler moves away what runs there and says when that is done
 * (`do_shutdown`); the node's executor closes its gate, durably; and only then is the node out of
 * the view, as one that need not be fenced. It stays out until the attribute is gone or the node
 * has a new life.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  FENCE_REQUEST,
  type NodeCondition,
  type Replica,
  changeNodeState,
  nodeState,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";

export const LEAVE_REQUEST = "shutdown";

const TO_FENCE: ReadonlySet<NodeCondition> = new Set(["lost", "fencing"]);

/** The scheduler reads it so too: an empty value counts. */
export function isAskedToLeave(cib: Cib, node: NodeName): boolean {
  return (valueOf(cib, node, LEAVE_REQUEST) ?? "0") !== "0";
}

/**
 * For the scheduler, and for displays. It takes a node that was asked to leave, and is gone, for
 * one that left in good order, as Pacemaker's does. One that was lost on its way out must be
 * fenced, and so must one that somebody wants fenced. `missing`: nodes that are not heard now,
 * whatever the log says of them.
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
    .reduce((document, [node]) => changeNodeState(document, node, withoutRequest), cib);
}

function withoutRequest(state: Parameters<typeof transientAttributes>[0]): typeof state {
  const others = [...transientAttributes(state)].filter(([name]) => name !== LEAVE_REQUEST);
  return withTransientAttributes(state, new Map(others));
}

function valueOf(cib: Cib, node: NodeName, name: string): string | undefined {
  const state = nodeState(cib, node);
  return state === null ? undefined : transientAttributes(state).get(name);
}
