/**
 * Applies `crm_resource --fail`. As in Pacemaker, it records a failed operation `asyncmon`, from
 * which the scheduler recovers as from a failed monitor.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import { FAILURE_REQUEST, FAILURE_REQUEST_LEVEL, type WallMs } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { Command } from "../state/command.ts";
import { recordResult } from "../state/operation-history.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { isActive } from "../state/resource-activity.ts";
import {
  changeNodeState,
  changeResourceHistory,
  historyOf,
  nodeState,
} from "../state/status-section.ts";
import { countFailure } from "./apply-results.ts";

type AttributeChange = Extract<Command, { kind: "attribute" }>;

const TASK = "asyncmon";

export function isFailureRequest({ featureLevel }: Replica, { name }: AttributeChange): boolean {
  return name === FAILURE_REQUEST && featureLevel >= FAILURE_REQUEST_LEVEL;
}

export function applyFailureRequest(
  replica: Replica,
  { node, value: resource, atMs }: AttributeChange,
): Applied {
  const state = nodeState(replica.cib, node);
  const all = state !== null && attribute(state, "in_ccm") === "true" ? historyOf(state) : [];
  const history = all.find((one) => attribute(one, "id") === resource);
  if (resource === null || history === undefined || !isActive(history)) {
    const message = `${resource} is not active on ${node}`;
    return { events: [], error: { code: "QUORATE_NOT_FOUND", message } };
  }
  const failureId = `${resource}_last_failure_0`;
  const isFailure = (entry: XmlElement): boolean => attribute(entry, "id") === failureId;
  const result = simulatedFailure(history, atMs);
  // Keep a failure that has not been recovered, such as a failed stop that blocks the resource
  const known = history.children.find(isFailure);
  if (known !== undefined && Number(attribute(known, "call-id")) === result.callId)
    return { events: [], error: null };
  const entries = [
    ...history.children.filter((entry) => !isFailure(entry)),
    ...recordResult(null, result).children.filter(isFailure),
  ];
  replica.cib = changeNodeState(replica.cib, node, (before) =>
    changeResourceHistory(before, resource, () => ({ ...history, children: entries })),
  );
  return { events: [countFailure(replica, node, result, atMs)], error: null };
}

/**
 * Only the executor assigns call ids. The failure therefore shares the newest one, and its later
 * time puts it after that operation and before the next.
 */
function simulatedFailure(history: XmlElement, atMs: WallMs): OperationResult {
  const text = (name: string): string => attribute(history, name) ?? "";
  return {
    operation: {
      transitionKey: "0:0:0:00000000-0000-0000-0000-000000000000",
      resource: text("id"),
      agent: { class: text("class"), provider: attribute(history, "provider"), type: text("type") },
      task: TASK,
      intervalMs: 0,
      timeoutMs: 0,
      targetRc: 0,
      parameters: {},
      meta: {},
    },
    callId: highest(history, "call-id"),
    status: "done",
    rc: 1,
    exitReason: "Simulated failure",
    startedAtMs: atMs,
    rcChangedAtMs: Math.max(atMs, (highest(history, "last-rc-change") + 1) * 1_000),
    execMs: 0,
    queueMs: 0,
  };
}

function highest({ children }: XmlElement, name: string): number {
  return Math.max(0, ...children.map((entry) => Number(attribute(entry, name))));
}
