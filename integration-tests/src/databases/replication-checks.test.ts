/** The built-in replication check, against a real primary and replica of each database. */
import { judgeCopies } from "@quorate/health";
import { readCopies } from "@quorate/machine";
import { describe, expect, onTestFinished, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { DATABASES } from "./replicating-servers.ts";
import { startServerSandbox } from "./server-sandbox.ts";

const CASES = {
  PostgreSQL: {
    agents: ["pgsqlms", "pgsql"],
    parameters: (port: string) => ({ pgport: port }),
    unit: "bytes",
    awaitOtherReplica: `sql 7001 "alter system set synchronous_standby_names = 'ANY 2 (*)'"
      ctl 7001 reload`,
    lockOut: "echo 'local all all scram-sha-256' >$(dir 7002)/pg_hba.conf; ctl 7002 reload",
    freeze: "kill -STOP $(head -1 $(dir 7002)/postmaster.pid)",
  },
  MariaDB: {
    agents: ["mariadb", "mysql"],
    parameters: (port: string) => ({ socket: `/tmp/${port}.sock` }),
    unit: "transactions",
    awaitOtherReplica: `sql 7001 "set global rpl_semi_sync_master_timeout = 3600000,
      rpl_semi_sync_master_enabled = 1"`,
    lockOut: `sql 7002 "alter user root@localhost identified by 'other'"`,
    freeze: "kill -STOP $(cat /tmp/7002/*.pid)",
  },
  Redis: {
    agents: ["redis"],
    parameters: (port: string) => ({ rundir: "/tmp", socket_name: `${port}.sock` }),
    delay: "ask 7002 client pause 600000 write; ask 7001 set a 1",
    resume: "ask 7002 client unpause",
    lockOut: "ask 7002 config set requirepass other",
    freeze: "kill -STOP $(cat /tmp/7002.pid)",
  },
};

describe.runIf(HAS_MACHINES)("the replication check", () => {
  test.each(DATABASES)("tells the states of $name apart", async (server) => {
    const database = { ...server, ...CASES[server.name] };
    const sandbox = await startServerSandbox(database.functions);
    onTestFinished(() => sandbox.remove());
    const config = "/etc/redis/cluster.conf";
    const read = async (agent: string, node: string) => {
      const copy = { primitive: "db", agent, parameters: { config, ...database.parameters(node) } };
      const { db: reading } = await readCopies(sandbox.runProgram, [copy]);
      return { resource: "dbs", primitive: "db", node, reading };
    };
    const expectStates = async (wanted: RegExp): Promise<void> => {
      for (const agent of database.agents) {
        const states = async (): Promise<string> =>
          judgeCopies([await read(agent, "7001"), await read(agent, "7002")])
            .map(({ state, cause }) => `${state} ${cause}`.trim())
            .join("; ");
        await expect.poll(states, { timeout: 60_000, interval: 500 }).toMatch(wanted);
      }
    };
    await sandbox.must(database.startPrimary);
    await expectStates(/^current; failed .* exited with/);
    await sandbox.must(database.startReplica);
    await expectStates(/^current; current$/);
    await sandbox.must(database.delay);
    await expectStates(/^current; lagging/);
    await sandbox.must(database.resume);
    await expectStates(/^current; current$/);
    await sandbox.must(database.stopPrimary);
    await expectStates(/^failed.*; stale it is not connected to the primary$/);
    await sandbox.must(database.lockOut);
    await expectStates(/; unchecked/);
    await sandbox.must(database.freeze);
    await expectStates(/; failed .* timed out$/);
  });

  test.each(DATABASES.slice(0, 2))(
    "measures the lag of $name, and its blocked commits",
    async (server) => {
      const database = { ...server, ...CASES[server.name] };
      const sandbox = await startServerSandbox(database.functions);
      onTestFinished(() => sandbox.remove());
      const read = async (node: string) => {
        const copy = {
          primitive: "db",
          agent: database.agents[0],
          parameters: database.parameters(node),
        };
        return {
          resource: "dbs",
          primitive: "db",
          node,
          reading: (await readCopies(sandbox.runProgram, [copy])).db,
        };
      };
      const copies = async () => judgeCopies([await read("7001"), await read("7002")]);
      const poll = { timeout: 60_000, interval: 500 };
      await sandbox.must(`${database.startPrimary}\n${database.startReplica}`);
      await expect.poll(copies, poll).toMatchObject([{ state: "current" }, { state: "current" }]);
      await sandbox.must(database.delay);
      await expect.poll(async () => (await copies())[1].lag?.amount, poll).toBeGreaterThan(0);
      expect((await copies())[0].isBlocked).toBeUndefined();
      await sandbox.must(database.awaitOtherReplica);
      await expect
        .poll(copies, poll)
        .toMatchObject([{ isBlocked: true }, { lag: { unit: database.unit } }]);
    },
  );

  test("reads no password through a link in Redis's configuration", async () => {
    const { functions, startPrimary } = DATABASES[2];
    const sandbox = await startServerSandbox(functions);
    onTestFinished(() => sandbox.remove());
    await sandbox.must(`${startPrimary}; install -m 600 /etc/redis/cluster.conf /root/private
      ln -s /root/private /tmp/linked.conf`);
    const kindOf = async (config: string) => {
      const parameters = { config, ...CASES.Redis.parameters("7001") };
      const copy = { primitive: "db", agent: "redis", parameters };
      return (await readCopies(sandbox.runProgram, [copy])).db.kind;
    };
    await expect.poll(() => kindOf("/etc/redis/cluster.conf")).toBe("read");
    expect(await kindOf("/tmp/linked.conf")).toBe("unchecked");
  });
});
