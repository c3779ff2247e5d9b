/**
 * For each mutation (deliberate bug), one seed that detects the bug. `npm run sim -- --mutations`
 * searches for such seeds.
 */
import { readFileSync } from "node:fs";
import { LOWEST_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { RARE_MUTATIONS } from "../directed/rare-mutations.ts";
import { runScenario } from "../scenario.ts";
import { drawDiskSite } from "../sites/draw-disk-site.ts";
import { drawCalmSite } from "../sites/draw-site.ts";
import { scenarioFor } from "./find-mutation.ts";
import { MUTATIONS } from "./mutation.ts";

const FOUND = [
  { mutation: "vote-not-synced", seed: 5, want: /^invariant 1: n\d voted for n\d and for n\d in/ },
  {
    mutation: "stale-term-obeyed",
    seed: 2,
    timingSeed: 3,
    want: /^invariant 4: .* claimed is term \d+ view/,
  },
  {
    mutation: "fence-timeout-is-success",
    seed: 3,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  {
    mutation: "failure-is-success",
    seed: 3,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  { mutation: "command-believed", seed: 3, want: /^invariant 3: .* succeeded, but it still runs/ },
  {
    mutation: "unread-status-is-off",
    seed: 3,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  {
    mutation: "one-supply-is-enough",
    seed: 2,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  {
    mutation: "fenced-is-off",
    seed: 11,
    want: /^invariant 3: n\d survived its fencing/,
  },
  { mutation: "start-before-claim", seed: 1, want: /^invariant 4: .* claimed is term 0 view 0/ },
  { mutation: "view-by-minority", seed: 12, want: /^view by minority: n\d was declared lost on/ },
  { mutation: "voters-from-list", seed: 279, want: /^invariant 1: n\d and n\d both lead term/ },
  { mutation: "any-store-votes", seed: 52, want: /^invariant 7: no convergence: / },
  { mutation: "old-store-votes", seed: 49, want: /^invariant 1: n\d leads term \d+ by/ },
  { mutation: "damage-unnoticed", seed: 6, want: /^invariant 1: entry \d+ on n\d says/ },
  { mutation: "synced-too-early", seed: 1, want: /^invariant 1: n\d leads term \d+ without/ },
  {
    mutation: "refused-write-ignored",
    seed: 3,
    want: /^invariant 7: no convergence: .* replicas lag/,
  },
  {
    mutation: "engine-answers-early",
    seed: 52,
    want: /^reachable node lost: n\d reaches n\d, but/,
  },
  {
    mutation: "engine-loses-input",
    seed: 9,
    timingSeed: 4,
    want: /^invariant 7: no convergence: .* runs on 0 nodes/,
  },
  { mutation: "executor-answers-early", seed: 1, want: /^invariant 4: n\d answers a claim for/ },
  {
    mutation: "executor-loses-input",
    seed: 1,
    want: /^invariant 7: no convergence: .* on 0 nodes/,
  },
  { mutation: "gateway-answers-early", seed: 1, want: /^off of n\d before it is in the ledger/ },
  {
    mutation: "silence-is-success",
    seed: 131,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  { mutation: "roster-not-read", seed: 9, want: /^invariant 7: no convergence: the administrator/ },
  { mutation: "cursor-before-delivery", seed: 3, want: /^invariant 7: .* did not receive event/ },
  { mutation: "only-new-events-told", seed: 1, want: /^invariant 6: \w+ is notified of event/ },
  { mutation: "snapshot-without-members", seed: 2, want: /^invariant 1: at entry \d+ roster of/ },
  { mutation: "snapshot-incomplete", seed: 1, want: /^invariant 1: .* fencedBootIds of the/ },
  {
    mutation: "watchdog-counted-early",
    seed: 3,
    timingSeed: 1,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  { mutation: "bad-config-ends-service", seed: 15, want: /^invariant 7: no convergence: / },
  {
    mutation: "tolerance-ignored",
    seed: 5,
    want: /^invariant 10: n\d is declared lost .* after a silence/,
  },
  {
    mutation: "tolerance-never-ends",
    seed: 28,
    want: /^invariant 10: n\d is frozen, and not lost/,
  },
  {
    mutation: "quorum-not-awaited",
    seed: 4,
    want: /^invariant 10: n\d stops .* for lack of quorum/,
  },
  {
    mutation: "outage-suspicion-counts",
    seed: 14,
    want: /^invariant 10: n\d is declared lost .* after a total outage/,
  },
  {
    mutation: "disk-wait-is-hang",
    seed: 16,
    timingSeed: 8,
    want: /^invariant 10: .* after a disk stall/,
  },
  { mutation: "announcement-ignored", seed: 4, want: /^invariant 10: .* after an announced pause/ },
  {
    mutation: "power-not-checked",
    seed: 4,
    want: /^invariant 10: the fence device shows n\d as off/,
  },
  { mutation: "any-status-is-off", seed: 4, want: /^invariant 10: .* powered off according to/ },
  { mutation: "power-checks-unbounded", seed: 1, want: /^invariant 10: .* 13 times in a minute/ },
  {
    mutation: "power-check-is-fencing",
    seed: 2,
    timingSeed: 3,
    want: /^invariant 3: .* succeeded, but it still runs/,
  },
  {
    mutation: "power-check-not-aborted",
    seed: 34,
    want: /^invariant 10: off of n\d while a power check/,
  },
  {
    mutation: "order-waits-in-pause",
    seed: 21,
    want: /^invariant 10: n\d gets an order .* into its pause/,
  },
  {
    mutation: "stale-suspicion-counts",
    seed: 7,
    want: /^invariant 10: .* counts a stale suspicion/,
  },
  {
    mutation: "unclaimed-node-ignored",
    seed: 28,
    want: /^invariant 2: g\d-ip runs on n\d and on n\d/,
  },
  {
    mutation: "device-not-retried",
    seed: 36,
    want: /^invariant 7: .* fence device \S+ runs nowhere/,
  },
  { mutation: "lease-ignores-tolerance", seed: 1, want: /^invariant 7: .* within pause-tolerance/ },
  {
    mutation: "lease-outlasts-notice",
    seed: 1,
    want: /^invariant 7: .* within pause-tolerance/,
  },
  { mutation: "ticks-pile-up", seed: 1, want: /^unbounded queue: \d+ ticks waited on n\d/ },
  {
    mutation: "successor-not-awaited",
    seed: 399433318,
    want: /^invariant 8: n2 is lost: its exec/,
  },
  { mutation: "isolated-node-accuses", seed: 2, want: /^invariant 10: n\d was isolated in a/ },
  { mutation: "plan-skips-suspect", seed: 34, want: /^invariant 2: g\d-ip runs on n\d and on/ },
  { mutation: "no-proxy-heartbeats", seed: 3, want: /^invariant 11: membership .* is killed/ },
  { mutation: "hang-not-detected", seed: 19, want: /^invariant 11: membership .* hangs/ },
  { mutation: "restart-not-announced", seed: 12, want: /^invariant 11: membership .* restarts/ },
  { mutation: "problem-never-ends", seed: 1, want: /^invariant 7: .* is still reported/ },
  { mutation: "problem-not-announced", seed: 2, want: /^invariant 11: .* announced 0 times/ },
  { mutation: "devices-not-checked", seed: 2, want: /^invariant 11: no fence device was checked/ },
  { mutation: "network-file-stale", seed: 1, want: /^invariant 7: .* the network file of n\d/ },
  { mutation: "cib-change-not-admitted", seed: 1, want: /^invariant 7: .* an invalid value/ },
  { mutation: "sbd-lease-not-awaited", seed: 2184, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-watch-not-announced", seed: 380, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-failed-write-counts", seed: 794, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-copy-trusted", seed: 4591, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-one-write-is-enough", seed: 54, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-read-never-expires", seed: 301, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-message-ignored", seed: 380, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-stop-disarms", seed: 50, want: /^invariant 3: .* but it still runs/ },
  { mutation: "sbd-needs-quorum", seed: 41, want: /^invariant 8: .* its SBD mailbox is clear/ },
  { mutation: "sbd-needs-disks", seed: 288, want: /^invariant 8: .* it had been healthy/ },
  {
    mutation: "sbd-newer-copy-trusted",
    seed: 431000611,
    want: /^invariant 3: .* but it still runs/,
  },
  {
    mutation: "sbd-boots-listed-once",
    seed: 1591,
    want: /^invariant 12: .* does not run everything/,
  },
  {
    mutation: "sbd-uncommitted-notice-counts",
    seed: 2264,
    timingSeed: 3,
    want: /^invariant 3: .* but it still runs/,
  },
  {
    mutation: "sbd-pending-notice-ignored",
    seed: 8404,
    want: /^invariant 3: .* but it still runs/,
  },
  {
    mutation: "sbd-restart-clears-message",
    seed: 46,
    want: /^invariant 3: n\d erases the SBD message/,
  },
  { mutation: "sbd-old-message-obeyed", seed: 1591, want: /^invariant 12: / },
  {
    mutation: "sbd-wait-outlasts-reboot",
    seed: 311,
    want: /^invariant 8: .* it had been healthy/,
  },
  {
    mutation: "unmarked-node-takes-over",
    seed: 39,
    want: /^invariant 12: .* no leader since it booted/,
  },
  { mutation: "peer-not-awaited", seed: 18, want: /^invariant 10: n\d fences n\d after/ },
  { mutation: "no-race-delay", seed: 6, want: /^invariant 12: n\d should survive/ },
  { mutation: "off-does-not-end-wait", seed: 1, want: /^invariant 12: .* does not run everything/ },
  { mutation: "peer-failover-after-failure", seed: 81, want: /^invariant 3: .* was not fenced/ },
  { mutation: "survivor-stops-resources", seed: 3, want: /^invariant 12: n\d stopped g/ },
  { mutation: "survivor-has-no-lease", seed: 4, want: /^invariant 12: n\d should survive/ },
  { mutation: "leaver-keeps-vote", seed: 2, want: /^invariant 12: .* has not given up its vote/ },
  { mutation: "decided-fencing-waits", seed: 7, want: /^invariant 12: .* is not fenced/ },
  {
    mutation: "absent-learner-promoted",
    seed: 5,
    want: /^invariant 12: .* does not run everything/,
  },
  { mutation: "sole-voter-does-not-listen", seed: 11, want: /^invariant 1: .* both lead term/ },
  { mutation: "stale-sole-voter-leads", seed: 5, want: /^invariant 1: .* both lead term/ },
  { mutation: "unapplied-entries-ignored", seed: 27, want: /^invariant 12: n\d should survive/ },
  { mutation: "leads-while-fencing", seed: 1, want: /^invariant 12: .* and still leads/ },
  { mutation: "mark-not-cleared", seed: 1, want: /^invariant 12: n\d should survive/ },
  { mutation: "no-time-to-retry", seed: 16, want: /^invariant 12: n\d should survive/ },
  { mutation: "old-result-counts", seed: 46, want: /^invariant 3: .* but it still runs/ },
  { mutation: "distrust-not-stored", seed: 3, want: /^invariant 3: .* but it still runs/ },
  {
    mutation: "unprobed-is-stopped",
    ...withoutLooks(1, stored("cleanup-of-slow-primary").site),
    want: /^site: one promotion too many/,
  },
  { mutation: "stops-before-probes", ...withoutLooks(99), want: /^site: harmless commands caused/ },
  { mutation: "rejoin-not-probed", ...withoutLooks(402), want: /: colocation: db3 is started on/ },
  { mutation: "cleanup-erases-state", seed: 37, want: /^site: one copy too many/ },
  { mutation: "deletion-unordered", seed: 4, want: /^site: under a user/ },
  { mutation: "grants-ignored", seed: 45, want: /^site: one copy too many/ },
  { mutation: "copies-unchecked", seed: 1, want: /^site: one (copy|promotion) too many/ },
  { mutation: "users-unchecked", seed: 4, want: /^site: under a user/ },
  {
    mutation: "disks-unchecked",
    ...withoutLooks(11, drawDiskSite(11)),
    want: /^site: a disk is mounted twice/,
  },
  { mutation: "uuid-unchecked", seed: 6, want: /^site: another disk is used/ },
  { mutation: "older-copy-unchecked", seed: 15, want: /^site: an older copy is used/ },
  { mutation: "replacement-unsurveyed", seed: 43, want: /^site: another disk is used/ },
  { mutation: "holder-unnoticed", seed: 20, want: /^site: a disk is mounted twice: .* fsck/ },
  { mutation: "stall-fails-monitor", seed: 5, want: /^site: a stall of all disks gets n2 fenced/ },
  { mutation: "definitions-forgotten", seed: 19, want: /^site: under a user/ },
  { mutation: "maintenance-not-probed", ...withoutLooks(23), want: /^site: one copy too many/ },
  { mutation: "former-holder-not-stopped", seed: 29, want: /before the stop of its former holder/ },
  {
    mutation: "spare-stop-fences",
    ...withoutLooks(142),
    want: /^site: a healthy node .*, a spare$/,
  },
  {
    mutation: "possible-copy-wins",
    ...withoutLooks(42),
    want: /^site: the end of a maintenance caused/,
  },
  { mutation: "stopped-node-fenced", seed: 37, want: /^site: a healthy node is switched off/ },
  {
    mutation: "typo-fences",
    ...withoutLooks(67),
    want: /^site: a healthy node .* after the rejected stop/,
  },
  { mutation: "untying-forgotten", seed: 53, want: /^site: under a former user/ },
  {
    mutation: "crash-forgotten",
    ...stored("crash-under-ordered-user"),
    want: /^health: .* but nothing holds it on/,
  },
  { mutation: "no-look", seed: 18, want: /^site: one copy too many/ },
  { mutation: "never-ran-fences", seed: 71, want: /^site: a healthy node .* has never run/ },
  { mutation: "rejected-start-fences", seed: 7, want: /^site: a healthy node .* was rejected/ },
  { mutation: "failed-probe-fences", seed: 144, want: /^site: a healthy node .* runs elsewhere/ },
  {
    mutation: "former-definition-fences",
    seed: 158,
    want: /^site: a healthy .* former definition/,
  },
  { mutation: "fenced-before-fences", seed: 15, want: /^site: a healthy node .* a node already/ },
  { mutation: "detached-service-stays", seed: 7, want: /^networks: \w+ stays unreachable on/ },
  { mutation: "attachment-ignored", seed: 105, want: /^networks: .* which is detached/ },
  { mutation: "attachment-grace-skipped", seed: 30, want: /^networks: .* no node is better/ },
  { mutation: "long-grace-skipped", seed: 1, want: /^networks: .* all nodes were detached/ },
  { mutation: "long-grace-skipped", seed: 113, want: /^networks: .* has moved \d+ times/ },
  { mutation: "departure-forgotten", seed: 1169, want: /^networks: .* moves back to/ },
  { mutation: "successor-unchecked", seed: 243, want: /^networks: .* no node is better/ },
  { mutation: "address-failures-kept", seed: 1, want: /^networks: .* still needs a cleanup/ },
  { mutation: "not-announced-again", seed: 36, want: /^networks: the client still sends/ },
  { mutation: "former-holder-announces", seed: 1, want: /^networks: .* does not hold/ },
  { mutation: "carrier-ignored-in-race", seed: 138, want: /^networks: n\d has no carrier, and/ },
  { mutation: "never-retried", seed: 12, want: /^retries: .* could have been on n\d for/ },
  { mutation: "every-failure-retried", seed: 39, want: /^retries: .* in spite of its timeout/ },
  { mutation: "every-failure-retried", seed: 74, want: /^retries: .* in spite of its refusal/ },
  { mutation: "retries-never-end", seed: 166, want: /^retries: .* the last try is over/ },
  { mutation: "retry-moves-others", seed: 92, want: /^retries: stop of the working fs/ },
  { mutation: "retry-unmarked", seed: 92, want: /^retries: .* too often/ },
  { mutation: "retry-without-look", seed: 92, want: /^retries: .* without a look there/ },
  { mutation: "failed-retry-fences", seed: 226, want: /^retries: n\d is fenced for the stop/ },
  { mutation: "dying-daemon-stays", seed: 57, want: /^retries: .* after 3 deaths in a row/ },
  { mutation: "dying-daemon-returns", seed: 489, want: /^retries: app returns to/ },
  { mutation: "dying-daemon-always-banned", seed: 11, want: /^retries: db is demoted/ },
  { mutation: "dying-daemon-always-banned", seed: 33, want: /^health: .* nothing holds it/ },
] as const;

/** At the current level, a look or a rule for failed stops would make the mutation harmless. */
function withoutLooks(seed: number, site = drawCalmSite(seed)) {
  return { seed, site: { ...site, featureLevel: LOWEST_LEVEL } };
}

/** Reads a seed and its site, for a bug that few drawn sites expose. */
function stored(name: string) {
  const file = new URL(`../../testdata/sites/${name}.json`, import.meta.url);
  const { seed, site } = JSON.parse(readFileSync(file, "utf8"));
  return { seed, site };
}

test("every mutation has a seed here, or a directed scenario", () => {
  const directed = new Set(RARE_MUTATIONS.map(({ name }) => name));
  const others = MUTATIONS.filter((name) => !directed.has(name));
  expect([...new Set(FOUND.map(({ mutation }) => mutation))]).toEqual(others);
});

/**
 * Scenarios that have already passed without a mutation. Runs are deterministic, so each scenario
 * needs to run only once.
 */
const passed = new Set<string>();

test.each(FOUND)(
  "$mutation: seed $seed fails as expected, and passes without the mutation",
  ({ mutation, want, ...seeds }) => {
    const options = { ...scenarioFor(mutation), ...seeds };
    expect(runScenario({ ...options, mutation }).violation).toMatch(want);
    const scenario = JSON.stringify(options);
    if (passed.has(scenario)) return;
    expect(runScenario(options).violation).toBeNull();
    passed.add(scenario);
  },
);
