/** The steps in which an administrator works on the servers: routine jobs, and mistakes. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { followSection } from "../../databases/guide.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { awaitEvent, awaitFencing, cutPower, restorePower } from "./faults.ts";
import { MARIADB_SHARED_FILE, REINSTALL_MARIADB, actsOf, watchKeptData } from "./manual-acts.ts";
import { awaitCommits, expectNoLoss } from "./rows.ts";
import { ELECTION_MS, type Scene, allowPromotion, switchOver } from "./scene.ts";
import { QUERY_MS, awaitReplication, awaitStop, waitFor } from "./site.ts";

/** Over a monitor interval. */
const FULL_S = 20;
const REPLICATE_MS = 2_000;

type ManualStep =
  | "manual-promotion"
  | "stray-write"
  | "manual-switchover"
  | "batch-blackout"
  | "no-replicas"
  | "no-connections"
  | "changed-parameter"
  | "replaced-node"
  | "fresh-copy"
  | "slots"
  | "events";

export const MANUAL_STEPS: Readonly<Record<ManualStep, (scene: Scene) => Promise<unknown>>> = {
  "manual-promotion": async (scene) => {
    const { primary, replica } = scene;
    const { promote, writeStrayRows } = actsOf(scene);
    await awaitEvent(scene, { type: "resource.failed", node: replica.name }, () =>
      replica.must(`${promote} && ${writeStrayRows}`, QUERY_MS),
    );
    expect((await awaitReplication(scene)).name).toBe(primary.name);
  },
  "stray-write": async (scene) => {
    const { primary, replica } = scene;
    await replica.must(actsOf(scene).writeStrayRows, QUERY_MS);
    await awaitCommits(scene);
    await awaitFencing(scene, primary);
    await allowPromotion(scene, ELECTION_MS);
    await restorePower(primary);
  },
  "manual-switchover": switchOverByHand,
  "batch-blackout": async (scene) => {
    const all = [...scene.cluster.machines.values()];
    const { beginBatch, checkpoint } = actsOf(scene);
    await scene.primary.must(beginBatch, QUERY_MS);
    for (const machine of [scene.primary, scene.replica, scene.otherReplica]) {
      await awaitCommits(scene);
      await machine.must(checkpoint, QUERY_MS);
    }
    await cutPower(...all);
    await restorePower(...all);
  },
  "no-replicas": stopReplicas,
  "no-connections": async (scene) => {
    const after = scene.cluster.events.mark();
    await scene.primary.must(actsOf(scene).useAllConnections(FULL_S));
    expect(scene.cluster.events.find({ after, type: "resource.failed" })).toEqual([]);
  },
  "changed-parameter": async (scene) => {
    await changeParameter(scene, "max_connections=80");
    const primary = await awaitReplication(scene);
    expect(await primary.must(actsOf(scene).showMaxConnections, QUERY_MS)).toBe("80\n");
  },
  "replaced-node": async (scene) => {
    const { replica } = scene;
    await stopOn(scene, replica);
    await replica.must(REINSTALL_MARIADB);
    await doJob(scene, "A new MariaDB node");
    await replica.must(`quorate node online ${replica.name}`);
  },
  "fresh-copy": async (scene) => {
    const newlyKept = await watchKeptData(scene, scene.replica);
    await doJob(scene, "A fresh copy of a MariaDB replica");
    await waitFor(
      scene,
      "the previous data to be kept",
      async () => (await newlyKept()).length > 0,
    );
  },
  slots: async (scene) => {
    for (const machine of scene.cluster.machines.values())
      await machine.must(actsOf(scene).useFeature, QUERY_MS);
    await sleep(REPLICATE_MS);
    await awaitReplication(scene);
    await switchOver(scene);
  },
  events: async (scene) => {
    await changeParameter(scene, "event-scheduler=ON");
    const primary = await awaitReplication(scene);
    await primary.must(actsOf(scene).useFeature, QUERY_MS);
    await switchOver({
      ...scene,
      replica: primary === scene.primary ? scene.replica : scene.primary,
    });
  },
};

async function switchOverByHand(scene: Scene): Promise<void> {
  const { primary, replica } = scene;
  const { endWrites, promote } = actsOf(scene);
  await primary.must(
    "quorate property set maintenance-mode=true && quorate crm crm_resource --wait",
  );
  await primary.must(endWrites, QUERY_MS);
  await sleep(REPLICATE_MS);
  await replica.must(promote, QUERY_MS);
  await primary.must("quorate property set maintenance-mode=false");
  await awaitCommits(scene);
  expect((await expectNoLoss(scene)).name).toBe(replica.name);
}

async function stopReplicas(scene: Scene): Promise<void> {
  const { cluster, primary, replica, otherReplica } = scene;
  await stopOn(scene, replica);
  const { stdout } = await primary.run(`quorate readiness --lose ${primary.name}`);
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/NOT READY.* would be promoted/);
  await stopOn(scene, otherReplica);
  await waitFor(scene, "a critical verdict", async () => {
    const { conditions } = await cluster.client(primary.name).status();
    return conditions.some(({ kind }) => kind === "commits-blocked");
  });
  for (const { name } of [replica, otherReplica]) await primary.must(`quorate node online ${name}`);
}

async function stopOn(scene: Scene, machine: SystemdMachine): Promise<void> {
  await scene.primary.must(`quorate node standby ${machine.name}`);
  await awaitStop(scene, machine);
}

async function changeParameter(scene: Scene, setting: string): Promise<void> {
  const file = MARIADB_SHARED_FILE;
  await scene.primary.must(`echo ${setting} >>${file} && quorate file push ${file}`);
  await doJob(scene, "A parameter that needs a restart");
}

/** In the manual, node1 is the primary, and the work is on node3. */
function doJob(
  { cluster, server, primary, otherReplica, replica }: Scene,
  title: string,
): Promise<void> {
  const names = [primary, otherReplica, replica].map(({ name }) => name);
  const edit = (text: string): string =>
    text
      .replaceAll(/node([1-3])/g, (_, number) => names[number - 1]!)
      .replaceAll("postgresql-ha", server.clone);
  return followSection(title, cluster.machines, { edit });
}
