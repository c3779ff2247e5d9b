/** Corrects a site with the MariaDB recipe of 0.6.0, and checks what the cluster then reports. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { type Site, startSite } from "./database-cluster.ts";
import { LIMIT_MS, WAIT } from "./failover.ts";
import { followSection } from "./guide.ts";

const RECIPE = "/usr/lib/quorate/deploy/examples/mariadb.crm";
const RECORD = "crm crm_attribute --name mariadb_SYNC_STATE";
const SLOWLY = { ...WAIT, interval: 2_000 };

let site: Site;
const run = async (node: string, command: string): Promise<string> =>
  (await site.cluster.machine(node).run(`${command} 2>&1`)).stdout.replaceAll(/\s+/g, " ").trim();
const quorate = (words: string): Promise<string> => run("node3", `quorate ${words}`);
const sql = (node: string, text: string): Promise<string> => run(node, `mariadb -Ne "${text}"`);

async function awaitReplication(): Promise<void> {
  const states = async (): Promise<string> =>
    (await site.cluster.client("node3").replication()).map(({ state }) => state).join();
  await expect.poll(states, SLOWLY).toBe("current,current,current");
}

describe.runIf(HAS_MACHINES)("an older MariaDB setup", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    site = await startSite();
    await run(
      "node1",
      `sed -i 's/ocf:quorate:mariadb/ocf:heartbeat:mariadb/; s/ admin_user=root//' ${RECIPE}`,
    );
    await followSection("MariaDB", site.cluster.machines, {
      edit: (text) =>
        text
          .replace(/grant replication slave.*? on /, "grant all on ")
          .replace(" require ssl;", ";"),
    });
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("can fall back silently, and has a condition until the steps are followed", async () => {
    await awaitReplication();
    expect(await sql("node1", "create database d; create table d.t select 7")).toBe("");
    const hours = "select @@rpl_semi_sync_master_timeout div 3600000";
    expect(await sql("node1", hours)).toBe("1");
    await expect.poll(() => quorate("health"), SLOWLY).toContain("mariadb-setup");
    await followSection("Correct an older MariaDB setup", site.cluster.machines);
    await awaitReplication();
    await expect.poll(() => quorate("health"), SLOWLY).not.toContain("mariadb-setup");
    expect(await sql("node1", hours)).toBe("876000");
    expect(await quorate("readiness")).not.toMatch(/NOT READY|can lose acknowledged/);
  });

  test("the running primary seeds a missing record, and reports asynchronous mode", async () => {
    await quorate(`${RECORD} --delete`);
    await sql("node1", "set global rpl_semi_sync_master_enabled = 0");
    await expect.poll(() => quorate(RECORD), SLOWLY).toContain("mode=async primary=node1");
    expect(await quorate("readiness")).toContain("can lose acknowledged commits");
    await sql("node1", "set global rpl_semi_sync_master_enabled = 1");
    await expect.poll(() => quorate(RECORD), SLOWLY).toContain("mode=sync");
  });

  test("a lone replica waits until the loss is accepted", async () => {
    await site.cluster.machine("node3").must("quorate node standby node2");
    await expect.poll(() => sql("node2", "do 1"), SLOWLY).toContain("ERROR");
    await site.cluster.machine("node1").powerCut();
    const condition = /only on node1, node2 .* accept-loss mariadb --node node3/;
    await expect.poll(() => quorate("health"), SLOWLY).toMatch(condition);
    await site.cluster.machine("node3").must("quorate resource accept-loss mariadb --node node3");
    await expect.poll(() => sql("node3", "select @@read_only"), SLOWLY).toMatch(/^(0|OFF)$/);
    expect(await sql("node3", "select * from d.t")).toBe("7");
    expect(site.cluster.fencings()).toEqual([]);
  });
});
