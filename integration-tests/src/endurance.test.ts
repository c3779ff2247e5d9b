/**
 * Repeats two routine events under CPU load: a cold start of all nodes in which one node boots
 * late, and a restart of one node's services for an upgrade. No node may be fenced. Run this test
 * with `npm run endurance -- --rounds 20`; quorum.test.ts and services.test.ts test each case once.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition } from "@quorate/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ProgramName } from "./testbed/machine.ts";
import { type TestCluster, measured, startTestCluster } from "./testbed/test-cluster.ts";

const ROUNDS = Number(process.env["QUORATE_ENDURANCE_ROUNDS"] ?? "0");
const ROUND_MS = 5 * 60_000;
const LATE_MS_MAX = 20_000;
const UNITS: readonly ProgramName[] = [
  "membership",
  "executor",
  "fencing-gateway",
  "policy-engine",
  "notifier",
];

let cluster: TestCluster;
let busy: ChildProcess;
beforeAll(async () => {
  if (ROUNDS === 0) return;
  busy = spawn(process.execPath, ["-e", "for (;;);"], { stdio: "ignore" });
  cluster = await startTestCluster({ nodes: 5, groups: 4, programs: "services" });
}, ROUND_MS);
afterAll(async () => {
  busy?.kill("SIGKILL");
  await cluster?.close();
});

function expectNobodyLost(mark: EventPosition): void {
  const harm = cluster.events
    .find({ after: mark })
    .filter(({ type }) => type === "node.lost" || type.startsWith("fencing."));
  expect(harm.map(({ message }) => message)).toEqual([]);
  expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]);
}

const nodeAt = (round: number): string =>
  [...cluster.machines.keys()][round % cluster.machines.size]!;

test.runIf(ROUNDS > 0)(
  `${ROUNDS} times: power returns to all nodes, and one node starts late`,
  { timeout: ROUNDS * ROUND_MS },
  async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const late = nodeAt(round);
      const lateMs = 1_000 + ((round * 7_919) % (LATE_MS_MAX - 1_000));
      const mark = cluster.events.mark();
      const all = [...cluster.machines.keys()];
      await cluster.crash(...all);
      const startedMs = Date.now();
      await cluster.powerOn(...all.filter((name) => name !== late));
      await sleep(lateMs);
      await cluster.powerOn(late);
      await cluster.settled(all);
      measured(
        `${round + 1}: ${late} started ${lateMs} ms late; all groups run`,
        Date.now() - startedMs,
      );
      expectNobodyLost(mark);
    }
  },
);

test.runIf(ROUNDS > 0)(
  `${ROUNDS} times: all services of a node restart at once, and no resource is affected`,
  { timeout: ROUNDS * ROUND_MS },
  async () => {
    await cluster.settled();
    for (let round = 0; round < ROUNDS; round++) {
      const name = nodeAt(round);
      const machine = cluster.machine(name);
      const mark = cluster.events.mark();
      const startedMs = Date.now();
      await Promise.all(UNITS.map((unit) => machine.stopProgram(unit)));
      for (const unit of UNITS) machine.startProgram(unit);
      await cluster.until(`${name} to vote again`, () => votes(name), ROUND_MS);
      await sleep(6_000); // longer than the timeout for an unresponsive executor
      await cluster.settled();
      measured(`${round + 1}: the services of ${name} are restarted`, Date.now() - startedMs);
      expectNobodyLost(mark);
      expect(
        cluster.events
          .find({ type: "resource.stopped", after: mark })
          .map(({ message }) => message),
      ).toEqual([]);
    }
  },
);

/** True if the node is reachable on all links, has quorum and sees all votes. */
async function votes(name: string): Promise<boolean> {
  const other = [...cluster.machines.keys()].find((node) => node !== name)!;
  const seen = (await cluster.status(other)).nodes.find((node) => node.name === name);
  const own = await cluster.status(name);
  return (
    own.haveQuorum &&
    own.votes.present === cluster.machines.size &&
    (seen?.links.every(({ up }) => up) ?? false)
  );
}
