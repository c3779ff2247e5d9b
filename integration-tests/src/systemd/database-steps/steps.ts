/**
 * The steps. Each begins with a healthy database, and ends with all machines on and no fault left.
 * After the loss of one node the service must return without it; after more, it may wait.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { SystemdMachine } from "../machines/machine.ts";
import { untilRun } from "../rolling/observe-run.ts";
import { COMMAND_STEPS } from "./command-steps.ts";
import {
  awaitBacklog,
  awaitFencing,
  blockReplication,
  cutPower,
  delayApply,
  killServer,
  restorePower,
  resumeApply,
  unblockReplication,
} from "./faults.ts";
import { fillPrimaryDisk } from "./full-disk.ts";
import { interruptRewind } from "./interrupted-rewind.ts";
import { MANUAL_STEPS } from "./manual-steps.ts";
import type { StepKind } from "./plan.ts";
import { awaitCommits, expectNoLoss } from "./rows.ts";
import { ELECTION_MS, type Scene, allowPromotion, switchOver } from "./scene.ts";
import {
  awaitPromotable,
  awaitReplication,
  awaitStop,
  instancesOf,
  report,
  waitFor,
} from "./site.ts";

const SHORT_DELAY_MS = 8_000;
const INTO_PROMOTION_MS_MAX = 500;
const BALLAST_MS = 3_000;
/** Longer than a replica's pause between two attempts to connect. */
const RECONNECT_MS = 8_000;
const ISOLATION_MS = 3_000;
/** A row that is being written, and a row whose acknowledgement the test has not read yet. */
const ROWS_IN_FLIGHT = 2;

export const STEPS: Readonly<Record<StepKind, (scene: Scene) => Promise<unknown>>> = {
  "delayed-apply": (scene) => failOverWithBacklog(scene, SHORT_DELAY_MS),
  "long-delayed-apply": (scene) => failOverWithBacklog(scene, scene.server.longDelayMs),
  "cut-off": failOverWithStaleReplica,
  "primary-power": (scene) => loseNode(scene, scene.primary),
  "promotion-power": interruptPromotion,
  "two-promotions": forkHistory,
  "diverged-return": returnDivergedCopy,
  "best-last": returnBestCopyLast,
  "lone-replica": leaveStaleReplicaAlone,
  "replica-power": (scene) => loseNode(scene, scene.replica),
  "all-power": async ({ cluster }) => {
    await cutPower(...cluster.machines.values());
    await restorePower(...cluster.machines.values());
  },
  "primary-kill": (scene) => killServer(scene, scene.primary),
  "replica-kill": (scene) => killServer(scene, scene.replica),
  switchover: switchOver,
  "rolling-reboot": async ({ cluster, replica }) => {
    await cluster.client(replica.name).startRun({ kind: "reboot", settleMs: 1_000, by: "test" });
    expect(await untilRun(cluster)).toMatchObject({ state: "completed", reason: "" });
  },
  rebalancing: rebalance,
  "full-disk": fillPrimaryDisk,
  "rewind-power": interruptRewind,
  ...MANUAL_STEPS,
  ...COMMAND_STEPS,
};

async function loseNode(scene: Scene, machine: SystemdMachine): Promise<void> {
  await awaitFencing(scene, machine);
  await expectServiceWithout(scene, machine);
}

/** Both replicas have received commits that they cannot apply until `delayMs` after the fencing. */
async function failOverWithBacklog(scene: Scene, delayMs: number): Promise<void> {
  const replicas = [scene.replica, scene.otherReplica];
  for (const replica of replicas) await delayApply(scene, replica);
  await awaitBacklog(scene, replicas);
  await awaitFencing(scene, scene.primary);
  await allowPromotion(scene, delayMs);
  for (const replica of replicas) await resumeApply(scene, replica);
  await expectServiceWithout(scene, scene.primary);
}

async function failOverWithStaleReplica(scene: Scene): Promise<void> {
  const isDelayed = await cutOffReplica(scene);
  await awaitFencing(scene, scene.primary);
  await unblockReplication(scene.replica);
  if (isDelayed) {
    await allowPromotion(scene, SHORT_DELAY_MS);
    await resumeApply(scene, scene.otherReplica);
  }
  await expectServiceWithout(scene, scene.primary);
}

/** The only replica with all commits loses its power while it is being promoted. */
async function interruptPromotion(scene: Scene): Promise<void> {
  const { primary, replica, prng } = scene;
  await blockReplication(scene, replica);
  await awaitBacklog(scene, [replica]);
  await cutPower(primary);
  await unblockReplication(replica);
  const successor = await awaitSuccessor(scene);
  await sleep(prng.below(INTO_PROMOTION_MS_MAX));
  await exchange(scene, { leaving: successor, returning: primary });
  await allowPromotion(scene, ELECTION_MS);
  await restorePower(successor);
}

/**
 * A successor logs many commits that no replica receives, and is lost. If the other two servers
 * then acknowledge commits, its longer log must not win the next election.
 */
async function forkHistory(scene: Scene): Promise<void> {
  const { primary, server } = scene;
  const replicas = [scene.replica, scene.otherReplica];
  await awaitFencing(scene, primary, async () => {
    await cutPower(primary);
    for (const replica of replicas) await blockReplication(scene, replica);
  });
  const first = await expectNoLoss(scene);
  await first.run(server.writeBallast, BALLAST_MS);
  await awaitFencing(scene, first, async () => {
    await cutPower(first);
    for (const replica of replicas) await unblockReplication(replica);
    await restorePower(primary);
  });
  const second = await allowPromotion(scene, ELECTION_MS);
  if (second === null) return restorePower(first);
  await awaitCommits(scene);
  await exchange(scene, { leaving: second, returning: first });
  await allowPromotion(scene, ELECTION_MS);
  await restorePower(second);
}

/**
 * The old primary has a longer log than its successor, and starts before it can reach it. If it
 * then reports its position, the successor may take that for an acknowledgement of later commits.
 */
async function returnDivergedCopy(scene: Scene): Promise<void> {
  const { cluster, primary, server, writer } = scene;
  await blockReplication(scene, primary);
  await primary.run(server.writeBallast, BALLAST_MS);
  await loseNode(scene, primary);
  await waitFor(scene, `the server of ${primary.name} to start`, async () =>
    (await instancesOf(scene)).some(({ nodes }) => nodes[0] === primary.name),
  );
  await unblockReplication(primary);
  await sleep(RECONNECT_MS);
  const successor = await expectNoLoss(scene);
  const replicas = [...cluster.machines.values()].filter((one) => one !== successor);
  for (const replica of replicas) await blockReplication(scene, replica);
  const before = writer.written().length;
  await sleep(ISOLATION_MS);
  const count = writer.written().length - before;
  if (count > ROWS_IN_FLIGHT)
    throw new Error(`${successor.name} acknowledged ${count} rows while it reached no replica`);
  for (const replica of replicas) await unblockReplication(replica);
}

/** All lose their power. The primary returns last, or sometimes the only current replica. */
async function returnBestCopyLast(scene: Scene): Promise<void> {
  const all = [...scene.cluster.machines.values()];
  await cutOffReplica(scene);
  const last = scene.prng.below(4) === 0 ? scene.otherReplica : scene.primary;
  await cutPower(...all);
  await unblockReplication(scene.replica);
  await awaitFencing(scene, last, () => restorePower(...all.filter((one) => one !== last)));
  await allowPromotion(scene, ELECTION_MS);
  await restorePower(last);
}

/** The cluster has quorum, but its only running server lacks commits. */
async function leaveStaleReplicaAlone(scene: Scene): Promise<void> {
  const { primary, replica, otherReplica } = scene;
  await blockReplication(scene, replica);
  await awaitBacklog(scene, [replica]);
  await replica.must(`quorate node standby ${otherReplica.name}`);
  await awaitStop(scene, otherReplica);
  await awaitFencing(scene, primary);
  await unblockReplication(replica);
  await allowPromotion(scene, ELECTION_MS);
  await replica.must(`quorate node online ${otherReplica.name}`);
  await restorePower(primary);
}

async function rebalance(scene: Scene): Promise<void> {
  const { cluster, server, replica } = scene;
  const { name } = replica;
  await awaitPromotable(scene, replica);
  await replica.must(`quorate configure location home ${server.clone} role=Promoted 50: ${name}`);
  expect(await replica.must("quorate resource rebalance")).toContain("Moving the primary");
  expect((await cluster.client(name).cibQuery("constraints")).xml).not.toContain("cli-");
  expect((await awaitReplication(scene)).name).toBe(name);
  await replica.must("quorate constraint delete home");
}

/**
 * Lets only `otherReplica` receive commits. Returns true if that replica is also delayed, so that
 * it has received more than `replica`, but applied less.
 */
async function cutOffReplica(scene: Scene): Promise<boolean> {
  const isDelayed = scene.prng.below(2) === 0;
  if (isDelayed) {
    await delayApply(scene, scene.otherReplica);
    await awaitCommits(scene);
  }
  await blockReplication(scene, scene.replica);
  await awaitBacklog(scene, isDelayed ? [scene.replica, scene.otherReplica] : [scene.replica]);
  return isDelayed;
}

/** Returns the machine on which a promotion has begun. */
async function awaitSuccessor(scene: Scene): Promise<SystemdMachine> {
  const find = async (): Promise<SystemdMachine | null> => {
    for (const { role, nodes, pendingTask, pendingNode } of await instancesOf(scene)) {
      const name = pendingNode ?? nodes[0];
      if (name === undefined || name === scene.primary.name) continue;
      if (pendingTask !== "Promoting" && role !== "Promoted") continue;
      report(`  ${name} is ${pendingTask ?? role}`);
      return scene.cluster.machine(name);
    }
    return null;
  };
  return waitFor(scene, "a promotion to begin", find, 50);
}

/** Cuts the power of one of two running machines. The boot of the third restores the quorum. */
function exchange(
  scene: Scene,
  { leaving, returning }: { readonly leaving: SystemdMachine; readonly returning: SystemdMachine },
): Promise<void> {
  return awaitFencing(scene, leaving, async () => {
    await cutPower(leaving);
    await restorePower(returning);
  });
}

async function expectServiceWithout(scene: Scene, lost: SystemdMachine): Promise<void> {
  await expectNoLoss(scene);
  await awaitCommits(scene);
  await restorePower(lost);
}
