/** Says whether time may repair a failed start or promotion. Source: docs/adr/0054-retries.md. */
import { OCF_EXIT } from "@quorate/ocf";
import type { OperationResult } from "./types.ts";

/**
 * - `ordinary`: the cause may pass.
 * - `disk`: a disk is absent or unreadable, and the attempt has changed nothing on it.
 * - `timeout`: the attempt was cut short, and so would the next one on that node be.
 * - `refusal`: the configuration or the data need a person, on whichever node.
 */
export type StartFailure = "ordinary" | "disk" | "timeout" | "refusal";

export function startFailureOf({ status, rc }: OperationResult): StartFailure {
  if (status === "timeout") return "timeout";
  return rc === OCF_EXIT.notConfigured ? "refusal" : "ordinary";
}
