import { expect, test } from "vitest";
import { secondsOf } from "./durations.mjs";
import {
  GATE,
  GATE_MINUTES_MAX,
  SHARDS,
  SHARD_MINUTES_MAX,
  releaseSuites,
} from "./release-plan.mjs";
import { SUITES, filesOf } from "./suites.mjs";

const minutes = (suites) => suites.reduce((sum, suite) => sum + secondsOf(suite), 0) / 60;
const wholeSuites = (suites) => suites.filter(({ partOf }) => !partOf).map(({ name }) => name);

test("every suite is in the gate or in one shard", () => {
  expect(wholeSuites(releaseSuites("all")).toSorted()).toEqual(wholeSuites(SUITES).toSorted());
});

test("the recorded durations fit the budgets", () => {
  expect(minutes(GATE)).toBeLessThanOrEqual(GATE_MINUTES_MAX);
  const tooLong = Object.keys(SHARDS).filter((name) => minutes(SHARDS[name]) > SHARD_MINUTES_MAX);
  expect(tooLong).toEqual([]);
});

test("a release check runs every file in full", () => {
  const whole = releaseSuites().filter(({ only }) => only === undefined);
  expect(new Set(whole.flatMap(filesOf))).toEqual(new Set(SUITES.flatMap(filesOf)));
});

test("three consecutive seeds run everything that --all runs", () => {
  expect(releaseSuites().filter(({ isRepetition }) => isRepetition)).toEqual([]);
  expect(releaseSuites(7).length).toBeLessThan(releaseSuites("all").length);
  expect(new Set([7, 8, 9].flatMap(releaseSuites))).toEqual(new Set(releaseSuites("all")));
});
