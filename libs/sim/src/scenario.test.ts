import { expect, test } from "vitest";
import { runScenario } from "./scenario.ts";
import { PROFILES } from "./faults/profile.ts";

/** CI needs only a few of these seeds, because its simulation suite draws every profile. */
const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 2 * PROFILES.length : 3;

test.each(
  Array.from({ length: SEEDS }, (_, index) => ({
    seed: 1_000 + index,
    profile: PROFILES[index % PROFILES.length]!,
  })),
)("seed $seed, $profile: every invariant holds, and the cluster converges", ({ seed, profile }) => {
  const { violation, entries } = runScenario({ seed, profile });
  expect(violation).toBeNull();
  expect(entries).toBeGreaterThan(20);
});

/** Regression seeds, each with the bug that it once exposed. */
test.each([
  {
    seed: 77,
    profile: "deposed",
    why: "a late 'accepted' from an earlier session marked commands as done",
  },
  {
    seed: 4128,
    profile: "deposed",
    why: "an acknowledgement for the previous session was applied to reports of the next",
  },
  {
    seed: 516,
    profile: "fence",
    why: "a view proposed by a lost leader and committed by the next must be judged as of its proposal",
  },
  {
    seed: 400_004_792,
    profile: "path",
    why: "a new DC waited 5 s for a node that only others reached before it fenced the lost one",
  },
  {
    seed: 420_007_579,
    profile: "disks",
    why: "a node started and led with a member list older than its snapshot",
  },
  {
    seed: 470_003_858,
    profile: "disks",
    why: "after the faults every policy-engine was down for a moment",
  },
  {
    seed: 490_002_994,
    profile: "path",
    why: "a new DC fenced a newly added node before receiving its first heartbeat",
  },
  {
    seed: 510_001_628,
    profile: "members",
    why: "the checker rejected the loss of a node that had returned 1 ms earlier",
  },
  {
    seed: 510_005_344,
    profile: "members",
    why: "queued writes stayed slow after the disk had recovered",
  },
  {
    seed: 510_007_891,
    profile: "fence",
    why: "a removed node remembered a fencing that was long over, and the administrator acted on it",
  },
  {
    seed: 540_001_380,
    profile: "mixed",
    why: "a paused node learned of its election late, and led an old term without newer entries",
  },
  {
    seed: 550_001_389,
    profile: "clocks",
    why: "a resumed DC treated buffered suspicions as fresh, and declared a node lost without a majority",
  },
  {
    seed: 590_001_768,
    profile: "path",
    why: "a DC declared a node lost that it had never reached, although others reached it",
  },
  {
    seed: 590_002_642,
    profile: "disks",
    why: "a node whose disk was full had stored a snapshot without its members, and never stored them",
  },
  {
    seed: 610_000_475,
    profile: "fence",
    why: "an off command was lost, and a stale status showed the machine as off",
  },
  {
    seed: 630_006_695,
    profile: "path",
    why: "a DC knew only a member's fenced boot, left it out of the view, and kept sending it starts",
  },
  {
    seed: 71_000_929,
    profile: "fence",
    why: "two fencings waited a minute, as a gateway that could not reach the devices was chosen twice",
  },
  {
    seed: 72_009_687,
    profile: "clocks",
    why: "a leader paused at its election, and declared a node lost that had restarted meanwhile",
  },
  {
    seed: 74_000_307,
    profile: "watchdog",
    why: "the administrator never confirmed that a lost node with a replaced disk was off",
  },
  {
    seed: 650_003_283,
    profile: "mixed",
    why: "a start waited for a slow disk, and began after quorum was lost",
  },
  {
    seed: 680_003_620,
    profile: "clocks",
    why: "a delayed request to leave hit the next boot, and the node was never started again",
  },
  {
    seed: 20_000_584,
    profile: "disks",
    why: "a policy-engine was not restarted after its first start failed on a full disk",
  },
  {
    seed: 910_007_704,
    profile: "fence",
    why: "a crossed cable switched a supply on again just after it was rightly read as off",
  },
  {
    seed: 393_017_206,
    profile: "outage",
    why: "a node that joined just before an outage accused a member that it had never reached",
  },
  {
    seed: 393_018_868,
    profile: "pauses",
    why: "a second announcement shortened the pause of a node that was already paused",
  },
] as const)("seed $seed: $why", ({ seed, profile }) => {
  expect(runScenario({ seed, profile }).violation).toBeNull();
});

test("a node whose full disk was repaired becomes ready before the DC's deadline", () => {
  expect(runScenario({ seed: 469_446_550, production: true }).violation).toBeNull();
});

test("a seed always produces the same run", () => {
  const once = runScenario({ seed: 7, profile: "mixed" });
  const again = runScenario({ seed: 7, profile: "mixed" });
  expect(again.notes).toEqual(once.notes);
  expect([again.entries, again.virtualMs]).toEqual([once.entries, once.virtualMs]);
  expect(runScenario({ seed: 8, profile: "mixed" }).notes).not.toEqual(once.notes);
});
