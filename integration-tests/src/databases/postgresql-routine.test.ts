/** The PostgreSQL agent during an administrator's routine work. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

/** Each standby streams through a slot with the name of its node. n1 also has a backup's slots. */
const SLOTS = String.raw`
use_slots() {
  append wal_level=logical max_wal_size=4MB min_wal_size=2MB
  for n in 1 2 3; do echo primary_slot_name=n$n >>$(dir 700$n)/postgresql.conf; done
  replicate
  sql 7001 "select pg_create_physical_replication_slot('backup', true),
    pg_create_logical_replication_slot('feed', 'pgoutput')" >/dev/null
  for n in 1 2 3; do monitor $n; done
}
slots() { sql 700$1 "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots"; }
keeping() {
  sql 700$1 "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots
    where restart_lsn is not null"
}
# fill PRIMARY SEGMENTS
fill() {
  for segment in $(seq $2); do sql 700$1 "select pg_logical_emit_message(true, '', ''), pg_switch_wal()"; done >/dev/null
}
`;
/** A transaction with 100 subtransactions stays open on n1 across a checkpoint of all servers. */
const BATCH = String.raw`sql 7001 'do $$ begin for i in 1..100 loop begin insert into t values (i);
    exception when unique_violation then null; end; end loop; perform pg_sleep(900); end $$' &>/dev/null &
  eventually 1 "select count(*) = 1 from pg_stat_activity where wait_event = 'PgSleep'"
  sql 7001 checkpoint; write 1 a
  for n in 2 3; do eventually $n 'select count(*) = 1 from t'; sql 700$n checkpoint; done`;

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

async function prepare(): Promise<void> {
  onTestFailed(async () => {
    process.stdout.write((await sandbox.run("tail -n 30 /tmp/agent.log; grep '' $cib/*")).text);
  });
  await must("prepare 'ANY 1 (n1, n2, n3)'");
}

describe.runIf(HAS_MACHINES)("the PostgreSQL agent", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(TRIO + SLOTS);
    await must(FAKE_TOOLS);
  });
  afterAll(() => sandbox?.remove());

  test("applies lowered limits, first on the primary", async () => {
    const limits = `select concat_ws(' ', current_setting('max_connections'),
      current_setting('max_locks_per_transaction'))`;
    await prepare();
    await must("replicate; write 1 a; append max_connections=60 max_locks_per_transaction=32");
    expect(await must("stop 1 2 3; start 1 2 3; elect")).toBe("n1: a");
    expect(await must(`sql 7001 "${limits}"; sql 7002 "${limits}"`)).toBe("60 32\n100 64");
    await must("connect 1 2 3; write 1 b; eventually 2 'select count(*) = 2 from t'");
    expect(await must(`stop 2; start 2; sql 7002 "${limits}"`)).toBe("60 32");
  });

  test("keeps the limit that prepared transactions still need", async () => {
    await prepare();
    await must(`append max_prepared_transactions=2; replicate
      sql 7001 "begin; insert into t values ('a'); prepare transaction 'x'"
      append max_prepared_transactions=0; stop 1 2 3; start 1 2 3`);
    expect(await must("elect; sql 7001 'select gid from pg_prepared_xacts'")).toBe("n1:\nx");
  });

  test("tells the role of a server that has no free connection", async () => {
    await prepare();
    await must(`append max_connections=5; replicate; stop 2; start 2; connect 1 2
      for n in 1 2; do
        while sql 700$n select &>/dev/null; do
          sql 700$n 'select pg_sleep(600)' &>/dev/null & sleep 0.2
        done
      done`);
    const codes = "for n in 1 2; do agent $n monitor interval=1000 && echo 0 || echo $?; done";
    expect(await must(codes)).toBe("8\n0");
    // The record lacks this standby, and the election needs a session
    const added = `echo "synchronous_standby_names='ANY 1 (n2, n3, n4)'" >>$(dir 7001)/postgresql.conf`;
    expect(await must(`${added}; rm /tmp/n2/.s.PGSQL.7000; ${codes}`)).toBe("1\n1");
  });

  test("records that one role's commits do not wait", async () => {
    const mode = "monitor 1; grep -o 'mode=[a-z]*' $cib/cluster.db_SYNC_STATE";
    const set = (value: string): string =>
      `sql 7001 'alter role shop set synchronous_commit = ${value}'; ${mode}`;
    await prepare();
    await must("replicate; sql 7001 'create role shop'");
    expect(await must(set("off"))).toBe("mode=async");
    const floor = async (): Promise<number> =>
      Number(await must("grep -o 'floor=[0-9]*' $cib/*_STATE | cut -d = -f 2"));
    const before = await floor();
    expect(await must(set("remote_apply"))).toBe("mode=sync");
    // The new mode says nothing about the commits that did not wait
    expect(await floor()).toBeGreaterThan(before);
  });

  test("does not wait for an archive that hangs, and loses no commit", async () => {
    await prepare();
    await must(`append archive_mode=on "archive_command='sleep 600'"; replicate
      write 1 a; sql 7001 'select pg_switch_wal()'`);
    // The test ends each action after 20 s
    await must("agent 1 stop timeout=120000; rm $cib/n1.role");
    expect(await must("pg pg_controldata $(dir 7001) | grep -o 'shut down'")).toBe("shut down");
    expect(await must("elect")).toMatch(/^n[23]: a$/);
  });

  test("elects among servers that accept no connections after a blackout", async () => {
    await prepare();
    await must(`replicate; ${BATCH}; cut_off 2; write 1 b; crash 1 2 3; start 2`);
    expect(await must("sql 7002 select || true")).toMatch(/not yet accepting|starting up/);
    expect(await must("elect")).toBe("n2 waits: missing:n1,n3");
    expect(await must("start 3; echo 1005 >$cib/n2.score; elect")).toBe("n3: a b");
    await must("connect 3 2; write 3 c");
  });

  test("lets a standby stream that restarts during a long job", async () => {
    await prepare();
    await must(`replicate; ${BATCH}; stop 2 3; start 2; ! sql 7002 select 2>/dev/null`);
    await must("connect 1 2; write 1 b");
  });

  test.each([
    ["a small record", "write 1 a"],
    [
      "a record that spans segments",
      `sql 7001 "select pg_logical_emit_message(true, '', repeat('x', 2500000))"`,
    ],
    ["a switch to the next segment", "write 1 a; sql 7001 'select pg_switch_wal()'"],
    [
      "a message that imitates pg_waldump",
      String.raw`sql 7001 "select pg_logical_emit_message(true, E'\npg_waldump: error: error in WAL record at 0/1000028: ', '')"`,
    ],
  ])("finds the end of the WAL on disk after %s", async (_, script) => {
    await prepare();
    await must(`replicate; ${script}`);
    const [stated, actual] = (
      await must(`stop 3; crash 1; eventually 2 "select wait_event = 'RecoveryRetrieveRetryInterval'
          from pg_stat_activity where backend_type = 'startup'"
        sql 7002 "select pg_last_wal_replay_lsn() - '0/0'" >/tmp/end; stop 2
        sed -i s/primary=n1/primary=n2/ $cib/*_STATE; agent 2 monitor || true
        cut -d ' ' -f 4 $cib/n2.db-position; cat /tmp/end`)
    ).split("\n");
    expect(stated).toBe(actual);
  });

  test("finds the end of the WAL before a record that lacks its last segment", async () => {
    await prepare();
    await must(`replicate; write 1 a; sql 7001 "select pg_current_wal_flush_lsn() - '0/0'" >/tmp/end
      sql 7001 "select pg_logical_emit_message(true, '', repeat('x', 2500000))"; connect 1 2
      next=$(sql 7001 'select pg_walfile_name(pg_current_wal_flush_lsn())'); crash 1 3; stop 2
      cd $(dir 7002)/pg_wal; for file in 00000002????????????????; do [[ $file < $next ]] || rm $file; done`);
    const script = String.raw`export OCF_RESKEY_{bindir=$bin,pgdata=$(dir 7002)}; set +e
      lib=/opt/ocf/lib/postgresql; for part in server data wal; do . $lib/$part.sh; done
      read_wal_end; echo $((position - $(cat /tmp/end)))`;
    // A record about running transactions may have come between
    expect(Number(await must(script))).toBeLessThan(200);
    expect(Number(await must(script))).toBeGreaterThanOrEqual(0);
  });

  test("keeps the site's slots working after a switchover", async () => {
    await prepare();
    await must("use_slots; write 1 a");
    expect(await must("slots 1; slots 3")).toBe("backup feed n2 n3\nbackup n2 n3");
    expect(await must("stop 1; echo 1005 >$cib/n2.score; elect")).toBe("n2: a");
    await must("start 1; connect 2 1 3; write 2 b; fill 2 40; connect 2 1 3; monitor 1; monitor 3");
    expect(await must("slots 1; slots 2; slots 3")).toBe(
      "backup feed n1 n3\nbackup n1 n3\nbackup n1 n3",
    );
    expect(await must("keeping 1; keeping 2; keeping 3")).toBe("backup feed\nbackup n1 n3");
    expect(await must("cat $cib/n1.db-unused-slots")).toBe("backup,feed");
    // The backup continues on the new primary
    await must(`pg pg_receivewal -n -p 7002 -S backup -D $(runuser -u postgres -- mktemp -d) &>/dev/null &
      eventually 2 "select active from pg_replication_slots where slot_name = 'backup'"
      monitor 2; monitor 1`);
    expect(await must("keeping 1; slots 1")).toBe("feed\nbackup feed n1 n3");
    await must(`sql 7002 "select pg_terminate_backend(active_pid, 9000) from pg_replication_slots
      where slot_name = 'backup'; select pg_drop_replication_slot('backup')"; monitor 2; monitor 3`);
    expect(await must("slots 3")).toBe("n1 n3");
  });

  test("drops the slot of a missing standby before the disk is full, but no other", async () => {
    await prepare();
    await must(`use_slots; stop 3; fill 1 3; mkdir -p /tmp/small
      printf '#!/bin/sh\\necho 2000000' >/tmp/small/df; chmod +x /tmp/small/df`);
    expect(await must("monitor 1; slots 1")).toBe("backup feed n2 n3");
    expect(await must("PATH=/tmp/small:$PATH monitor 1; slots 1")).toBe("backup feed n2");
    expect(await must("start 3; connect 1 3; slots 1")).toBe("backup feed n2 n3");
  });
});
