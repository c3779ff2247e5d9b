/**
 * Operations that were sent to executors and have no result yet. The scheduler must know of these
 * operations, because a resource that is starting counts as active on its node.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { changeNodeState, changeResourceHistory, recordResult } from "@quorate/replica";
import { AWAITED_ATTRIBUTE } from "@quorate/transition";

export interface OpenOperation {
  readonly node: NodeName;
  readonly operation: Operation;
  /**
   * The tag of the command that started the operation, or null if a previous DC sent the command.
   */
  readonly tag: string | null;
}

/** The values that Pacemaker records for a pending operation. */
const PENDING = { status: "-1", rc: "193", callId: "-1" } as const;

/**
 * Returns the scheduler's input, with each start in progress added as a pending operation. The
 * pending operations are dated `nowMs`, because `failure-timeout` counts from an operation's
 * timestamp.
 */
export function withPending(cib: Cib, open: readonly OpenOperation[], nowMs: WallMs): Cib {
  return open
    .filter(({ operation }) => operation.task === "start")
    .reduce(
      (document, { node, operation }) =>
        changeNodeState(document, node, (state) =>
          changeResourceHistory(state, operation.resource, (history) =>
            pendingStart(history, operation, nowMs),
          ),
        ),
      cib,
    );
}

function pendingStart(history: XmlElement | null, operation: Operation, nowMs: WallMs): XmlElement {
  const times = { startedAtMs: nowMs, rcChangedAtMs: nowMs, execMs: 0, queueMs: 0 };
  const result = { operation, callId: 0, status: "done", rc: 0, exitReason: "", ...times } as const;
  const recorded = recordResult(history, result);
  const id = `${operation.resource}_last_0`;
  const children = recorded.children.map((entry) =>
    attribute(entry, "id") === id ? asPending(entry, operation.transitionKey) : entry,
  );
  return { ...recorded, children };
}

function asPending(entry: XmlElement, transitionKey: string): XmlElement {
  const attributes = {
    ...entry.attributes,
    [AWAITED_ATTRIBUTE]: "true",
    "op-status": PENDING.status,
    "rc-code": PENDING.rc,
    "call-id": PENDING.callId,
    "transition-magic": `${PENDING.status}:${PENDING.rc};${transitionKey}`,
  };
  return { ...entry, attributes };
}
