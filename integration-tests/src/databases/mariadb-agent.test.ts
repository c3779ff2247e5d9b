/** Tests the promotion proof of `ocf:quorate:mariadb` on real servers, without a cluster. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

/** A script, and what it must print. */
type Step = readonly [script: string, output?: string];

const SITE: Step = ["create_site"];
const SAVED_DATA = "ls /run/db/1/data | grep -c quorate-lost || true";

const RECIPE = readFileSync(join(installation.root, "docs/recipes/databases.md"), "utf8");
const [, RECIPE_PRIVILEGES] = /grant (replication slave[^]*?) on /.exec(RECIPE)!;

const SCENARIOS: Readonly<Record<string, readonly Step[]>> = {
  "a new site waits for all servers, and promotes the one with the most transactions": [
    ["create_servers; each start 1 2; elect 1 2", "missing:n3 missing:n3"],
    ["start 3; insert 3 1 1; elect 1 2 3", "behind behind elected"],
    ["promote 3; echo $(each record generation primary mode standbys)", "1 n3 sync n1,n2"],
  ],
  "the replica that has received the most wins, once it has applied that": [
    SITE,
    ["lock 3; insert 1 1 5; await 2 'select count(*) from app.t' 5; cut_off 2; insert 1 6 10"],
    ["crash 1; monitor 2; ! test -e /run/cib/n2/db-promotion-wait"],
    ["elect 2 3", "behind applying"],
    ["for n in 2 3; do agent $n promote || echo refused; done", "refused\nrefused"],
    ["unlock 3; lock 2; promote 3; rows 3", "10"],
    ["monitor 2; insert 3 11 11; unlock 2; rejoin 2; rows 2", "11"],
  ],
  "a relay log survives two crashes of its server": [
    SITE,
    ["cut_off 2; lock 3; insert 1 1 5; sql 1 'create table app.u (n int)'; insert 1 6 10"],
    ["each crash 1 3; elect 2", "missing:n1,n3"],
    ["start 3; crash 3; start 3; promote 3; rows 3", "10"],
  ],
  "a replica whose relay log was deleted proves nothing, but the last primary does": [
    SITE,
    ["cut_off 2; sql 3 'stop slave sql_thread'; insert 1 1 10; crash 1"],
    ["sql 3 'stop slave; start slave'; elect 2 3", "missing:n1 missing:n1"],
    ["each crash 2 3; start 1; promote 1; rows 1", "10"],
  ],
  "restored copies prove nothing, until the loss is accepted": [
    SITE,
    ["for n in 1 3; do sql $n 'flush tables'; cp -a /run/db/$n/{data,backup}; done"],
    ["cut_off 2; insert 1 1 10; each crash 1 3"],
    ["for n in 1 3; do cp -aT /run/db/$n/{backup,data}; start $n; done"],
    ["elect 1 2 3 | grep -o 'unknown:the data of n1 was replaced' | wc -l", "3"],
    ["echo 1 >/run/cib/n2/db-accept-loss; promote 2; ! test -e /run/cib/n2/db-accept-loss"],
  ],
  "a replica whose state was deleted after a rollback proves nothing": [
    SITE,
    ["cut_off 2; insert 1 1 10; each crash 1 3; rm /run/db/3/data/quorate-state; start 3"],
    ["elect 2 3", "missing:n1 missing:n1"],
    ["start 1; promote 1; rows 1", "10"],
  ],
  "a promotion that ends right after its record still protects the earlier commits": [
    SITE,
    ["cut_off 2; insert 1 1 10; crash 1; monitor 2; ! LOSE_ANSWER=1 promote 3"],
    ["record primary; crash 3; elect 2", "n3\nmissing:n1,n3"],
    ["start 1; elect 1 2; promote 1; rows 1", "elected behind\n10"],
  ],
  "a crashed primary drops its unconfirmed commit, and follows without a new copy": [
    SITE,
    ["insert 1 1 5; each rejoin 2 3; unconfirmed 'insert into app.t values (99)'; crash 1"],
    ["monitor 3; promote 2; monitor 3; insert 2 6 10"],
    [`start 1; rejoin 1; rows 1; ${SAVED_DATA}`, "10\n0"],
  ],
  "a demotion acknowledges no waiting commit, and the diverged copy is replaced": [
    SITE,
    ["insert 1 1 5; sql 1 'create user gone'; each rejoin 2 3"],
    ["unconfirmed 'insert into app.t values (99)'; agent 1 demote; agent 1 stop"],
    ["! test -e /run/db/acknowledged"],
    ["monitor 3; promote 2; monitor 3"],
    ["sql 2 'drop user gone; create user fresh; create procedure app.p() select 7'; crash 3"],
    ["for row in 6 7 8; do insert 2 $row $row &>/dev/null & done; start 1; rejoin 1; wait"],
    [`rejoin 1; rows 1; ${SAVED_DATA}; grep -c '^(99)' /run/db/1/data/quorate-lost*`, "8\n1\n1"],
    [`sql 1 "call app.p(); select user from mysql.user where user rlike 'gone|fresh'"`, "7\nfresh"],
    ["crash 2; start 3; promote 1; rejoin 3; rows 3", "8"],
  ],
  "the monitor seeds and corrects the record, and the hour of the recipe never expires": [
    SITE,
    ["sql 1 'select @@rpl_semi_sync_master_timeout div 86400000'", "36500"],
    ["rm /run/cib/cluster/* /run/db/*/data/quorate-*; monitor_primary 1; record primary", "n1"],
    ["each rejoin 2 3; each cut_off 2 3; sql 1 'set global rpl_semi_sync_master_enabled = 0'"],
    ["insert 1 1 5; monitor_primary 1; record mode", "async"],
    ["sql 1 'set global rpl_semi_sync_master_enabled = 1'; monitor_primary 1; record mode", "sync"],
    ["crash 1; elect 2 3", "missing:n1 missing:n1"],
  ],
  "a replica that misses its primary for a moment follows it again": [
    SITE,
    ["rm /run/cib/n1/db-copy; cut_off 3; each monitor 2 3; insert 1 1 5"],
    ["monitor_primary 1; each rejoin 2 3; rows 3; record generation", "5\n2"],
  ],
  "a replica outside the cluster that confirms commits is needed for the proof": [
    SITE,
    ["sql 3 'stop slave; set global server_id = 9; start slave'; cut_off 2; insert 1 1 5"],
    ["monitor_primary 1; crash 1; monitor 3; elect 2", "missing:n1,unlisted-replica"],
  ],
  "a former replica of Debian's agent serves the position that its binary log lacked": [
    ["create_servers; each start 1 2 3"],
    [`for n in 1 2 3; do sql $n "set global gtid_slave_pos = '0-1-9'"; done`],
    ["rm /run/db/*/data/quorate-*; each start 2 3 1; promote 1; each rejoin 2 3"],
    ["cut_off 2; insert 1 1 5; crash 1; monitor 2; promote 3; rejoin 2; rows 2", "5"],
  ],
  "a server without a free connection keeps its role, but fails a probe": [
    SITE,
    ["sql 1 'set global max_connections = 10'; fill 1"],
    ["interval=10000 role=Promoted agent 1 monitor || echo $?", "8"],
    ["agent 1 monitor || echo $?", "1"],
    ["sql 2 'set global max_connections = 10'; fill 2; monitor 2"],
    ["crash 1; monitor 2 || echo $?", "1"],
  ],
  "errant transactions are reported and are no progress, but their copy is a witness": [
    SITE,
    ["insert 1 1 1; each rejoin 2 3; insert 3 101 105; monitor 3; copy 3 errant", "0-3-10"],
    ["insert 1 2 4; rejoin 2; crash 1; elect 2 3", "elected behind"],
    ["promote 2; rejoin 3; rows 3; copy 3 errant; ls /run/db/3/data | grep -c lost", "4\nnone\n1"],
  ],
  "the replay of a relay log skips no commit whose number an errant transaction has": [
    SITE,
    ["insert 3 101 101; insert 1 1 3; rejoin 2; crash 1; elect 3 2", "behind elected"],
    ["elect 3 2; rows 3; copy 3 errant", "behind elected\n1\n0-3-5"],
  ],
  "a fresh copy removes an anonymous account that the primary lacks": [
    SITE,
    [`sql 3 "set sql_log_bin = 0; create user ''@elsewhere"; touch /run/db/3/data/quorate-recopy`],
    [`rejoin 3; sql 3 "select count(*) from mysql.user where host = 'elsewhere'"`, "0"],
  ],
  "a requested copy that fails leaves the replica connected": [
    SITE,
    ["sql 1 'create table app.m (n int) engine myisam'; touch /run/db/3/data/quorate-recopy"],
    ["insert 1 1 1; rejoin 3; rows 3; grep -c InnoDB /run/db/3/data/quorate-reclone.log", "1\n1"],
  ],
  "commits that only a copy with errant transactions has received are awaited": [
    SITE,
    ["cut_off 2; insert 3 101 105; insert 1 1 3; crash 1"],
    ["elect 2 3", "missing:n1 unknown:it has errant transactions (0-3-9)"],
    ["start 1; promote 1; rows 1", "3"],
  ],
  "scheduled events run only on the primary": [
    ["create_servers; configure event-scheduler=ON; start_site"],
    ["for n in 1 2; do sql $n 'select @@event_scheduler'; done", "ON\nOFF"],
    ["sql 1 'create event app.e on schedule every 1 second do replace app.t values (1)'"],
    [
      "await 2 'select count(*) from app.t' 1; agent 1 demote; sql 1 'select @@event_scheduler'",
      "OFF",
    ],
    ["monitor 3; promote 2; agent 1 stop; start 1; sleep 2; rejoin 1; copy 1 errant", "none"],
    [SAVED_DATA, "0"],
  ],
  "a replica that is made writable fails, unless the primary has ended before": [
    SITE,
    ["sql 2 'set global read_only = 0'; agent 2 monitor || echo $?; record primary", "9\nn1"],
    ["agent 2 demote; insert 1 1 1; each rejoin 2 3; cut_off 3; insert 1 2 2; rejoin 2"],
    ["sql 1 shutdown; while [ -e /run/db/1/pid ]; do sleep 0.2; done; agent 1 monitor || true"],
    ["sql 3 'set global read_only = 0'; agent 3 monitor || echo $?", "9"],
    ["sql 2 'set global read_only = 0'; agent 2 monitor || echo $?; record primary", "8\nn2"],
    ["record mode", "sync"],
  ],
  "without a proven promotion, a diverged copy is replaced only on request, and in its turn": [
    SITE,
    ["rm /run/cib/cluster/*; monitor_primary 1; insert 3 101 101; each monitor 2 3 3"],
    ["record unproven; copy 3 diverged; rows 3", "1\n1\n1"],
    ["echo replica=2 copying=1 >/run/cib/n2/db-copy; touch /run/db/3/data/quorate-recopy"],
    ["each monitor 3 3; copy 3 attempts; rows 3", "0\n1"],
    ["monitor 2; rejoin 3; rows 3; cat /run/cib/n3/db-copy", "0\nid=3 replica=2"],
  ],
  "replication uses TLS, and needs few privileges": [
    [
      `create_servers; echo root >/run/db/admin; cd /run/db
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout key -out cert 2>/dev/null
      chown mysql key; configure ssl-key=/run/db/key ssl-cert=/run/db/cert; start_site`,
    ],
    [
      `sql 1 "revoke all on *.* from replicator; grant ${RECIPE_PRIVILEGES} on *.* to replicator require ssl"`,
    ],
    ["sql 1 'create view app.v as select 1; create procedure app.p() select 7'"],
    ["insert 1 1 3; touch /run/db/3/data/quorate-recopy; rejoin 3; sql 3 'call app.p()'", "7"],
    ["rejoin 2; crash 1; monitor 2; promote 3; rejoin 2; insert 3 4 4; rejoin 2; rows 2", "4"],
  ],
  "an asynchronous site promotes its last server": [
    ["create_site 0; record mode", "async"],
    ["each crash 1 3; promote 2; insert 2 1 1; rows 2", "1"],
  ],
};

describe.runIf(HAS_MACHINES)("ocf:quorate:mariadb", { timeout: 300_000 }, () => {
  let sandbox: ServerSandbox;
  beforeAll(async () => {
    const functions = readFileSync(join(import.meta.dirname, "mariadb-sandbox.sh"), "utf8");
    sandbox = await startServerSandbox(functions);
    await sandbox.must("install_site");
  });
  afterAll(() => sandbox?.remove());

  test.each(Object.entries(SCENARIOS))("%s", async (_, steps) => {
    onTestFailed(async () => {
      const logs = "grep -r . /run/cib; tail /run/db/{,*/,*/data/}{*.log,quorate-state}";
      process.stdout.write(`${(await sandbox.run(logs)).text}\n`);
    });
    for (const [script, output = ""] of steps)
      expect({ script, output: await sandbox.must(script) }).toEqual({ script, output });
    // Perl's warnings
    expect(await sandbox.must("cat /run/db/agent.log")).not.toMatch(/ line \d+/);
  });
});
