import { expect, test } from "vitest";
import { runScenario } from "./scenario.ts";
import { PROFILES } from "./trouble/profile.ts";

test.each(
  Array.from({ length: 2 * PROFILES.length }, (_, index) => ({
    seed: 1_000 + index,
    profile: PROFILES[index % PROFILES.length]!,
  })),
)(
  "seed $seed, $profile: every invariant holds, and the cluster comes to rest",
  ({ seed, profile }) => {
    const { violation, entries } = runScenario({ seed, profile });
    expect(violation).toBeNull();
    expect(entries).toBeGreaterThan(20);
  },
);

/** Seeds that once failed, and why: each stays here for ever. */
test.each([
  {
    seed: 77,
    profile: "deposed",
    why: "a late 'accepted' of an earlier session took commands for done",
  },
  {
    seed: 4128,
    profile: "deposed",
    why: "the last session's acknowledgement took reports of the next one for safe",
  },
  {
    seed: 516,
    profile: "fence",
    why: "a view that a lost leader proposed is committed by the next one, and rests on the evidence of its own time",
  },
  {
    seed: 400_004_792,
    profile: "path",
    why: "a new DC waited 5 s for a node that only others heard, and fenced the lost one after that",
  },
  {
    seed: 420_007_579,
    profile: "disks",
    why: "a node began with members that were stored before its snapshot, and led with them",
  },
  {
    seed: 470_003_858,
    profile: "disks",
    why: "after the faults every policy-engine was down for a moment",
  },
  {
    seed: 490_002_994,
    profile: "path",
    why: "a new DC had not heard a node yet that was added a moment ago, and fenced it",
  },
  {
    seed: 510_001_628,
    profile: "members",
    why: "a node was lost, and heard again 1 ms before: the simulation took that for a mistake",
  },
  {
    seed: 510_005_344,
    profile: "members",
    why: "a disk that was quick again was slow for what had waited for it",
  },
  {
    seed: 510_007_891,
    profile: "fence",
    why: "a removed node remembered a fencing that was long over, and the administrator acted on it",
  },
  {
    seed: 540_001_380,
    profile: "mixed",
    why: "a node that stood still learned late that it was elected, and led an old term without what was committed since",
  },
  {
    seed: 550_001_389,
    profile: "clocks",
    why: "a DC that had stood still took suspicions that had waited for it for new, and declared a node lost on the word of a minority",
  },
  {
    seed: 590_001_768,
    profile: "path",
    why: "a DC did not reach a node that it had never heard, and declared it lost though others heard it",
  },
  {
    seed: 590_002_642,
    profile: "disks",
    why: "a node whose disk was full had stored a snapshot without its members, and never stored them",
  },
  {
    seed: 610_000_475,
    profile: "fence",
    why: "an off got lost, and a status of before showed the machine off",
  },
  {
    seed: 630_006_695,
    profile: "path",
    why: "a DC knew only the fenced life of a member, left it out of the view silently, and ordered it to start things again and again",
  },
  {
    seed: 71_000_929,
    profile: "fence",
    why: "two nodes waited a minute for their fencing, as the same node without a way to the devices was asked twice",
  },
  {
    seed: 72_009_687,
    profile: "clocks",
    why: "a leader stood still as it was elected, and declared a node lost that had restarted meanwhile",
  },
  {
    seed: 74_000_307,
    profile: "watchdog",
    why: "nobody vouched for the end of a lost node whose disk was replaced",
  },
  {
    seed: 650_003_283,
    profile: "mixed",
    why: "a start waited for a slow disk, and began after quorum was lost",
  },
  {
    seed: 680_003_620,
    profile: "clocks",
    why: "an order to leave waited in a node that stood still, reached the next life, and nobody started that node again",
  },
  {
    seed: 20_000_584,
    profile: "disks",
    why: "nobody started a policy-engine again whose first start failed on a full disk",
  },
  {
    seed: 910_007_704,
    profile: "fence",
    why: "a crossed cable switched a supply on again just after it was rightly read as off",
  },
  {
    seed: 393_017_206,
    profile: "outage",
    why: "a node that had joined just before an outage accused a member that it had never heard",
  },
  {
    seed: 393_018_868,
    profile: "pauses",
    why: "a second announcement shortened the pause of a node that was already paused",
  },
] as const)("seed $seed: $why", ({ seed, profile }) => {
  expect(runScenario({ seed, profile }).violation).toBeNull();
});

test("a seed is the same run every time", () => {
  const once = runScenario({ seed: 7, profile: "mixed" });
  const again = runScenario({ seed: 7, profile: "mixed" });
  expect(again.notes).toEqual(once.notes);
  expect([again.entries, again.virtualMs]).toEqual([once.entries, once.virtualMs]);
  expect(runScenario({ seed: 8, profile: "mixed" }).notes).not.toEqual(once.notes);
});
