/** Follows the PostgreSQL recipe as typed: one command, a backup, and a restore. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { until } from "../testbed/until.ts";
import {
  ADDRESS,
  CREATE,
  LOCAL_SQL,
  MAJOR,
  WAIT,
  clientOf,
  startFreshSite,
} from "./created-database.ts";
import { LIMIT_MS } from "./failover.ts";
import { followSection } from "./guide.ts";

const DATA = `/var/lib/postgresql/${MAJOR}/shop`;

describe.runIf(HAS_MACHINES)("quorate database", { timeout: LIMIT_MS }, () => {
  let site;
  let password;
  const node = (number) => site.cluster.machine(`node${number}`);
  const sql = (text, host = ADDRESS) =>
    site.workstation.must(`${clientOf(host, password)} -c "${text}"`).trim();
  const refusal = async (command) => {
    const { code, stderr } = await node(1).run(command);
    return `${code} ${stderr.replaceAll(/\s+/g, " ")}`;
  };
  const onAll = (command) => Promise.all([1, 2, 3].map((number) => node(number).must(command)));

  beforeAll(async () => void (site = await startFreshSite()), LIMIT_MS);
  afterAll(() => site?.close());

  test("create refuses a server in use, an existing directory and a taken address", async () => {
    await node(2).must(`${LOCAL_SQL} -c "create role precious"`);
    await node(3).must(`install -d -o postgres ${DATA} && touch ${DATA}/precious`);
    const said = await refusal(`${CREATE} --read-address 10.77.0.2`);
    expect(said).toMatch(/^107 /);
    expect(said).toContain(`${MAJOR}/main on node2 has port 5432, and is in use`);
    expect(said).toContain(`node3 already has ${DATA}`);
    expect(said).toContain("a machine already has the address 10.77.0.2");
    await node(2).must(`${LOCAL_SQL} -c "drop role precious"`);
    await node(3).must(`rm ${DATA}/precious`);
  });

  test("after the one command, a client commits, and a failover would work", async () => {
    const startMs = performance.now();
    const edit = (text) => text.replace(/database create .*/, "$& >/root/created");
    await followSection("PostgreSQL", site.cluster.machines, { edit });
    measured("the recipe", performance.now() - startMs);
    const output = await node(1).must("cat /root/created");
    [, password] = /shown only now: (\w+)/.exec(output);
    expect(output).toContain(`shop is ready: postgresql://shop@${ADDRESS}/shop`);
    sql("create table numbers (number int); insert into numbers values (1)");
    expect(await node(1).must("quorate readiness")).toMatch(/^READY/);
    await node(1).must("quorate wait healthy --timeout 60");
    await until(
      "a standby to read from",
      () => sql("select pg_is_in_recovery() from numbers", "10.77.0.101") === "t",
      WAIT,
    );
  });

  test("neither password is in a log, an event or the configuration", async () => {
    const secret = (await node(1).must("cat /var/lib/quorate/secrets/shop-replication")).trim();
    const texts = await onAll(`journalctl --no-pager; quorate events; quorate cib query
      quorate rolling status --output-as json; cat /var/log/postgresql/* /var/lib/quorate/*.log`);
    for (const hidden of [secret, password, "SCRAM-SHA-256$"])
      expect(texts.join()).not.toContain(hidden);
  });

  test.each([
    ["quorate database set shop work_mem=64M", 'invalid value for parameter "work_mem"'],
    ["quorate database set shop shared_preload_libraries=nothing", 'access file "nothing"'],
    ["quorate database set shop shared_buffers=4TB", "exceeds the memory"],
    ["echo host all all samenet scram | quorate database set shop --access -", 'method "scram"'],
  ])("%s is refused, and stores nothing", async (command, reason) => {
    const files = `cat /etc/postgresql/${MAJOR}/shop/{pg_hba.conf,conf.d/settings.conf}`;
    const before = await onAll(files);
    expect(await refusal(command)).toMatch(new RegExp(`^65 .*${reason}`));
    expect(await onAll(files)).toEqual(before);
  });

  test("set reloads all copies, and names an ALTER SYSTEM that overrides it", async () => {
    await node(3).must(`${LOCAL_SQL} -c "alter system set work_mem = '1MB'"`);
    const { code, stdout } = await node(2).run(
      "printf 'local all all peer\\nhost shop shop samenet scram-sha-256' | quorate database set shop work_mem=8MB --access -",
    );
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining("on node3, ALTER SYSTEM overrides"),
    ]);
    expect(await onAll(`${LOCAL_SQL} -c "show work_mem"`)).toEqual(["8MB\n", "8MB\n", "1MB\n"]);
    await node(3).must(
      `${LOCAL_SQL} -c "alter system reset work_mem" -c "select pg_reload_conf()"`,
    );
    expect(sql("table numbers")).toBe("1");
  });

  test("the backup's restart moves the primary once, and the restore stops at its target", async () => {
    // The machines share a kernel, so this is one file system
    await onAll("mkdir -p /mnt/backup && mount /dev/sdb /mnt/backup");
    const after = site.cluster.events.mark();
    await followSection("A backup of PostgreSQL", site.cluster.machines);
    const promoted = site.cluster.events.find({ type: "resource.promoted", after });
    expect(promoted.map((event) => event.node === "node1")).toEqual([false, true]);
    // pgBackRest compares whole seconds, and needs a backup that has ended before the target
    sql("insert into numbers values (2); select pg_sleep(1)");
    const target = sql("select clock_timestamp()");
    sql("insert into numbers values (3)");

    const edit = (text) => text.replace(/--target='.*'/, `--target='${target}'`);
    await followSection("A restore of PostgreSQL", site.cluster.machines, { edit });
    sql("insert into numbers values (4)");
    const rows = () => onAll(`${LOCAL_SQL} -d shop -c "table numbers" | xargs`);
    await expect.poll(rows, { timeout: 10_000 }).toEqual(Array(3).fill("1 2 4\n"));
    for (const number of [2, 3]) await node(number).must(`test -e ${DATA}.lost-*/PG_VERSION`);
    await node(1).must("quorate wait healthy --timeout 90");
    expect(
      site.cluster.events.find({ after }).filter((one) => one.severity === "critical"),
    ).toEqual([]);
  });

  test("the restored database fails over", async () => {
    await node(1).must("quorate readiness");
    await node(1).powerCut();
    await until("a commit", () => sql("insert into numbers values (5) returning 1") === "1", WAIT);
    expect(sql("select distinct number from numbers order by 1").split("\n")).toEqual([
      "1",
      "2",
      "4",
      "5",
    ]);
  });
});
