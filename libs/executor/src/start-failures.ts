/**
 * Says whether time may repair a failed start or promotion. The replica calls this, so the messages
 * of other projects' agents are read by the executor instead. Source: docs/adr/0054-retries.md.
 */
import { type FailureCause, OCF_EXIT } from "@quorate/ocf";
import type { OperationResult } from "./types.ts";

/** `ordinary`: the cause is unknown, and may pass. */
export type StartFailure = "ordinary" | FailureCause;

/** Recognizes the refusals of an agent that names no cause, and those that 0.8.0 has reported. */
const NEEDS_PERSON = /fsck\b|quorate resource (?:accept-disk|cleanup)/;

export function startFailureOf({ status, rc, cause, exitReason }: OperationResult): StartFailure {
  if (rc === OCF_EXIT.notConfigured || cause === "refusal") return "refusal";
  if (status === "timeout") return "timeout";
  return cause ?? (NEEDS_PERSON.test(exitReason) ? "refusal" : "ordinary");
}
