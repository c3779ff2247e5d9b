/** The read address of `quorate database create`. QUORATE_TEST_QUIET_S shortens the quiet time. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Site, startSite } from "../../databases/database-cluster.ts";
import { LIMIT_MS } from "../../databases/failover.ts";
import { CREATED_POSTGRESQL, READER_PSQL } from "../../databases/sql-servers.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { expectRecovery, replicasOf } from "./recovery.ts";
import { awaitCommits, expectReadable } from "./rows.ts";
import { type BusyDatabase, DISK_MB, awaitStop, setUpDatabase, waitFor } from "./site.ts";

const QUIET_S = Number(process.env["QUORATE_TEST_QUIET_S"] ?? 600);
const QUIET_LIMIT_MS = QUIET_S * 1_000 + LIMIT_MS;
const READING = "select pg_backend_pid(), pg_is_in_recovery(), count(*), pg_sleep(1) from numbers;";

describe.runIf(HAS_MACHINES)("the read address", { timeout: QUIET_LIMIT_MS }, () => {
  let site: Site;
  let database: BusyDatabase;
  let primary: SystemdMachine;

  beforeAll(async () => {
    site = await startSite({ diskMb: DISK_MB });
    database = await setUpDatabase(site, CREATED_POSTGRESQL);
    primary = await expectRecovery(database);
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test(`stays on one standby for ${QUIET_S} s, while a client commits`, async () => {
    const { events } = site.cluster;
    const holder = await awaitHolder(replicasOf(database, primary));
    const after = events.mark();
    // Outside a terminal, psql exits when it loses its connection
    const reader = `yes '${READING}' | head -n ${QUIET_S} | ${READER_PSQL} -v ON_ERROR_STOP=1`;
    const lines = (await primary.must(reader, QUIET_LIMIT_MS)).trimEnd().split("\n");
    const readings = lines.map((line) => line.split("|"));
    expect(readings).toHaveLength(QUIET_S);
    const sessions = new Set(readings.map(([pid, isStandby]) => `${pid} ${isStandby}`));
    expect([...sessions]).toEqual([expect.stringMatching(/^\d+ t$/)]);
    expect(Number(readings.at(-1)![2])).toBeGreaterThan(Number(readings[0]![2]));
    const actions = events
      .find({ after })
      .filter(({ type }) => /^(resource|transition)\./.test(type));
    expect(actions.map(({ message }) => message)).toEqual([]);
    expect(await findHolder()).toBe(holder.name);
    expect(events.problems()).toEqual([]);
  });

  test("falls back to the primary, and returns to the first standby that is back", async () => {
    const standbys = replicasOf(database, primary);
    for (const standby of standbys) {
      await primary.must(`quorate node standby ${standby.name}`);
      await awaitStop(database, standby);
    }
    await awaitHolder([primary]);
    await expectReadable(database, database.writer.written());

    await awaitCommitsWith(standbys[0]!);
    await awaitHolder([standbys[0]!]);
    const ask = `timeout 5 ${READER_PSQL} -c "select pg_is_in_recovery()"`;
    expect(await waitFor(database, "an answer", () => site.workstation.must(ask))).toBe("t\n");

    const after = site.cluster.events.mark();
    await awaitCommitsWith(standbys[1]!);
    expect((await expectRecovery(database)).name).toBe(primary.name);
    expect(site.cluster.events.find({ after, resource: "app-read-address" })).toEqual([]);
  });

  async function awaitCommitsWith({ name }: SystemdMachine): Promise<void> {
    await primary.must(`quorate node online ${name}`);
    await awaitCommits(database);
  }

  async function findHolder(): Promise<string | undefined> {
    const { resources } = await site.cluster.status();
    return resources.find(({ id, role }) => id === "app-read-address" && role === "Started")
      ?.nodes[0];
  }

  /** Waits until one of these machines has the address, and the cluster is idle. */
  function awaitHolder(machines: readonly SystemdMachine[]): Promise<SystemdMachine> {
    const names = machines.map(({ name }) => name).join(" or ");
    return waitFor(database, `the read address to be on ${names}`, async () => {
      const name = await findHolder();
      const isIdle = (await site.cluster.client(primary.name).dcWork())?.isIdle === true;
      return (isIdle && machines.find((one) => one.name === name)) || null;
    });
  }
});
