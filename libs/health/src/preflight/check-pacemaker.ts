/** Reports a Pacemaker that was left on a node: it would stop or start Quorate's resources. */
import type { Fault } from "./fault.ts";
import type { PacemakerFacts } from "./node-facts.ts";

/** The remedy is a command to run on the node. */
export type PacemakerFault = Omit<Fault, "node">;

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
