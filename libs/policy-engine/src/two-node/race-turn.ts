/**
 * Chooses when this node fences, so that it keeps clear of its peer in every race that the peer may
 * see (possible-races.ts). Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { RaceConditions } from "../fence-state/race-head-start.ts";
import { type Race, type Setback, raceDelayMs } from "./fence-race.ts";

/** True if the peer may fence first, so that this node must wait. */
export function mustYield(races: readonly Race[]): boolean {
  return races.some(({ own }) => own.yields) || isDisputed(races);
}

/**
 * Returns this node's delay. If the races disagree, the peer may fence at once or after its own
 * delay, so this node lets the later of the two turns pass.
 */
export function turnDelayMs(
  races: readonly Race[],
  setback: Setback,
  conditions: RaceConditions,
): number {
  const longestMs = (msOf: (race: Race) => number): number => Math.max(0, ...races.map(msOf));
  if (!isDisputed(races)) return longestMs(({ own }) => raceDelayMs(own, setback, conditions));
  // The peer's devices may answer slowly, which lengthens its delay unseen
  const worst = { ...conditions, isOrderly: false };
  const peersTurnMs = longestMs(
    ({ peer }) => raceDelayMs(peer, setback, worst) + Math.max(0, ...peer.deviceDelaysMs),
  );
  const headStartMs = longestMs(({ own }) => {
    const delayMs = own.delayMs === 0 ? null : own.delayMs;
    return raceDelayMs({ ...own, yields: true, delayMs }, setback, conditions);
  });
  return peersTurnMs + headStartMs;
}

function isDisputed(races: readonly Race[]): boolean {
  const varies = (valueOf: (race: Race) => unknown): boolean =>
    new Set(races.map((race) => JSON.stringify(valueOf(race)))).size > 1;
  if (varies(({ own, peer }) => [own.deviceDelaysMs, peer.deviceDelaysMs])) return true;
  if (varies(({ drillId }) => drillId)) return true;
  const isLeftToDevices = races.every(({ own }) => own.delayMs === 0);
  return !isLeftToDevices && varies(({ own }) => own.yields);
}
