/** Reports a Pacemaker that was left on a node: it would stop or start Quorate's resources. */
import type { PacemakerFacts } from "./node-facts.ts";
import { type PreflightInput, reportedFacts } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

export interface PacemakerFault {
  readonly level: "warning" | "error";
  readonly text: string;
  /** The command to run on the node. */
  readonly remedy: string;
}

export function checkPacemaker(input: PreflightInput): readonly PreflightRow[] {
  return reportedFacts(input).flatMap(({ node, facts }): readonly PreflightRow[] => {
    const fault = pacemakerFault(facts.pacemaker ?? null);
    return fault === null ? [] : [{ check: "programs", node, ...fault }];
  });
}

/** Returns null if Pacemaker neither runs nor is enabled, or if that is unknown. */
export function pacemakerFault(facts: PacemakerFacts | null): PacemakerFault | null {
  if (facts?.isRunning === true) {
    const text = "Pacemaker is running, so Quorate starts and stops no resource on this node";
    return { level: "error", text, remedy: "systemctl stop pacemaker && systemctl mask pacemaker" };
  }
  if (facts?.isEnabled !== true) return null;
  const text = "Pacemaker is enabled: after the next boot it would stop the resources on this node";
  return { level: "warning", text, remedy: "systemctl mask pacemaker" };
}
