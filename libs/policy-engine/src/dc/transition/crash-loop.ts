/** Recognises an executor in a crash loop. Source: docs/adr/0034-liveness-record.md. */
import type { NodeName } from "@quorate/core";
import type { ExecutorLink } from "./executor-link.ts";

/** Short-lived processes that make a loop. The DC's own limit is lower, as it only hands over. */
const PROCESSES_MIN = { own: 3, peer: 5 };

/**
 * True if the executor keeps restarting, and no other does. Several loops probably share a cause,
 * such as a bad upgrade, and a failover would not help.
 */
export function isLoneCrashLoop(
  link: ExecutorLink,
  links: ReadonlyMap<NodeName, ExecutorLink>,
  dc: NodeName,
): boolean {
  if (link.unstableProcesses < PROCESSES_MIN[link.node === dc ? "own" : "peer"]) return false;
  return [...links.values()].every((other) => other === link || other.unstableProcesses === 0);
}
