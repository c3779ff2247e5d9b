/**
 * Chooses when this node fences, so that it keeps clear of its peer in every race that the peer may
 * see (possible-races.ts). Source: docs/adr/0029-two-nodes.md, rule 3.
 *
 * A race has two rounds with the same order. A node without a carrier to its clients skips the
 * first. Neither node knows the other's carrier, so each keeps clear of both turns of its peer.
 */
import { FIRST_ROUND_FACTOR, type RaceConditions } from "../fence-state/race-head-start.ts";
import { type Race, type RaceRole, type Setback, raceDelayMs } from "./fence-race.ts";

/** The inputs from which this node chooses its turn in the fence race. */
export interface Contest {
  readonly races: readonly Race[];
  /** False if the peer may count from another deadline than this node. */
  readonly hasOneDeadline: boolean;
  /** How much of the peer's silence this node has not counted. The peer may be that far ahead. */
  readonly missedMs: number;
  readonly hasLostCarrier: boolean;
  readonly deadTimeMs: number;
}

/** Both times count from the deadline of the peer's record. */
export interface SecondRound {
  /** A fencing level that begins later could overlap with the peer's turn in the second round. */
  readonly firstEndsMs: number;
  /** This node's turn in the second round, unless a setback makes it later. */
  readonly turnMs: number;
}

const NO_SETBACK: Setback = { stuckMs: 0, needsRetry: false };

/** True if the peer may fence first in a round, so that this node must wait. */
export function mustYield(contest: Contest): boolean {
  return contest.races.some(({ own }) => own.yields) || isDisputed(contest);
}

/**
 * Returns this node's delay within a round. If the races disagree, the peer may fence at once or
 * after its own delay, so this node lets the later of the two turns pass.
 */
export function turnDelayMs(
  contest: Contest,
  setback: Setback,
  conditions: RaceConditions,
): number {
  const longestMs = (msOf: (race: Race) => number): number =>
    Math.max(0, ...contest.races.map(msOf));
  if (!isDisputed(contest)) return longestMs(({ own }) => raceDelayMs(own, setback, conditions));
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

/** Returns null if the race has only one round, or this node is first in any case. */
export function secondRound(contest: Contest): SecondRound | null {
  const { races, hasOneDeadline, hasLostCarrier } = contest;
  const beginsMs = races.map((race) => firstRoundMs(race, contest));
  const lastMs = Math.max(0, ...beginsMs);
  if (lastMs === 0 || (!hasLostCarrier && !mustYield(contest))) return null;
  const turnMs = lastMs + turnDelayMs(contest, NO_SETBACK, commonConditions(contest));
  if (hasLostCarrier || !hasOneDeadline) return { firstEndsMs: Number.NEGATIVE_INFINITY, turnMs };
  const ownOffMs = Math.max(...races.map(({ own, peer }) => offMs(own, peer, contest)));
  return { firstEndsMs: Math.min(...beginsMs) - ownOffMs - contest.missedMs, turnMs };
}

/** Both nodes get the same result for a race. A drill sets the order with its own deadlines. */
function firstRoundMs(race: Race, contest: Contest): number {
  const { own, peer, hasSecondRound, drillId } = race;
  if (!hasSecondRound || drillId !== undefined) return 0;
  return FIRST_ROUND_FACTOR * (offMs(own, peer, contest) + offMs(peer, own, contest));
}

/** The time that the target must allow for its fencing, whichever node has more at stake. */
function offMs(gateway: RaceRole, target: RaceRole, contest: Contest): number {
  const delaysMs = [null, target.delayMs].map((delayMs) =>
    raceDelayMs({ ...target, yields: true, delayMs }, NO_SETBACK, commonConditions(contest)),
  );
  return Math.max(...delaysMs) + Math.max(0, ...gateway.deviceDelaysMs);
}

/** Replaces this node's own observations with the worst case, which both nodes know. */
function commonConditions({ deadTimeMs }: Contest): RaceConditions {
  return { deadTimeMs, isOrderly: false, queryMs: 0 };
}

function isDisputed(contest: Contest): boolean {
  const { races, hasOneDeadline, hasLostCarrier } = contest;
  const varies = (valueOf: (race: Race) => unknown): boolean =>
    new Set(races.map((race) => JSON.stringify(valueOf(race)))).size > 1;
  if (varies(({ own, peer }) => [own.deviceDelaysMs, peer.deviceDelaysMs])) return true;
  if (varies(({ drillId }) => drillId)) return true;
  // A node cannot be first in the second round unless it knows when that begins for its peer
  const beginsMs = (race: Race): number => firstRoundMs(race, contest);
  const isLate = hasLostCarrier && races.some((race) => beginsMs(race) > 0);
  if (isLate && (!hasOneDeadline || varies(beginsMs))) return true;
  const isLeftToDevices = races.every(({ own }) => own.delayMs === 0);
  return !isLeftToDevices && varies(({ own }) => own.yields);
}
