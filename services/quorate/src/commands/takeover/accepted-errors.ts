/** Decides which errors of the check an administrator has overridden. */
import { createHash } from "node:crypto";
import type { PreflightFinding } from "@quorate/client";
import { ESSENTIAL } from "./check-cluster.ts";

export interface Overrides {
  /** The ids of single errors. */
  readonly accept?: readonly string[];
  /** If true, every error that has an id is accepted. */
  readonly force?: boolean;
}

const DIGITS = 6;

/**
 * Returns the id by which `--accept` names an error, or null if it cannot be overridden. The id
 * ignores measurements, such as the difference between two clocks, which vary from run to run.
 */
export function errorId({ check, node, level, text }: PreflightFinding): string | null {
  if (level !== "error" || check === ESSENTIAL) return null;
  const stable = text.replaceAll(/\b[\d.]+ (?:ms|s|min|h|bytes|[KMG]iB)\b/g, "");
  const digest = createHash("sha256").update(`${node}\n${stable}`).digest("hex");
  return `${check}-${digest.slice(0, DIGITS)}`;
}

export function isAccepted(row: PreflightFinding, { accept = [], force }: Overrides): boolean {
  const id = errorId(row);
  return id !== null && (force === true || accept.includes(id));
}
