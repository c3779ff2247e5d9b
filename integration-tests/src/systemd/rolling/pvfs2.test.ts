/** Types docs/recipes/pvfs2.md, then patches and reboots its five nodes. PVFS2 is faked. */
import { connect } from "node:net";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { afterAll, expect, test } from "vitest";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { LIMIT_MS } from "../disturbances/shared-cluster.ts";
import { startPolling } from "../machines/polling-client.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { startGuideSite } from "../pvfs2/guide-site.ts";
import { PATCH_LEVEL, offerUpdate } from "./apt-repository.ts";
import { effectsSince, oneAtATime, untilRun } from "./observe-run.ts";

const SERVERS = [1, 2, 3, 4];
const STANDIN = join(installation.root, "deploy/ocf/standin/pvfs2-standin");
const PROGRAMS = { "pvfs2-server": `${STANDIN}-server`, "pvfs2-check-server": `${STANDIN}-check` };
const cleanups: Cleanups = [];
afterAll(() => runCleanups(cleanups));

test.runIf(HAS_MACHINES)("four servers and a spare", { timeout: 2 * LIMIT_MS }, async () => {
  const site = await startGuideSite(PROGRAMS, cleanups);
  const { cluster } = site;
  await Promise.all([...cluster.machines.values()].map((machine) => offerUpdate(machine)));
  await site.follow("Create the cluster", "Describe the file system", "Start the servers");
  await site.follow("Check that it would fail over", "Patch and reboot");
  const clients = SERVERS.map((at) => startPolling(() => isServing(`10.77.0.10${at}`)));
  cleanups.push(async () => {
    await Promise.all(clients.map((client) => client.stop()));
  });
  const first = cluster.machine("node1");
  const command = "quorate rolling reboot --hook apt --settle 1s";
  const plan = await first.must(`${command} --dry-run`);
  const mark = cluster.events.mark();

  await first.must(`${command} --detach`);
  expect(await untilRun(cluster)).toMatchObject({ state: "completed", reason: "" });
  for (const machine of cluster.machines.values())
    expect([machine.boots(), await machine.must(PATCH_LEVEL)]).toEqual([2, "2"]);
  await expect.poll(() => effectsSince(cluster, mark).comings).toMatch(oneAtATime(5));
  const { alerts, starts } = effectsSince(cluster, mark);
  const moves = SERVERS.map((at) => starts[`server${at - 1}_daemon`]!);
  const gaps = clients.map((client) => client.longest()?.ms);
  console.log(`${plan}moves: ${moves.join(", ")}; longest gaps: ${gaps.join(", ")} ms`);
  expect([alerts, site.switchedOff]).toEqual([[], []]);
  expect(Math.max(...moves)).toBeLessThanOrEqual(2);
  expect(Math.max(...gaps.map((ms) => ms ?? Infinity))).toBeLessThan(60_000);
});

function isServing(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 3334, timeout: 1_000 });
    const end = (isOk: boolean): void => {
      socket.destroy();
      resolve(isOk);
    };
    socket.once("data", (answer) => end(String(answer) === "ok\n"));
    for (const failure of ["error", "timeout", "close"]) socket.once(failure, () => end(false));
    socket.write("check pvfs2-fs\n");
  });
}
