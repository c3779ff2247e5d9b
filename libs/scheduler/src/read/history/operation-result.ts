/**
 * Interprets one history entry: remaps its exit code, then applies success or failure (see
 * libs/scheduler/rules/1-state.md F5).
 */
import { RELOAD_ATTRIBUTE } from "@quorate/cib";
import { AWAITED_ATTRIBUTE } from "@quorate/transition";
import { ocfExitName } from "@quorate/ocf";
import { requestAction } from "../../actions/find-or-create-action.ts";
import { bundleOf } from "../../model/bundle.ts";
import { canFence } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { cloneOf, displayId } from "../../model/resource.ts";
import { parseRole, rank } from "../../model/role.ts";
import type { Role } from "../../types.ts";
import { checkExpiry } from "./failure-expiry.ts";
import { isProbe, RC, STATUS, STATUS_NAMES } from "./history-entry.ts";
import type { HistoryEntry } from "./history-entry.ts";
import { banFrom, bannedWhole } from "./match-history-to-resource.ts";
import { applyDeparture, applyFailedArrival, applyFailedDeparture } from "./migration-history.ts";
import { onFailOf, operationOptions } from "../operations.ts";
import type { OnFail } from "../operations.ts";
import type { Replay } from "./replay-state.ts";
import { addNodeScore, ban, banEverywhere } from "../resources.ts";

const SEVERITY: Readonly<Record<OnFail, number>> = {
  ignore: 0,
  demote: 1,
  restart: 2,
  "reset-remote": 3,
  "restart-container": 4,
  migrate: 5,
  block: 6,
  stop: 7,
  standby: 8,
  fence: 9,
};

function worse(a: OnFail, b: OnFail): OnFail {
  return SEVERITY[b] > SEVERITY[a] ? b : a;
}

function roleWhenActive(resource: Resource): Role {
  return cloneOf(resource)?.clone?.promotable === true ? "Unpromoted" : "Started";
}

interface Outcome {
  rc: number;
  status: number;
  readonly targetRc: number;
}

/** Operations whose result says nothing about the resource's state. */
const WITHOUT_STATE: ReadonlySet<string> = new Set(["notify", "meta-data", "cancel"]);

export function applyOperation(replay: Replay, entry: HistoryEntry): void {
  if (WITHOUT_STATE.has(entry.task)) return;
  if (isOverlooked(replay, entry)) return;
  const { cluster, resource, node } = replay;
  const maskable =
    bundleOf(resource) === null &&
    isProbe(entry) &&
    (entry.rc === RC.notInstalled ||
      entry.rc === RC.invalidParameter ||
      entry.status === STATUS.notInstalled);
  const expired = entry.status !== STATUS.notInstalled && checkExpiry(replay, entry);
  const outcome = remap(replay, entry, maskable);
  // A degraded resource needs no recovery, but the administrator should know
  const isDegraded = entry.rc === RC.degraded || entry.rc === RC.degradedPromoted;
  if (isDegraded && outcome.status === STATUS.done && !expired && node.online)
    noteFailedOperation(replay, entry, outcome.status);
  if (outcome.status === STATUS.errorHard && outcome.status !== entry.status && !expired)
    blockIfUnrecoverable(replay, entry);
  if (expired && maskable && entry.rc !== entry.targetRc) {
    if (rank(replay.role) <= rank("Stopped")) replay.role = "Unknown";
    return;
  }
  if (expired && outcome.rc !== entry.targetRc) {
    if (entry.intervalMs === 0) return;
    if (node.online && !node.unclean) {
      cluster.expiredMonitors.add(entry.element);
      return;
    }
  }
  if (maskable) {
    replay.role = "Stopped";
    noteFailedOperation(replay, entry, entry.status);
    banFrom(cluster, resource, node, replay.failedHere ?? "");
    return;
  }
  byStatus(replay, entry, outcome);
}

function isOverlooked({ cluster, resource, node }: Replay, { id, task }: HistoryEntry): boolean {
  if ((task !== "start" && task !== "promote") || !id.endsWith("_last_failure_0")) return false;
  return cluster.amended.of(node.name, displayId(resource)).isOverlooked === true;
}

/** Normalizes the exit code and status, whose meaning depends on the operation. */
function remap(replay: Replay, entry: HistoryEntry, maskable: boolean): Outcome {
  const outcome: Outcome = { rc: entry.rc, status: entry.status, targetRc: entry.targetRc };
  if (entry.task === "monitor" && outcome.rc === RC.degraded) outcome.rc = RC.ok;
  if (entry.task === "monitor" && outcome.rc === RC.degradedPromoted)
    outcome.rc = RC.runningPromoted;
  if (maskable) {
    clearFailures(replay);
    outcome.status = STATUS.done;
    outcome.rc = RC.notRunning;
  }
  if (outcome.status !== STATUS.done && outcome.status !== STATUS.error) return outcome;
  outcome.status =
    outcome.targetRc === -1 || outcome.targetRc !== outcome.rc ? STATUS.error : STATUS.done;
  byExitCode(replay, entry, outcome);
  return outcome;
}

function byExitCode(replay: Replay, entry: HistoryEntry, outcome: Outcome): void {
  const { resource } = replay;
  const probe = isProbe(entry);
  switch (outcome.rc) {
    case RC.ok:
      if (probe && outcome.targetRc === RC.notRunning) outcome.status = STATUS.done;
      return;
    case RC.notRunning:
      if (!probe && outcome.targetRc !== RC.notRunning && resource.managed) return;
      outcome.status = STATUS.done;
      replay.role = "Stopped";
      replay.onFail = "ignore";
      resource.nextRole = "Unknown";
      return;
    case RC.runningPromoted:
      if (probe && outcome.rc !== outcome.targetRc) outcome.status = STATUS.done;
      replay.role = "Promoted";
      return;
    case RC.failedPromoted:
      outcome.status = STATUS.error;
      replay.role = "Promoted";
      return;
    case RC.notConfigured:
      outcome.status = STATUS.errorFatal;
      return;
    case RC.unimplemented:
      outcome.status = entry.intervalMs > 0 ? STATUS.notSupported : STATUS.errorHard;
      return;
    case RC.notInstalled:
    case RC.invalidParameter:
    case RC.permission:
      outcome.status = STATUS.errorHard;
      return;
    default:
      if (outcome.status === STATUS.done) outcome.status = STATUS.error;
  }
}

/** After a hard error, blocks the resource if it failed to stop and the node cannot be fenced. */
function blockIfUnrecoverable(replay: Replay, entry: HistoryEntry): void {
  if (entry.task === "stop" && !canFence(replay.cluster, replay.node)) {
    replay.resource.managed = false;
    replay.resource.blocked = true;
  }
}

function byStatus(replay: Replay, entry: HistoryEntry, outcome: Outcome): void {
  switch (outcome.status) {
    case STATUS.cancelled:
      return;
    case STATUS.pending:
      applyPending(replay, entry);
      return;
    case STATUS.done:
      applySuccess(replay, entry, outcome.rc);
      return;
    case STATUS.notInstalled:
      if (onFailOf(replay.cluster, replay.resource, entry.task, entry.intervalMs) === "ignore")
        replay.onFail = "migrate";
      applyFailure(replay, entry, outcome);
      banFrom(replay.cluster, replay.resource, replay.node, replay.failedHere ?? "");
      return;
    case STATUS.noFenceDevice:
    case STATUS.noSecrets:
      outcome.status = STATUS.errorHard;
      applyError(replay, entry, outcome);
      return;
    case STATUS.notConnected:
      failConnection(replay.node);
      applyError(replay, entry, outcome);
      return;
    default:
      applyError(replay, entry, outcome);
  }
}

/** Marks the connection as failed because the remote or guest node was unreachable. */
function failConnection({ connection }: Node): void {
  if (connection?.managed !== true) return;
  connection.failed = true;
  connection.mustStop = true;
}

function applyPending(replay: Replay, entry: HistoryEntry): void {
  const { resource, node } = replay;
  if (hasFailedSince(replay, entry)) return;
  if (entry.task === "start") {
    resource.startPending = true;
    resource.isStartAwaited = entry.element.attributes[AWAITED_ATTRIBUTE] === "true";
    if (rank(replay.role) < rank("Started")) replay.role = roleWhenActive(resource);
  } else if (entry.task === "promote") {
    replay.role = "Promoted";
  } else if (entry.task === "migrate_to" && node.unclean) {
    const target = replay.cluster.nodes.find(
      (one) => one.name === entry.element.attributes["migrate_target"],
    );
    if (target !== undefined)
      requestAction(replay.cluster, { resource, task: "stop", node: target, optional: false });
  }
  if (resource.pending === null && !isProbe(entry)) resource.pending = { task: entry.task, node };
}

/** A monitor whose first run fails leaves its pending entry behind, beside that of the failure. */
function hasFailedSince({ lastFailure }: Replay, pending: HistoryEntry): boolean {
  return (
    pending.intervalMs > 0 &&
    lastFailure?.task === pending.task &&
    lastFailure.intervalMs === pending.intervalMs &&
    pending.changedAt !== null &&
    (lastFailure.changedAt ?? -1) >= pending.changedAt
  );
}

/**
 * Returns the on-fail action for a failed operation. If a stop failed because the executor could
 * not run the agent, the resource may still be running although the node is healthy. In that case
 * the result is `block` instead of `fence`, unless on-fail=fence is explicitly configured.
 * Likewise, an instance whose demote never ran is still promoted and is blocked, and a start that
 * never ran has left nothing to fence. A reload is followed by a restart, which may still succeed.
 */
function reactionTo({ cluster, resource, awaitsRecheck }: Replay, entry: HistoryEntry): OnFail {
  const { task, intervalMs, rc, element } = entry;
  const onFail = onFailOf(cluster, resource, task, intervalMs);
  if (onFail === "fence" && RELOAD_ATTRIBUTE in element.attributes) return "restart";
  // The probe may end this failure. A recovery waits for it, but a fencing would not
  if (onFail === "fence" && intervalMs > 0 && awaitsRecheck) return "restart";
  if (task === "stop" && rc === RC.stopBlocked) return onFail === "ignore" ? onFail : "block";
  if (task === "monitor" && intervalMs === 0 && rc === RC.possiblyRunning) return "restart";
  if (rc !== RC.neverRun) return onFail;
  if (task === "start" && onFail === "fence") return "restart";
  if (task === "demote" && onFail !== "fence") return "block";
  if (task !== "stop" || onFail !== "fence") return onFail;
  const given = operationOptions(cluster, resource, task, intervalMs).meta.get("on-fail");
  return given === undefined ? "block" : onFail;
}

function applyError(replay: Replay, entry: HistoryEntry, outcome: Outcome): void {
  const { cluster, resource, node } = replay;
  const onFail = reactionTo(replay, entry);
  if (onFail === "ignore" || (onFail === "restart-container" && entry.task === "stop")) {
    applySuccess(replay, entry, outcome.targetRc);
    resource.failureIgnored = true;
    noteFailedOperation(replay, entry, outcome.status);
    if (onFail === "restart-container" && SEVERITY[replay.onFail] <= SEVERITY.restart)
      replay.onFail = onFail;
    return;
  }
  applyFailure(replay, entry, outcome);
  if (outcome.status === STATUS.errorHard)
    banFrom(cluster, resource, node, replay.failedHere ?? "");
  if (outcome.status === STATUS.errorFatal)
    banEverywhere(cluster, bannedWhole(resource), ban("failcount", replay.failedHere ?? ""));
}

function applySuccess(replay: Replay, entry: HistoryEntry, rc: number): void {
  const active = roleWhenActive(replay.resource);
  const atLeastActive = (): void => {
    if (rank(replay.role) < rank("Started")) replay.role = active;
  };
  let clears = false;
  if (rc === RC.notInstalled) {
    replay.role = "Stopped";
  } else if (rc === RC.notRunning) {
    clears = true;
  } else {
    switch (entry.task) {
      case "monitor":
        clears = replay.lastFailure !== null && replay.lastFailure.key === entry.key;
        atLeastActive();
        // A probe after maintenance has replaced the entry of the recovery
        if (isProbe(entry) && isAfter(entry, replay.lastFailure)) {
          clears = true;
          if (rc === RC.ok) replay.role = active;
        }
        break;
      case "start":
        replay.role = "Started";
        clears = true;
        break;
      case "stop":
        replay.role = "Stopped";
        clears = true;
        break;
      case "promote":
        replay.role = "Promoted";
        clears = true;
        break;
      case "demote":
        replay.role = "Unpromoted";
        clears = replay.onFail === "demote";
        break;
      case "migrate_from":
        replay.role = "Started";
        clears = true;
        break;
      case "migrate_to":
        applyDeparture(replay, entry);
        break;
      default:
        atLeastActive();
    }
  }
  if (clears) clearFailures(replay);
}

function isAfter(entry: HistoryEntry, failure: HistoryEntry | null): boolean {
  return failure !== null && entry.callId > failure.callId;
}

/**
 * After a successful operation, discards the recovery that was planned for earlier failures. Some
 * on-fail actions remain in effect despite the success.
 */
function clearFailures(replay: Replay): void {
  switch (replay.onFail) {
    case "stop":
    case "fence":
    case "migrate":
    case "standby":
      return;
    case "reset-remote":
      if (replay.resource.reconnectMs > 0) return;
      break;
    case "ignore":
    case "demote":
    case "restart":
    case "restart-container":
    case "block":
      break;
  }
  replay.onFail = "ignore";
  replay.resource.nextRole = "Unknown";
}

function applyFailure(replay: Replay, entry: HistoryEntry, outcome: Outcome): void {
  const { cluster, resource, node } = replay;
  replay.lastFailure = entry;
  noteFailedOperation(replay, entry, outcome.status);
  const onFail = reactionTo(replay, entry);
  replay.onFail = worse(replay.onFail, onFail);
  if (entry.task === "stop") {
    addNodeScore(cluster, resource, node.index, ban("failcount", replay.failedHere ?? ""));
  } else if (entry.task === "migrate_to") {
    applyFailedDeparture(replay, entry);
  } else if (entry.task === "migrate_from") {
    applyFailedArrival(replay, entry);
  } else if (entry.task === "promote") {
    replay.role = "Promoted";
  } else if (entry.task === "demote") {
    if (onFail === "block") {
      replay.role = "Promoted";
      resource.nextRole = "Stopped";
    } else {
      replay.role = outcome.rc === RC.notRunning ? "Stopped" : "Unpromoted";
    }
  }
  if (isProbe(entry) && outcome.rc === RC.notInstalled) replay.role = "Stopped";
  else if (rank(replay.role) < rank("Started")) replay.role = roleWhenActive(resource);
  const failRole = roleAfterFailure(replay, entry, onFail);
  if (failRole !== "Started" && rank(resource.nextRole) < rank(failRole))
    resource.nextRole = failRole;
  if (failRole === "Stopped")
    banEverywhere(cluster, bannedWhole(resource), ban("failcount", replay.failedHere ?? ""));
  resource.failures[node.index] = replay.failedHere ?? "";
}

function roleAfterFailure(replay: Replay, entry: HistoryEntry, onFail: OnFail): Role {
  const given = operationOptions(
    replay.cluster,
    replay.resource,
    entry.task,
    entry.intervalMs,
  ).meta.get("role_after_failure");
  if (given !== undefined) return parseRole(given) ?? "Started";
  if (onFail === "stop" || (onFail === "reset-remote" && replay.resource.reconnectMs > 0))
    return "Stopped";
  return entry.task === "promote" ? "Unpromoted" : "Started";
}

function noteFailedOperation(replay: Replay, entry: HistoryEntry, status: number): void {
  const { cluster, resource, node } = replay;
  const seconds = entry.changedAt;
  const name = isProbe(entry) ? "probe" : entry.task;
  const { "exit-reason": exitReason = "" } = entry.element.attributes;
  const outcome = STATUS_NAMES[status] ?? "error";
  replay.failedHere = `${name} of ${resource.configId} failed on ${node.name}${exitReason === "" ? "" : `: ${exitReason}`} (rc=${entry.rc}, ${outcome === "error" ? ocfExitName(entry.rc) : outcome})`;
  cluster.failedOperations.push({
    node: node.name,
    resource: resource.id,
    task: entry.task,
    intervalMs: entry.intervalMs,
    rc: entry.rc,
    status: STATUS_NAMES[entry.status] ?? "error",
    exitReason,
    atMs: seconds === null ? null : seconds * 1000,
    execMs: execTime(entry),
  });
}

function execTime(entry: HistoryEntry): number | null {
  const value = Number.parseInt(entry.element.attributes["exec-time"] ?? "", 10);
  return Number.isNaN(value) ? null : value;
}
