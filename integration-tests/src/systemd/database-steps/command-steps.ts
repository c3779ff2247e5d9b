/** The steps in which an administrator uses `quorate database`. */
import { expect } from "vitest";
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
import { joinCommand } from "../machines/init-and-join.ts";
import { actsOf, watchKeptData } from "./manual-acts.ts";
import { restoreToTime } from "./restore.ts";
import { awaitCommits } from "./rows.ts";
import { type Scene, runCommand } from "./scene.ts";
import { QUERY_MS, SHORTEN_COLD_START, awaitReplication, waitFor } from "./site.ts";

type CommandStep = "set-restart" | "recopy" | "add-node" | "remove-node" | "restore";

const SHOW_STANDBYS = `${LOCAL_PSQL} -c "show synchronous_standby_names"`;

export const COMMAND_STEPS: Readonly<Record<CommandStep, (scene: Scene) => Promise<unknown>>> = {
  "set-restart": setAndRestart,
  recopy: async (scene) => {
    const newlyKept = await watchKeptData(scene, scene.replica);
    await runCommand(scene.otherReplica, `recopy app ${scene.replica.name}`);
    expect(await newlyKept()).toHaveLength(1);
    await expectSamePrimary(scene);
  },
  "add-node": replaceMachine,
  "remove-node": removeAndAddNode,
  restore: restoreToTime,
};

/** A lower limit is the harder case, because a standby refuses one below its primary's. */
async function setAndRestart(scene: Scene): Promise<void> {
  const { cluster, primary, replica } = scene;
  const { showMaxConnections } = actsOf(scene);
  const limit = Number(await primary.must(showMaxConnections, QUERY_MS)) - 20;
  const answer = await runCommand(replica, `set app max_connections=${limit}`);
  expect(answer).toContain("quorate database restart app");
  await awaitPending(scene, "restart");
  const after = cluster.events.mark();
  await runCommand(replica, "restart app");
  const successor = await awaitReplication(scene);
  expect(successor.name).not.toBe(primary.name);
  expect(await successor.must(showMaxConnections, QUERY_MS)).toBe(`${limit}\n`);
  await awaitPending(scene, "-");
  expect(cluster.events.find({ after, type: "resource.promoted" })).toHaveLength(1);
  expect(cluster.events.find({ after, type: "resource.failed" })).toEqual([]);
}

/** Waits until the column PENDING of `quorate database status` has this text for all copies. */
async function awaitPending(scene: Scene, text: string): Promise<void> {
  await waitFor(scene, `PENDING to be ${text}`, async () => {
    const status = await scene.replica.must("quorate database status app");
    const column = [...status.matchAll(/^node\d .* (\S+)$/gm)].map(([, cell]) => cell);
    if (column.length === 3 && column.every((cell) => cell === text)) return true;
    throw new Error(status);
  });
}

async function replaceMachine(scene: Scene): Promise<void> {
  const { replica, otherReplica } = scene;
  await replica.shutDown();
  await replica.replaceDisk();
  await replica.powerOn();
  await replica.must(`${joinCommand(await otherReplica.must("quorate token --once"))} --replace`);
  await replica.must(SHORTEN_COLD_START);
  await runCommand(otherReplica, `add-node app ${replica.name}`);
  await expectSamePrimary(scene);
}

async function removeAndAddNode(scene: Scene): Promise<void> {
  const { primary, replica, otherReplica, server } = scene;
  const newlyKept = await watchKeptData(scene, replica);
  await runCommand(otherReplica, `remove-node app ${replica.name}`);
  await awaitCommits(scene);
  expect(await primary.must(server.countReplicas, QUERY_MS)).toBe("1\n");
  expect(await primary.must(SHOW_STANDBYS, QUERY_MS)).not.toContain(replica.name);
  await runCommand(otherReplica, `add-node app ${replica.name}`);
  for (const machine of [primary, replica, otherReplica])
    expect(await machine.must(SHOW_STANDBYS, QUERY_MS)).toContain(replica.name);
  expect(await newlyKept()).toHaveLength(1);
  await expectSamePrimary(scene);
}

async function expectSamePrimary(scene: Scene): Promise<void> {
  expect((await awaitReplication(scene)).name).toBe(scene.primary.name);
}
