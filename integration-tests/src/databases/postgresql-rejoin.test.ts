/**
 * The recipe's agent and rejoin script, with real servers, and fakes of the cluster's tools.
 * The local server begins as the primary. Its standby on port 7001 has the primary's address.
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS } from "./postgresql-trio.ts";
import { POSTGRESQL, type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const FUNCTIONS = String.raw`${POSTGRESQL}
config=/etc/postgresql/$PGVERSION/main/postgresql.conf
follow() {
  printf '%s\n' "data_directory='$main'" "hba_file='$main/pg_hba.conf'" shared_buffers=2MB \
    logging_collector=on wal_retrieve_retry_interval=200ms \
    "primary_conninfo='host=$1 port=7001 password=x application_name=n1'" >$config
}
rejoin() { REJOIN_WAIT_SECONDS=1 timeout 50 /opt/examples/postgresql-rejoin.sh "$@"; }
agent() {
  local code=0
  env HA_SBIN_DIR=/usr/local/sbin OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=db \
    OCF_RESKEY_{bindir=$bin,pgdata=$main,start_opts="-c config_file=$config",crm_feature_set=3.16.0} \
    OCF_RA_VERSION_MAJOR=1 OCF_RESKEY_CRM_meta_{on_node=n1,master_max=1,notify=true,timeout=60000} \
    /opt/examples/postgresql-agent.sh $1 >/tmp/agent.log 2>&1 || code=$?
  cat /tmp/agent.log
  return $code
}
# The cluster has promoted the server on port 7001
record_promotion() {
  local fork=$(grep '^[0-9]' $(ls $(dir 7001)/pg_wal/*.history | tail -n 1) | tail -n 1 | cut -f 2)
  echo "generation=1 primary=n2 base=1@0/0@0 branch=2@$fork@0" >/tmp/cib/cluster.db_SYNC_STATE
}
crash() { ctl $1 stop -m immediate; }
write() { sql $1 "insert into t values ('$2')"; }
await_row() { until sql $1 "table t" | grep -qx $2; do sleep 0.2; done; }
`;

const RESET = `for port in 5432 7001; do crash $port || true; done
rm -rf $main* $(dir 7001); cp -a $(dir fresh) $main; follow 127.0.0.1
rm -f /tmp/cib/*; echo 1001 >/tmp/cib/n1.score
ctl 5432 start; sql 5432 'create table t (name text)'; standby 7001 5432`;
/** Leaves the local server crashed, with a row that its successor never got. */
const FAIL_OVER = `crash 7001; write 5432 lost; crash 5432; ctl 7001 start
  ctl 7001 promote; write 7001 new`;
/** Leaves the local server cleanly stopped, with a row that its successor never got. */
const DIVERGE = "crash 7001; write 5432 lost; ctl 5432 stop; ctl 7001 start";
const PROMOTE = "ctl 7001 promote; write 7001 new";

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);
const keptCopies = async (): Promise<number> =>
  Number(await must("ls $main/.. | grep -c main.lost || true"));

async function expectEnd(script: string, code: number, text: string): Promise<void> {
  expect(await sandbox.run(script)).toEqual({ code, text: expect.stringContaining(text) });
}

async function expectToFollow(): Promise<void> {
  await must("agent start; write 7001 later; await_row 5432 later; agent monitor");
  expect(await must("sql 5432 'table t'")).toBe("new\nlater");
}

describe.runIf(HAS_MACHINES)("a former primary", () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(FUNCTIONS);
    await must(`create fresh\n${FAKE_TOOLS}`);
  });
  beforeEach(async () => {
    await must(RESET);
  });
  afterAll(() => sandbox?.remove());

  test("that crashed is probed and stopped without an error, and starts only after a copy", async () => {
    await must(`${FAIL_OVER}; record_promotion`);
    await expectEnd("agent stop; agent monitor", 7, "");
    await expectEnd("agent start", 0, "The previous data is in");
    await expectToFollow();
  });

  test("that crashed starts with its own data while there is no primary", async () => {
    await must("crash 7001; write 5432 own; crash 5432; agent start; agent monitor");
    await must("crash 5432; agent start");
    expect(await must("sql 5432 'select name, pg_is_in_recovery() from t'")).toBe("own|t");
  });

  test("is not started during a copy", async () => {
    await must(`ctl 5432 stop; ${PROMOTE}`);
    // The copy waits for a checkpoint
    const script = `pid=$(sql 7001 "select pid from pg_stat_activity where backend_type = 'checkpointer'")
      kill -STOP $pid; trap 'kill -CONT $pid; wait' EXIT; rejoin --force &
      while [ ! -e $main.new ] && kill -0 $!; do sleep 0.2; done; agent start`;
    await expectEnd(script, 1, "needs a fresh copy");
    await expectToFollow();
  });

  test("gets a copy in a directory that only root can write", async () => {
    const restore = "trap 'chown postgres $main/..' EXIT";
    await must(`${FAIL_OVER}; ${restore}; chown root $main/..; chmod 755 $main/..; rejoin`);
    expect(await keptCopies()).toBe(1);
    await expectToFollow();
  });

  test("keeps its data after a switchover", async () => {
    await expectEnd(`ctl 5432 stop; ${PROMOTE}; rejoin`, 0, "it can follow the primary");
    await expectToFollow();
    await expectEnd("rejoin --force", 1, "PostgreSQL is running");
    await expectEnd("agent stop; rejoin", 0, "it can follow the primary");
  });

  test.each([
    { name: "past the fork", more: "" },
    {
      name: "on its own timeline with the same number",
      more: "crash 7001; agent start; ctl 5432 promote; ctl 5432 stop; ctl 7001 start",
    },
  ])("that stopped cleanly $name gets a copy", async ({ more }) => {
    await must(`${DIVERGE}\n${more}\n${PROMOTE}; rejoin`);
    expect(await keptCopies()).toBe(1);
    await expectToFollow();
  });

  test("that started before the promotion fails its monitor, and gets a copy", async () => {
    await must(`${DIVERGE}; crash 7001; : >$(dir 7001)/postgresql.auto.conf; ctl 7001 start`);
    await must(`agent start; agent monitor; ${PROMOTE}`);
    await expectEnd("agent monitor; agent monitor", 1, "has diverged");
    await expectEnd("agent stop; record_promotion; agent start", 0, "The previous data is in");
    await expectToFollow();
  });

  test("keeps every earlier copy", async () => {
    await must(`mkdir $main.lost; ${FAIL_OVER}; rejoin; rejoin --force`);
    expect(await keptCopies()).toBe(3);
  });

  test("completes a replacement that a power cut has interrupted", async () => {
    await must(`${FAIL_OVER}; rejoin; mv $main $main.new`);
    await expectToFollow();
  });

  test("copies nothing from a server in recovery", async () => {
    await expectEnd("crash 5432; rejoin", 0, "no primary answers");
    await expectEnd("rejoin --force", 1, "no primary answers");
    expect(await keptCopies()).toBe(0);
  });

  test("copies nothing from another database system", async () => {
    await must("crash 5432; crash 7001; rm -r $(dir 7001); create 7001; ctl 7001 start");
    await expectEnd("rejoin --force", 1, "another system identifier");
    expect(await keptCopies()).toBe(0);
  });

  test("counts the time that a silent address takes towards its wait", async () => {
    const script = `crash 5432; pid=$(head -n 1 $(dir 7001)/postmaster.pid)
      kill -STOP $pid; trap 'kill -CONT $pid' EXIT; rejoin`;
    await expectEnd(script, 0, "no primary answers");
  });

  test("is stopped although a backend has outlived its postmaster", async () => {
    await must(`pid=$(sql 5432 "select pid from pg_stat_activity where backend_type = 'walwriter'")
      kill -STOP $pid; kill -KILL $(head -n 1 $main/postmaster.pid); agent stop`);
    await expectEnd("agent monitor", 7, "");
  });

  test("is stopped although its settings are invalid", async () => {
    await expectEnd("sed -i s/=n1/=other/ $config; agent stop; agent monitor", 7, "");
  });

  test("with a tablespace is left for a copy by hand", async () => {
    await expectEnd(`${FAIL_OVER}; ln -s /mnt $main/pg_tblspc/1; rejoin`, 1, "has tablespaces");
    expect(await keptCopies()).toBe(0);
  });

  test.each([
    String.raw`host = 127.0.0.1 port=7001 user=r password = 'se cret\'@\\' application_name=n1`,
    String.raw`host=127.0.0.1 port=7001 user=r password=se\ cret\'@\\ application_name='n1'`,
    "postgresql://r:se%20cret'%40%5C@127.0.0.1:7001/postgres?application_name=n1",
    "postgres://[::1]:1,127.0.0.1:7001?user=r&password=se%20cret'%40%5C&sslpassword=secret&application_name=n1",
  ])("gets a copy, with no password on a command line, through %s", async (conninfo) => {
    const quoted = conninfo.replaceAll(/['\\]/g, "$&$&");
    await must(String.raw`${FAIL_OVER}; cat >>$config <<'END'
primary_conninfo='${quoted}'
END
      sql 7001 "create role r login replication password 'se cret''@\\'"
      sed -i '1i host replication r all scram-sha-256' $(dir 7001)/pg_hba.conf; ctl 7001 reload
      mkdir -p /tmp/spy; : >/tmp/commands
      printf '#!/bin/sh\necho "$*" >>/tmp/commands; exec /usr/bin/setpriv "$@"' >/tmp/spy/setpriv
      chmod +x /tmp/spy/setpriv; PATH=/tmp/spy:$PATH rejoin`);
    const commands = await must("cat /tmp/commands");
    expect(commands).toContain("pg_basebackup");
    expect(commands).not.toContain("cret");
    await expectToFollow();
  });
});
