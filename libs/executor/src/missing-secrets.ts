/**
 * Decides the outcome of a call for which the node lacks a secret. Only a launch is refused. Any
 * other agent gets the reference itself, and so meets a wrong password: an empty one would make
 * `ocf:heartbeat:pgsql` exit with "not configured". Skipping the probe would hide a copy.
 */
import { OCF_EXIT } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import { isFailure, isRejection } from "./failure.ts";
import { hasSucceeded, isRunning, isStopped } from "./held-definitions.ts";
import { isProbe, isReload } from "./history.ts";
import { hasHolder } from "./marks.ts";
import type { Held, Operation } from "./types.ts";

export interface LackingCall {
  readonly operation: Operation;
  readonly held: Held;
  /** Names the secrets, and the remedy. */
  readonly why: string;
}

/** True if the agent would configure a service with the values that it gets. */
export function isLaunch({ task }: Operation): boolean {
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
  const { operation, held, why } = call;
  const exitReason = outcome.exitReason === "" ? why : `${why}; ${outcome.exitReason}`;
  const recoded = (rc: number): RunOutcome => ({ status: "done", rc, exitReason });
  if (operation.task === "stop")
    return hasSucceeded(outcome) ? outcome : recoded(OCF_EXIT.stopBlocked);
  if (outcome.status !== "done") return { ...outcome, exitReason };
  if (isProbe(operation) && hasHolder(operation) && !isRunning(outcome)) {
    // The DC repeats an inconclusive probe, and leaves the copy alone meanwhile
    return isStopped(outcome) && held.length > 0 ? outcome : recoded(OCF_EXIT.notInstalled);
  }
  if (!isFailure({ operation, ...outcome })) return outcome;
  // "Not configured" would stop the resource on all nodes
  return isRejection(outcome.rc) ? recoded(OCF_EXIT.notInstalled) : { ...outcome, exitReason };
}
