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

export function changeFailureOf({ details, message }: QuorateError): ChangeFailure | null {
  return FAILURES.find((one) => one === details["change"]) ?? ofOlderNode(message);
}

/** Nodes before 0.6.0 send only these words. Commands before 0.6.0 need them from newer nodes. */
function ofOlderNode(message: string): ChangeFailure | null {
  if (message.startsWith("this node does not plan")) return "beyond-node";
  if (message.endsWith("\nthe change is not valid")) return "invalid";
  if (message.endsWith("or use --force to apply the change anyway")) return "forcible";
  return /^(?:nothing was deleted|maintenance is set)/.test(message) ? "failed-wait" : null;
}
