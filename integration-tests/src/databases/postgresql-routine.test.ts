/** The PostgreSQL agent during an administrator's routine work. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const FUNCTIONS = String.raw`${TRIO}
stop() { for n; do agent $n stop; rm $cib/n$n.role; done; }
append() { for n in 1 2 3; do printf '%s\n' "$@" >>$(dir 700$n)/postgresql.conf; done; }
`;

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
    sandbox = await startServerSandbox(FUNCTIONS);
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
    expect(await must(set("remote_apply"))).toBe("mode=sync");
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
});
