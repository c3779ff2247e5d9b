import { expect, test } from "vitest";
import type { Suspect } from "../liveness/liveness.ts";
import type { Race, RaceRole } from "./fence-race.ts";
import { RaceDelay } from "./race-delay.ts";
import { type Contest, mustYield, secondRound, turnDelayMs } from "./race-turn.ts";

const UNTIMED: RaceRole = {
  yields: false,
  delayMs: null,
  peerOff: { slowestMs: null, isComplete: false },
  peerObservesMs: 0,
  deviceDelaysMs: [0, 0],
};
const TIMED = { peerOff: { slowestMs: 1_000, isComplete: true } };
const PRIORITY = { delayMs: 5_000 };
const RANDOM = { delayMs: 0, deviceDelaysMs: [0, 8_000] };
const fixed = (ms: number) => ({ delayMs: 0, deviceDelaysMs: [ms, ms] });

const raceWhere =
  (yields: boolean) =>
  (own: Partial<RaceRole> = {}, peer: Partial<RaceRole> = own): Race => ({
    own: { ...UNTIMED, ...own, yields },
    peer: { ...UNTIMED, ...peer, yields: !yields },
    hasSecondRound: true,
  });
const [won, lost] = [raceWhere(false), raceWhere(true)];
const contestOf = (races: readonly Race[], hasLostCarrier = false): Contest => ({
  races,
  hasLostCarrier,
  hasOneDeadline: true,
  missedMs: 0,
  deadTimeMs: 600,
});

test.each([
  { name: "no opponent", races: [], want: null },
  { name: "always first", races: [won(), won(PRIORITY)], want: null },
  { name: "always second", races: [lost(PRIORITY), lost(TIMED)], want: 5_000 },
  { name: "either role", races: [won(), lost()], want: 20_000 },
  { name: "either role, timed", races: [won(TIMED), lost(TIMED)], want: 13_000 },
  { name: "either role, by priority", races: [won(PRIORITY), lost(PRIORITY)], want: 10_000 },
  { name: "either role, random delays", races: [won(RANDOM), lost(RANDOM)], want: 0 },
  { name: "fixed device delays", races: [lost(fixed(5_000), fixed(0))], want: 0 },
  {
    name: "changed device delays",
    races: [won(fixed(0), fixed(5_000)), won(fixed(5_000), fixed(9_000))],
    want: 19_000,
  },
])("$name: the delay is $want", ({ races, want }) => {
  const conditions = { isOrderly: true, deadTimeMs: 600, queryMs: 0 };
  const contest = contestOf(races);
  expect(turnDelayMs(contest, { stuckMs: 0, needsRetry: false }, conditions)).toBe(want ?? 0);
  expect(mustYield(contest)).toBe(want !== null);
});

/** Returns the time from the deadline until the node fences. Its devices answer after `lateMs`. */
function fencesAtMs(contest: Contest, lateMs = 0): number {
  const conditions = { isOrderly: true, deadTimeMs: 600, queryMs: 0 };
  const delayMs = turnDelayMs(contest, { stuckMs: 0, needsRetry: false }, conditions);
  const delay = new RaceDelay();
  delay.postponeRace(0);
  if (mustYield(contest)) delay.postpone(lateMs);
  const overdue = { leftMs: 0, endedBy: null } as Suspect;
  return delay.leftMs(overdue, { delayMs, secondRound: secondRound(contest) }, 0);
}

test.each([
  { name: "first", races: [won()], want: [0, 40] },
  { name: "second", races: [lost()], want: [10, 50] },
  { name: "either role", races: [won(), lost()], want: [20, 60] },
  { name: "second, timed", races: [lost(TIMED)], want: [3, 50] },
  { name: "second by priority", races: [lost(PRIORITY)], want: [5, 45] },
  { name: "fixed device delays", races: [lost(fixed(5_000), fixed(0))], want: [0, 50] },
  { name: "no opponent", races: [], want: [0, 0] },
  { name: "a peer of 0.8.0", races: [{ ...won(), hasSecondRound: false }], want: [0, 0] },
  { name: "a drill", races: [{ ...lost(), drillId: "d" }], want: [10, 10] },
])("$name: with and without a carrier, a node fences after $want s", ({ races, want }) => {
  const timesMs = [false, true].map((isCut) => fencesAtMs(contestOf(races, isCut)));
  expect(timesMs.map((ms) => ms / 1_000)).toEqual(want);
});

const SLOW = { peerOff: { slowestMs: 12_000, isComplete: true } };
const RACES = [won, lost].flatMap((race) => [
  race(),
  race(TIMED),
  race(SLOW, TIMED),
  race(PRIORITY),
  race({ delayMs: 15_000 }),
  race({ delayMs: 45_000 }),
]);
const WITH_DEVICE_DELAYS = [won(fixed(0), fixed(5_000)), lost(fixed(30_000), fixed(0))];
const STATES = [...RACES, ...WITH_DEVICE_DELAYS];

/** Returns the time between the two `off` commands, negative if the leader's is the later one. */
function leadMs(leader: Contest, follower: Contest, lateMs: readonly number[], apartMs: number) {
  const [{ own, peer }] = follower.races as [Race];
  const followerMs = fencesAtMs(follower, lateMs[1]) + own.deviceDelaysMs[0]!;
  // The leader counts from the later of the two deadlines if it yields
  const fromMs = mustYield(leader) ? apartMs : 0;
  return followerMs - (fromMs + fencesAtMs(leader, lateMs[0]) + peer.deviceDelaysMs[0]!);
}

// Goal: whatever the carriers are, the two commands are as far apart as in a race of one round, or
// as the slowest `off` needs. The follower's log ends at one of the leader's two states.
test.each([0, 7_000, 20_000, 30_000])(
  "deadlines up to %i ms apart keep their margin",
  (apartMs) => {
    const oneRound = (contest: Contest): Contest => ({
      ...contest,
      races: contest.races.map((race) => ({ ...race, hasSecondRound: false })),
    });
    const lateness = [0, 4_000, 19_000, 26_000, 33_000, 41_000].flatMap((ms) => [
      [ms, ms],
      [ms, 0],
      [0, ms],
    ]);
    const faults: string[] = [];
    for (const [at, seen] of STATES.entries())
      for (const [otherAt, other] of STATES.entries())
        for (const cut of ["", "leader", "follower", "leader follower"])
          for (const lateMs of lateness) {
            const hasOneDeadline = apartMs === 0;
            const leader = { ...contestOf([seen, other], cut.includes("leader")), hasOneDeadline };
            const mirrored = { ...seen, own: seen.peer, peer: seen.own };
            const follower = contestOf([mirrored], cut.includes("follower"));
            const before = leadMs(oneRound(leader), oneRound(follower), lateMs, apartMs);
            const after = leadMs(leader, follower, lateMs, apartMs);
            const slowestMs = (after > 0 ? seen.peer : seen.own).peerOff.slowestMs;
            const neededMs = slowestMs === null ? 5_000 : 1.5 * slowestMs;
            // One node's devices alone may be late by just the margin, also in a race of one round
            const isFair = lateMs[0] === lateMs[1] || other === seen;
            if (isFair && Math.abs(after) < Math.min(Math.abs(before), neededMs))
              faults.push(
                `${at} ${otherAt}, cut ${cut}, late ${lateMs.join()}: ${before} ${after}`,
              );
          }
    expect(faults.slice(0, 20)).toEqual([]);
  },
);
