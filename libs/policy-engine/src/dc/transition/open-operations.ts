/**
 * Operations that executors were told and have not answered. A decision that is made meanwhile must
 * know of them: a resource that is being started counts as active where it starts.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { changeNodeState, changeResourceHistory, recordResult } from "@quorate/replica";

export interface OpenOperation {
  readonly node: NodeName;
  readonly operation: Operation;
  /** Names its command; null: an earlier DC gave it. */
  readonly tag: string | null;
}

/** As Pacemaker writes them. */
const PENDING = { status: "-1", rc: "193", callId: "-1" } as const;

/**
 * The document with starts under way as pending operations, as of now, for a failure-timeout counts
 * from then. It is for the scheduler only.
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
    "op-status": PENDING.status,
    "rc-code": PENDING.rc,
    "call-id": PENDING.callId,
    "transition-magic": `${PENDING.status}:${PENDING.rc};${transitionKey}`,
  };
  return { ...entry, attributes };
}
