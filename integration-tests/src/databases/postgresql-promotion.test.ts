/** Which PostgreSQL server the agent promotes: docs/internals/postgresql-proof.md. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const QUORUM = "ANY 1 (n1, n2, n3)";
/** Only n1 and n2 have the row. */
const COMMIT = "replicate; cut_off 3; write 1 a";
const RECORD = "cat $cib/cluster.db_SYNC_STATE";

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

async function prepare(names: string = QUORUM): Promise<void> {
  onTestFailed(async () => {
    process.stdout.write((await sandbox.run("tail -n 30 /tmp/agent.log; grep '' $cib/*")).text);
  });
  await must(`prepare '${names}'`);
}

describe.runIf(HAS_MACHINES)("the PostgreSQL agent", () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(TRIO);
    await must(FAKE_TOOLS);
  });
  afterAll(() => sandbox?.remove());

  test.each(["ANY 1 (*)", "*", "n1, n2, n3", "any 1 (n2,n3)", 'FIRST 1 ("n2", N3)'])(
    "with %s, a lone standby waits for a server that has the commit",
    async (names) => {
      await prepare(names);
      expect(await must(`${COMMIT}; crash 1 2; elect`)).toBe("n3 waits: missing:n1,n2");
      expect(await must("start 2; elect")).toBe("n2: a");
    },
  );

  test("promotes a lone standby that had to acknowledge every commit", async () => {
    await prepare("2 (n1, n2, n3)");
    expect(await must("replicate; write 1 a; crash 1 2; elect")).toBe("n3: a");
  });

  test("promotes the last primary alone", async () => {
    await prepare();
    expect(await must(`${COMMIT}; crash 1 2 3; start 1; elect`)).toBe("n1: a");
  });

  test("first promotes the source of a new site's data, and records it", async () => {
    await prepare();
    expect(await must("start 2 3; elect")).toMatch(/^n2 waits: unknown:.*\nn3 waits: unknown:/);
    expect(await must("start 1; elect")).toBe("n1:");
    expect(await must(RECORD)).toMatch(/^generation=1 primary=n1 mode=sync standbys=n2,n3 acks=1 /);
  });

  test("seeds the record at an upgrade, and elects together with PAF", async () => {
    await prepare();
    await must(`touch $cib/n{1,2,3}.paf; ${COMMIT}; rm $cib/n{1,3}.paf; monitor 1`);
    expect(await must(RECORD)).toContain("primary=n1 mode=sync standbys=n2,n3 acks=1");
    expect(await must("crash 1; echo 1005 >$cib/n3.score; elect")).toBe("n2: a");
    // PAF has not recorded that promotion
    const outdated = "connect 2 3; write 2 b; crash 2 3; start 1; elect";
    expect(await must(outdated)).toBe("n1 waits: missing:n2,n3");
    expect(await must("start 3; elect")).toBe("n3: a b");
  });

  test("follows the primary's setting, not the standby's", async () => {
    await prepare("");
    await must(`replicate; configure 1 "synchronous_standby_names='${QUORUM}'"; monitor 1`);
    expect(await must("cut_off 3; write 1 a; crash 1 2; elect")).toBe("n3 waits: missing:n1,n2");
  });

  test("fails over to a lone asynchronous standby", async () => {
    await prepare("");
    expect(await must(`${COMMIT}; crash 1 2; elect`)).toBe("n3:");
    expect(await must(RECORD)).toContain("primary=n3 mode=async");
  });

  test.each([
    ["accept-loss", "echo 1 >$cib/n3.db-accept-loss"],
    ["the manual override", `configure 3 "synchronous_standby_names=''"; echo 1 >$cib/n3.score`],
  ])("promotes without a proof after %s", async (_, override) => {
    await prepare();
    const stale = "echo 0 >$cib/n3.db-accept-loss";
    expect(await must(`${COMMIT}; crash 1 2; ${stale}; elect`)).toBe("n3 waits: missing:n1,n2");
    expect(await must(`${override}; elect`)).toBe("n3:");
    expect(await must("ls $cib")).not.toMatch(/accept-loss|promotion-wait/);
  });

  test("tells apart two promotions to the same timeline at the same position", async () => {
    await prepare();
    expect(await must("replicate; agent 1 stop; rm $cib/n1.role; elect")).toBe("n2:");
    await must(`write_locally 2; crash 2; start 1; echo 1005 >$cib/n1.score`);
    expect(await must("elect")).toBe("n1:");
    await must("connect 1 3; write 1 a; crash 1; start 2");
    expect(await must("elect")).toMatch(/^n2 waits: missing:n1\nn3 waits: missing:n1/);
    expect(await must("start 1; elect")).toMatch(/^n[13]: a$/);
    await must("route $(favourite) 2; ! monitor 2; grep 'has diverged' /tmp/agent.log");
  });

  test("recognises an abandoned timeline after it has fetched a later history", async () => {
    await prepare();
    await must(`replicate; agent 1 stop; rm $cib/n1.role; elect; crash 2
      start 1; echo 1005 >$cib/n1.score; elect; write_locally 1; crash 1; start 1 2; elect
      cp -a $(dir 7001)/pg_wal/00000004.history $(dir 7002)/pg_wal; route 1 2`);
    expect(await must("monitor 2 || cat /tmp/agent.log")).toContain("has diverged");
  });

  test("does not forget earlier commits when no standby has followed the last primary", async () => {
    await prepare("ANY 1 (n2, n3)");
    expect(await must(`${COMMIT}; crash 1; elect`)).toBe("n2: a");
    expect(await must("crash 2; elect")).toBe("n3 waits: missing:n2");
    expect(await must("start 1; elect")).toBe("n1: a");
  });

  test("recovers from a promotion that was cut short after its record", async () => {
    await prepare();
    await must(`${COMMIT}; crash 1; notify pre 2; pid=$(replayer 2); kill -STOP $pid
      ! agent 2 promote timeout=2000; kill -KILL $pid; agent 2 stop; rm $cib/n2.role`);
    expect(await must(RECORD)).toContain("generation=2 primary=n2");
    expect(await must("elect")).toBe("n3 waits: missing:n2,n1");
    expect(await must("start 2; elect")).toBe("n2: a");
  });

  test.each([1, 2])("does not trust n%i after a restore from a backup", async (restored) => {
    await prepare();
    await must(`replicate; data=$(dir 700${restored})
      pg pg_basebackup -N -c fast -p 700${restored} -D $data.backup
      cut_off 3; write 1 a; crash 1 2; rm -r $data; mv $data.backup $data; start ${restored}`);
    expect(await must("elect")).toContain("n3 waits: missing:n1,n2");
    expect(await must(`start ${3 - restored}; elect`)).toBe(`n${3 - restored}: a`);
  });

  test.each([
    { mark: "", want: /^n[23]:$/ },
    { mark: ": >$data/quorate.identity", want: /n3 waits: missing:n1,n2/ },
  ])("trusts a disk that was rolled back until it is marked: $mark", async ({ mark, want }) => {
    await prepare();
    // The rollback of a snapshot keeps the control file's inode and birth time
    await must(`replicate; data=$(dir 7002); stop 2; cp -a $data $data.snapshot
      start 2; connect 1 2; cut_off 3; write 1 a; crash 1 2
      find $data -type f ! -name pg_control -delete; cp -aT $data.snapshot $data
      ${mark}
      start 2`);
    expect(await must("elect")).toMatch(want);
  });

  test("waits for a slow replay without a failed operation", async () => {
    await prepare();
    await must(`replicate; cut_off 3; sql 7002 'select pg_wal_replay_pause()'
      eventually 2 "select pg_get_wal_replay_pause_state() = 'paused'"
      kill -STOP $(replayer 2); write 1 a; crash 1`);
    const waiting = await must("pid=$(replayer 2); elect; kill -CONT $pid");
    expect(waiting).toBe("n2 waits: applying\nn3 waits: missing:n2");
    expect(await must("elect")).toBe("n2: a");
  });

  test("stops a server whose replay hangs before the timeout", async () => {
    await prepare();
    await must("start 2; kill -STOP $(replayer 2); agent 2 stop timeout=3000");
    expect((await sandbox.run("agent 2 monitor")).code).toBe(7);
  });

  test("gives the best standby the best score", async () => {
    await prepare();
    const scores = await must(`replicate; pid=$(sql 7002 'select pid from pg_stat_wal_receiver')
      kill -STOP $pid; write 1 a; monitor 1; kill -CONT $pid; cat $cib/n?.score`);
    expect(scores).toBe("1001\n990\n1000");
  });

  test("connects a standby to the new primary without its retry interval", async () => {
    await prepare();
    await must(`replicate; configure 3 "wal_retrieve_retry_interval='1h'"; crash 1`);
    expect(
      await must(
        "elect; route 2 3; eventually 3 'select true from pg_stat_wal_receiver where received_tli = 3'",
      ),
    ).toBe("n2:");
  });

  test("lets no diverged standby acknowledge a commit", async () => {
    await prepare();
    await must(`replicate; cut_off 2; cut_off 3; write_locally 1; crash 1`);
    expect(await must("elect; start 1; route 2 1")).toBe("n2:");
    const commit = `timeout 5 runuser -u postgres -- $bin/psql -p 7002 -c "insert into t values ('a')"`;
    expect((await sandbox.run(commit)).code).toBe(124);
  });

  test("replaces the data of a standby whose next WAL is gone", async () => {
    await prepare();
    await must(`${COMMIT}; configure 1 wal_keep_size=0
      for row in b c d; do sql 7001 'select pg_switch_wal()'; write 1 $row; sql 7001 checkpoint; done
      monitor 1; route 1 3; for try in 1 2 3 4; do monitor 3 || break; done; agent 3 stop`);
    expect(await must("start_after_job 3; ls -d $(dir 7003).*")).toContain("7003.lost-");
  });

  test("leaves alone another program that has the id in a stale pid file", async () => {
    await prepare();
    const script = `setpriv --reuid postgres --regid postgres --clear-groups sleep 60 &>/dev/null &
      echo $! >$(dir 7001)/postmaster.pid; agent 1 monitor || echo $?; agent 1 stop
      start 1; kill $!`;
    expect(await must(script)).toBe("7");
  });
});
