/** Converts an action of the transition graph into an operation for an executor. */
import type { Operation } from "@quorate/executor";
import { type NodeName, type ResourceId, assert } from "@quorate/core";
import { type PossibleCopy, type Step, gainOf } from "@quorate/interlock";
import type { Action, Graph } from "@quorate/transition";

/**
 * The timeout used instead of 0, which would never expire. The value is Pacemaker's default for
 * operations.
 */
export const TIMEOUT_DEFAULT_MS = 20_000;

/** An action that an executor performs. */
export type OperationAction = Action & { readonly resource: ResourceId; readonly node: NodeName };

export function isOperation(action: Action): action is OperationAction {
  return action.kind === "rsc" && action.resource !== null && action.node !== null;
}

export function isLowering({ task }: Pick<Action, "task">): boolean {
  return task === "stop" || task === "demote";
}

/**
 * `session` identifies the DC's process and term, so that a result from another DC's transition
 * never matches this operation.
 */
export function operationOf(
  action: Action,
  { transition, session }: { transition: number; session: string },
): Operation {
  assert(
    action.resource !== null && action.agent !== null,
    `action ${action.key} has no resource or agent`,
  );
  return {
    transitionKey: transitionKey(action, { transition, session }),
    resource: action.resource,
    agent: action.agent,
    task: action.task,
    intervalMs: action.intervalMs,
    timeoutMs: action.timeoutMs > 0 ? action.timeoutMs : TIMEOUT_DEFAULT_MS,
    targetRc: action.targetRc,
    parameters: action.parameters,
    meta: action.meta,
  };
}

/** Returns the recurring operation that a `cancel` action ends. */
export function cancelledBy({ intervalMs, meta }: Action): Pick<Operation, "task" | "intervalMs"> {
  const task = meta["operation"] ?? "monitor";
  return { task, intervalMs: intervalMs > 0 ? intervalMs : Number(meta["interval"] ?? "0") };
}

/**
 * Returns `<action>:<transition>:<target rc>:<session>`, the format of Pacemaker's transition keys.
 */
export function transitionKey(
  action: Action,
  { transition, session }: { transition: number; session: string },
): string {
  return `${action.id}:${transition}:${action.targetRc}:${session}`;
}

/** Returns the action id if the key belongs to this transition and session, otherwise null. */
export function actionIdOf(
  key: string,
  { transition, session }: { transition: number; session: string },
): number | null {
  const [id, number, , uuid] = key.split(":");
  return uuid === session && Number(number) === transition ? Number(id) : null;
}

/** Returns the copies that the graph's operations may create or promote. */
export function gainsIn({ actions }: Graph): readonly PossibleCopy[] {
  return actions.filter(isOperation).flatMap((action) => gainOf(action) ?? []);
}

export function fencesOnFailure({ meta }: Pick<Step, "meta">): boolean {
  return meta?.["on_fail"]?.toLowerCase() === "fence";
}
