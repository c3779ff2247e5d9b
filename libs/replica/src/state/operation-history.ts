/**
 * Stores operation results in the status section, as `lrm_resource` elements with `lrm_rsc_op`
 * entries. The format follows Pacemaker Explained, "Status: operation history", so that the
 * scheduler and existing tools can read it.
 */
import {
  PROVISIONAL_ATTRIBUTE,
  RELOAD_ATTRIBUTE,
  type XmlElement,
  attribute,
  children,
  makeElement,
  withAttribute,
} from "@quorate/cib";
import {
  FAILED_MIGRATION_LEVEL,
  FEATURE_LEVEL,
  MANUAL_WORK_LEVEL,
  RELOAD_LEVEL,
  UNVERIFIED_LEVEL,
} from "@quorate/core";
import { type OperationResult, isDefinite, isFailure, isProbe, isReload } from "@quorate/executor";
import { operationDigest } from "@quorate/ocf";
import { isFailureAtLevel } from "./failure-at-level.ts";
import {
  inconclusiveProbe,
  isPresumedAfter,
  verifiedBy,
  withoutEndedMonitors,
} from "./unverified-history.ts";

export const FEATURE_SET = "3.19.0";

/** Tasks whose results say nothing about the state of a resource. */
const STATELESS: ReadonlySet<string> = new Set(["notify", "meta-data", "validate-all"]);

/** The exit codes of a probe that finds a promoted instance. */
const PROMOTED_CODES: ReadonlySet<string | null> = new Set(["8", "191"]);

export function isStateless({ operation }: OperationResult): boolean {
  return STATELESS.has(operation.task);
}

/** Pacemaker's numbers for the status of an operation: 0 done, 1 cancelled, 2 timeout, 4 error. */
export function operationStatus(result: OperationResult): number {
  switch (result.status) {
    case "done":
      return isDefinite(result.rc) ? 0 : 4;
    case "cancelled":
      return 1;
    case "timeout":
      return 2;
    case "error":
    case "lost":
      return 4;
  }
}

/**
 * Adds a result to its resource's history. Cancelled operations and those that say nothing about
 * the resource's state are not recorded, and a successful stop removes the recurring operations. A
 * failed migration is recorded only in the last-failure entry, until the same task succeeds. The
 * reason is that the scheduler pairs the entries of the source and target nodes, and skips
 * duplicate entries.
 */
export function recordResult(
  resource: XmlElement | null,
  result: OperationResult,
  featureLevel: number = FEATURE_LEVEL,
): XmlElement {
  const { operation } = result;
  const base =
    resource ??
    makeElement("lrm_resource", {
      id: operation.resource,
      class: operation.agent.class,
      ...(operation.agent.provider === null ? {} : { provider: operation.agent.provider }),
      type: operation.agent.type,
    });
  if (result.status === "cancelled" || isStateless(result)) return base;
  const { reload: _reload, ...plain } = result;
  const failed = isFailureAtLevel(result, featureLevel);
  if (featureLevel < RELOAD_LEVEL) return withEntry(base, plain, failed);
  if (isReload(operation.task)) return withReload(base, result, featureLevel);
  if (featureLevel < UNVERIFIED_LEVEL) return withEntry(base, result, failed);
  if (failed && featureLevel >= FAILED_MIGRATION_LEVEL && isProbedAfterFailure(result))
    return withFailedDeparture(verifiedBy(base, result), result);
  if (isProbe(operation) && isPresumedAfter(base, operation.transitionKey)) return base;
  const probe = inconclusiveProbe(base, result);
  if (probe === null) {
    const isPruned = isProbe(operation) && featureLevel >= MANUAL_WORK_LEVEL;
    const kept = isPruned ? withoutEndedMonitors(base) : base;
    return withEntry(verifiedBy(kept, result), result, failed);
  }
  const failure = operationElement(probe, `${operation.resource}_last_failure_0`);
  return { ...base, children: [...base.children.filter((op) => !isLastFailure(op)), failure] };
}

/**
 * Records a reload as the start or promotion that it repeats with new parameters, so that the
 * resource keeps its role. After a failed reload, the resource is therefore stopped whatever the
 * exit code. The executor ends the recurring operations before a reload.
 */
function withReload(base: XmlElement, result: OperationResult, featureLevel: number): XmlElement {
  const { operation } = result;
  const last = base.children.find((op) => attribute(op, "id") === `${operation.resource}_last_0`);
  // After a cleanup the role is unknown, and a probe has to find it out
  if (last === undefined && !isFailure(result)) return base;
  const isPromoted =
    last !== undefined &&
    (attribute(last, "operation") === "promote" || PROMOTED_CODES.has(attribute(last, "rc-code")));
  const oneOff = base.children.filter(
    (op) => attribute(op, "interval") === "0" || isLastFailure(op),
  );
  const repeated = { ...operation, task: isPromoted ? "promote" : "start" };
  const recorded = withEntry(
    { ...base, children: oneOff },
    { ...result, operation: repeated },
    isFailure(result),
  );
  if (!isFailure(result) || featureLevel < MANUAL_WORK_LEVEL) return recorded;
  const marked = recorded.children.map((op) =>
    oneOff.includes(op) ? op : withAttribute(op, RELOAD_ATTRIBUTE, "true"),
  );
  return { ...recorded, children: marked };
}

/**
 * True for a `migrate_to` whose `on-fail` leaves the reaction to the cluster. No probe could tell
 * the instances of an anonymous clone apart.
 */
function isProbedAfterFailure({ operation: { task, meta } }: OperationResult): boolean {
  const onFail = meta["on_fail"]?.toLowerCase() ?? "restart";
  return task === "migrate_to" && onFail === "restart" && meta["globally_unique"] !== "false";
}

/** The executor has ended the recurring operations, which a resource that stays needs again. */
function withFailedDeparture(base: XmlElement, result: OperationResult): XmlElement {
  const failure = operationElement(result, `${result.operation.resource}_last_failure_0`);
  const kept = base.children.filter(
    (op) => attribute(op, "interval") === "0" && !isLastFailure(op),
  );
  return { ...base, children: [...kept, withAttribute(failure, PROVISIONAL_ATTRIBUTE, "true")] };
}

function isLastFailure(entry: XmlElement): boolean {
  return attribute(entry, "id")?.endsWith("_last_failure_0") === true;
}

function withEntry(base: XmlElement, result: OperationResult, failed: boolean): XmlElement {
  const { operation } = result;
  const entries = new Map(children(base).map((op) => [attribute(op, "id") ?? "", op]));
  const id =
    operation.intervalMs > 0
      ? `${operation.resource}_${operation.task}_${operation.intervalMs}`
      : `${operation.resource}_last_0`;
  const failureId = `${operation.resource}_last_failure_0`;
  if (!failed || !isMigration(result)) entries.set(id, operationElement(result, id));
  if (failed) {
    entries.set(failureId, operationElement(result, failureId));
  } else if (
    isMigration(result) &&
    attribute(entries.get(failureId) ?? base, "operation") === operation.task
  ) {
    entries.delete(failureId);
  } else if (operation.task === "stop") {
    for (const [key, op] of entries)
      if (Number(attribute(op, "interval") ?? "0") > 0) entries.delete(key);
  }
  return { ...base, children: [...entries.values()] };
}

function isMigration({ operation }: OperationResult): boolean {
  return operation.task === "migrate_to" || operation.task === "migrate_from";
}

/** Removes the entry of a recurring operation that was cancelled. */
export function dropRecurring(resource: XmlElement, task: string, intervalMs: number): XmlElement {
  const id = `${attribute(resource, "id") ?? ""}_${task}_${intervalMs}`;
  return { ...resource, children: resource.children.filter((op) => attribute(op, "id") !== id) };
}

function operationElement(result: OperationResult, id: string): XmlElement {
  const { operation } = result;
  const status = operationStatus(result);
  return makeElement("lrm_rsc_op", {
    id,
    operation_key: `${operation.resource}_${operation.task}_${operation.intervalMs}`,
    operation: operation.task,
    "crm-debug-origin": "quorate",
    crm_feature_set: FEATURE_SET,
    "transition-key": operation.transitionKey,
    "transition-magic": `${status}:${result.rc};${operation.transitionKey}`,
    "exit-reason": result.exitReason,
    "call-id": String(result.callId),
    "rc-code": String(result.rc),
    "op-status": String(status),
    interval: String(operation.intervalMs),
    "last-rc-change": String(Math.floor(result.rcChangedAtMs / 1000)),
    "exec-time": String(result.execMs),
    "queue-time": String(result.queueMs),
    ...migrationEnds(result),
    "op-digest": digestOf(result),
    ...restartDigest(result),
  });
}

/** Returns the attributes from which the scheduler decides between a reload and a restart. */
function restartDigest({ operation, reload }: OperationResult): Record<string, string> {
  if (reload === undefined) return {};
  const only = new Set(reload.restartParameters);
  return {
    "op-force-restart": ` ${reload.restartParameters.join(" ")} `,
    "op-restart-digest": operationDigest(operation.parameters, { only }),
  };
}

/** Returns the source and target attributes, which the scheduler needs to interpret a migration. */
function migrationEnds(result: OperationResult): Record<string, string> {
  const { migrate_source: source, migrate_target: target } = result.operation.meta;
  return !isMigration(result) || source === undefined || target === undefined
    ? {}
    : { migrate_source: source, migrate_target: target };
}

/**
 * Returns the digest of the operation's parameters. For a recurring operation, the digest includes
 * the timeout.
 */
function digestOf({ operation }: OperationResult): string {
  return operationDigest(operation.parameters, {
    recurringTimeoutMs: operation.intervalMs > 0 ? operation.timeoutMs : null,
  });
}
