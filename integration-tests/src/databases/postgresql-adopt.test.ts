/** Adopts a server to which an application writes. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { until } from "../testbed/until.ts";
import {
  ADDRESS,
  ADOPT,
  LOCAL_SQL,
  MAJOR,
  WAIT,
  awaitRows,
  clientOf,
  expectRowsOn,
  startApplication,
  startFreshSite,
} from "./created-database.ts";
import { LIMIT_MS } from "./failover.ts";

const FILES = `cd /etc/postgresql/${MAJOR}/main && find . -type f | sort | xargs sha256sum`;
const STARTS = `grep -c 'database system is ready' /var/log/postgresql/postgresql-${MAJOR}-main.log`;

describe.runIf(HAS_MACHINES)("quorate database create --adopt", { timeout: LIMIT_MS }, () => {
  let site;
  let writer;
  const node = (number) => site.cluster.machine(`node${number}`);

  beforeAll(async () => {
    site = await startFreshSite();
    writer = await startApplication(site);
  }, LIMIT_MS);
  afterAll(() => site?.close());

  test("refuses to replace another node's data by that of an empty server", async () => {
    const { code, stderr } = await node(2).run(ADOPT.replace("node1", "node2"));
    expect([code, stderr]).toEqual([107, expect.stringContaining("node1 already has")]);
  });

  test("an abort after the copies leaves the server as it was, without a restart", async () => {
    const before = await node(1).must(`${FILES}; ${STARTS}`);
    await node(1).must(`${ADOPT} --detach`);
    const client = site.cluster.client("node1");
    const isCopied = async () =>
      (await client.getRun()).work.results.some(({ text }) => text.startsWith("copied"));
    await until("a copy", isCopied, WAIT);
    await client.controlRun({ control: "abort", by: "test" });
    await until("the abort", async () => (await client.getRun()).state === "aborted", WAIT);
    expect(await node(1).must(`${FILES}; ${STARTS}`)).toBe(before);
    expect(await node(1).must(`${LOCAL_SQL} -c '\\du'; quorate file list`)).not.toMatch(
      /quorate_r|\.conf/,
    );
    for (const number of [2, 3])
      expect((await node(number).run("pgrep -x postgres")).stdout).toBe("");
    await awaitRows(writer);
  });

  test("loses no row, with one pause", async () => {
    const from = writer.written().length;
    await node(2).must(ADOPT);
    await awaitRows(writer);
    await expectRowsOn(site.cluster.machines.values(), writer);
    const rows = writer.written().slice(from);
    const pauses = rows
      .slice(1)
      .filter(({ row }, at) => Number(row) > Number(rows[at].row) + 1)
      .map((one) => one.atMs - rows[rows.indexOf(one) - 1].atMs);
    measured(`the pause, among ${rows.length} rows`, pauses[0]);
    expect(pauses).toHaveLength(1);
    const rules = `/etc/postgresql/${MAJOR}/main/pg_hba.conf`;
    await node(3).must(`LC_ALL=C grep -qP 'f\\xfcr die' ${rules}`);
  });

  test("the adopted server fails over, and returns as a standby", async () => {
    await node(1).must("quorate readiness");
    const after = site.cluster.events.mark();
    await node(1).powerCut();
    const insert = `${clientOf(ADDRESS)} -c "insert into numbers values (0)"`;
    await until("a commit", () => site.workstation.must(insert) === "", WAIT);
    expect(site.cluster.events.find({ type: "fencing.succeeded", after })).toHaveLength(1);
    await node(1).powerOn();
    await until(
      "health",
      () => node(2).must("quorate wait node node1 && quorate wait healthy"),
      WAIT,
    );
    await expectRowsOn(site.cluster.machines.values(), writer);
  });
});
