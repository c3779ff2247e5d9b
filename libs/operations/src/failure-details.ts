/** The details of an error that tell the command how a node's attempt at a change ended. */
import type { QuorateError } from "@quorate/core";

/**
 * - `beyond-node`: the command can still plan the request by itself.
 * - `failed-wait`: the message has the outcome and the advice.
 * - `invalid`: the message has one line for each error, and then a verdict.
 * - `forcible`: the same, but all errors are only likely mistakes.
 * - `refused`: any other refusal of the planner.
 */
const FAILURES = ["beyond-node", "failed-wait", "invalid", "forcible", "refused"] as const;
export type ChangeFailure = (typeof FAILURES)[number];

/** Returns the options for a QuorateError. */
export function failedAs(change: ChangeFailure): { readonly details: { change: ChangeFailure } } {
  return { details: { change } };
}

export function changeFailureOf({ details }: QuorateError): ChangeFailure | null {
  return FAILURES.find((one) => one === details["change"]) ?? null;
}
