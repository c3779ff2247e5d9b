/** Memory pressure and a slow system disk, on a cluster with default settings. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { HAS_CONTROLLERS, type SmallMachine, makeSmallMachine } from "./memory-pressure.ts";
import { moveGroup } from "./find-dc-and-active-node.ts";
import { LIMIT_MS } from "./shared-cluster.ts";
import { beginTrial } from "./trial.ts";

const NODE = "node3";
const ROUNDS = 30;
const REPEATS_MAX = 4;
/**
 * The maximum number of major page faults with memory locking. A few are allowed, because a page of
 * code is locked only after its first use, which causes one fault.
 */
const LOCKED_FAULTS_MAX = 10;
const UNLOCKED_FAULTS_MIN = 50;
/** Index of majflt in /proc/PID/stat; see proc_pid_stat(5). */
const MAJOR_FAULTS_FIELD = 11;
const WARNING = "cannot lock this service in memory";

describe.runIf(HAS_MACHINES && HAS_CONTROLLERS)("memory pressure", { timeout: LIMIT_MS }, () => {
  let cluster: ObservedCluster | undefined;
  let small: SmallMachine | undefined;

  beforeAll(async () => {
    cluster = await startSystemdCluster();
    small = await makeSmallMachine(cluster.machine(NODE), cluster.dir);
    await cluster.machine(NODE).must("systemctl start quorate.target");
    await cluster.settled();
  }, LIMIT_MS);

  afterAll(async () => {
    try {
      await small?.remove();
    } finally {
      await cluster?.close();
    }
  }, LIMIT_MS);

  test("the units protect membership's heap, and so does its slice", async () => {
    const show = "systemctl show --property Slice,MemoryMin,MemorySwapMax";
    const machine = cluster!.machine(NODE);
    const unit = (await machine.must(`${show} quorate-membership`)).split("\n");
    expect(unit).toEqual(expect.arrayContaining(["Slice=quorate.slice", "MemorySwapMax=0"]));
    expect(await machine.must(`${show} quorate.slice`)).toMatch(/^MemoryMin=[1-9]/m);
  });

  test("pressure on the active node does not evict membership, and nothing restarts", async () => {
    const machine = cluster!.machine(NODE);
    await moveGroup(cluster!, NODE);
    const trial = await beginTrial(cluster!);
    const { faults } = await faultsUnderPressure(machine, small!);
    expect(await trial.harm()).toEqual([]);
    expect(faults).toBeLessThanOrEqual(LOCKED_FAULTS_MAX);
    expect(await machine.must("journalctl --unit 'quorate-*'")).not.toContain(WARNING);
  });

  // This control test shows that the pressure really evicts code. The test comes last, because the
  // node may be fenced.
  test("without the lock, membership warns once and the same pressure evicts it", async () => {
    const machine = cluster!.machine(NODE);
    await machine.must(`set -e
      systemctl stop quorate.target 'quorate-*'
      rm -r /slow/quorate/node_modules/koffi
      systemctl start quorate.target`);
    await cluster!.settled();
    const log = await machine.must("journalctl --unit quorate-membership");
    expect(log.split("\n").filter((line) => line.includes(WARNING))).toHaveLength(1);
    const { faults, hasEnded } = await faultsUnderPressure(machine, small!, UNLOCKED_FAULTS_MIN);
    // A node that the pressure gets fenced cannot go on counting
    expect(faults).toBeGreaterThanOrEqual(hasEnded ? LOCKED_FAULTS_MAX + 1 : UNLOCKED_FAULTS_MIN);
  });
});

/**
 * Applies memory pressure, and counts the major page faults of the membership service's main
 * thread, which sends the heartbeats. If the node is fenced, the last count before the fencing is
 * used. A busy host reclaims less memory in each round, so the rounds are repeated until the count
 * reaches `expected`.
 */
async function faultsUnderPressure(
  machine: SystemdMachine,
  small: SmallMachine,
  expected = 0,
): Promise<{ faults: number; hasEnded: boolean }> {
  const pid = (await machine.must("systemctl show -P MainPID quorate-membership")).trim();
  const stat = join(machine.root, "proc", pid, "task", pid, "stat");
  const read = (): number => Number(readFileSync(stat, "utf8").split(" ")[MAJOR_FAULTS_FIELD]);
  const before = read();
  let faults = 0;
  const count = (): void => {
    try {
      faults = read() - before;
    } catch (error) {
      if (existsSync(stat)) throw error;
    }
  };
  for (let left = REPEATS_MAX; left > 0; left--) {
    await small.applyPressure(ROUNDS, count);
    if (faults >= expected || !existsSync(stat)) break;
  }
  const hasEnded = !existsSync(stat);
  process.stdout.write(
    `Major faults of membership: ${faults}${hasEnded ? ", until it ended" : ""}\n`,
  );
  return { faults, hasEnded };
}
