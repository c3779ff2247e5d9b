import { expect, test } from "vitest";
import type { Race, RaceRole } from "./fence-race.ts";
import { mustYield, turnDelayMs } from "./race-turn.ts";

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
  });
const [won, lost] = [raceWhere(false), raceWhere(true)];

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
  expect(turnDelayMs(races, { stuckMs: 0, needsRetry: false }, conditions)).toBe(want ?? 0);
  expect(mustYield(races)).toBe(want !== null);
});
