/** Recognises an executor in a crash loop. Source: docs/adr/0034-liveness-record.md. */
import type { NodeName } from "@quorate/core";
import type { ExecutorLink } from "./executor-link.ts";

/** The DC's own executor needs fewer: the DC only hands over, and its successor counts again. */
const PROCESSES_MIN = { own: 3, peer: 5 };

/**
 * True if the executor keeps restarting, and no other does. Otherwise the cause is probably shared,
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
