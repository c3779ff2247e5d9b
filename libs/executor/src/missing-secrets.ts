/**
 * Decides the outcome of a call for which the node lacks a secret. Only a launch is refused. Any
 * other agent gets the reference itself, and so meets a wrong password: an empty one would make
 * `ocf:heartbeat:pgsql` exit with "not configured". Skipping the probe would hide a copy.
 */
import { WITHOUT_SECRET, secretLackIn } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import { isDefinite, isFailure, isRejection } from "./failure.ts";
import { hasSucceeded, isRunning, isStopped } from "./held-definitions.ts";
import { isProbe, isReload } from "./history.ts";
import { hasHolder } from "./marks.ts";
import { isOrderedWithoutQuorum } from "./no-quorum-operations.ts";
import type { Held, Operation, OperationResult } from "./types.ts";

/** The exit code that replaces a recurring monitor's error, by the expected one. */
const HARMLESS_MONITORS: ReadonlyMap<number, number> = new Map([
  [OCF_EXIT.ok, OCF_EXIT.degraded],
  [OCF_EXIT.promoted, OCF_EXIT.promotedDegraded],
  [OCF_EXIT.notRunning, OCF_EXIT.notRunning],
]);

export interface LackingCall {
  readonly operation: Operation;
  readonly held: Held;
  /** Names the secrets, and the remedy. */
  readonly why: string;
}

/** True if the agent would configure a service with the values that it gets. */
export function isLaunch({ task }: Pick<Operation, "task">): boolean {
  return task === "start" || task === "migrate_from" || isReload(task);
}

/** Returns null if the agent must run nevertheless. */
export function outcomeWithoutAgent({ operation, held, why }: LackingCall): RunOutcome | null {
  if (isLaunch(operation)) {
    // After "agent not run" the stop is skipped, so no copy may be here already
    const isAbsent = operation.task === "start" && !hasHolder(operation);
    return { status: "error", rc: isAbsent ? OCF_EXIT.neverRun : OCF_EXIT.error, exitReason: why };
  }
  const hasNeverStarted = held.length > 0 && held.every(({ state }) => state === "rejected");
  if (operation.task !== "stop" || !hasNeverStarted) return null;
  return { status: "done", rc: OCF_EXIT.ok, exitReason: "" };
}

/** Returns the outcome that counts for an agent that has run without its secret. */
export function outcomeWithoutSecret(call: LackingCall, outcome: RunOutcome): RunOutcome {
  const { operation, why } = call;
  const rc = exitCodeFor(call, outcome);
  const isHarmless = rc === null && !isFailure({ operation, ...outcome });
  if (isHarmless) return outcome;
  const reasons = [`${WITHOUT_SECRET}${why}`, outcome.exitReason].filter((one) => one !== "");
  const exitReason = reasons.join("; ");
  return rc === null ? { ...outcome, exitReason } : { status: "done", rc, exitReason };
}

/**
 * True for a probe that may have failed only for want of a secret. A stop would prove nothing: many
 * agents report success if they cannot see the copy. So the DC repeats the probe instead.
 */
export function hasProbedWithoutSecret(result: OperationResult): boolean {
  const { operation, rc, exitReason } = result;
  return isProbe(operation) && !isDefinite(rc) && secretLackIn(exitReason) !== null;
}

/** Returns null if the agent's own exit code stands. */
function exitCodeFor({ operation, held }: LackingCall, outcome: RunOutcome): number | null {
  const { task, intervalMs, targetRc } = operation;
  if (task === "stop") {
    // The DC spares an unconfirmed copy the stop, but a node without quorum tries it
    const isBlind = isOrderedWithoutQuorum({ operation }) && held[0]?.state !== "found";
    return hasSucceeded(outcome) && !isBlind ? null : OCF_EXIT.stopBlocked;
  }
  if (outcome.status !== "done" || isRunning(outcome)) return null;
  if (isProbe(operation) && hasHolder(operation)) {
    // The DC repeats an inconclusive probe, and leaves the copy alone meanwhile
    return isStopped(outcome) && held.length > 0 ? null : OCF_EXIT.notInstalled;
  }
  if (!isFailure({ operation, ...outcome }) || isStopped(outcome)) return null;
  if (intervalMs > 0) return HARMLESS_MONITORS.get(targetRc) ?? null;
  if (!isRejection(outcome.rc)) return null;
  // "Not configured" would stop the resource on all nodes
  if (!isProbe(operation)) return OCF_EXIT.notInstalled;
  // An agent that rejects the reference has not looked for a copy. Without its program none runs.
  return outcome.rc === OCF_EXIT.notInstalled ? OCF_EXIT.notRunning : OCF_EXIT.error;
}
