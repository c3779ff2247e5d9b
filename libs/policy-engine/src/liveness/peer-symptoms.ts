/** Reads from a peer's heartbeats why its services do not answer. */
import type { PeerReport } from "@quorate/membership";

/** True if the node's membership service has announced a restart, or another service is down. */
export function isStarting({ state, majoritySuspects, progress, links }: PeerReport): boolean {
  if (state !== "alive" || majoritySuspects) return false;
  const isAway = links.length > 0 && links.every(({ up }) => !up);
  return isAway || progress?.executorAgeMs === null || progress?.policyEngineAgeMs === null;
}

/** True if heartbeats fail in either direction between this node and the peer. */
export function isApart({ state, mutual, links }: PeerReport): boolean {
  return state === "suspected" || (state === "alive" && !mutual && links.some(({ up }) => up));
}

export function isWaitingForDisk({ state, progress }: PeerReport): boolean {
  return state === "alive" && progress?.diskWaitMs !== undefined;
}
