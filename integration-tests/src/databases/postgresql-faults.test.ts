/** The PostgreSQL agent with a full disk, a returning primary, and the remains of a restore. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const DISKS = String.raw`
own_disk() {
  for n; do
    mv $(dir 700$n){,.moved}; mkdir $(dir 700$n); mount -t tmpfs -o size=64M tmpfs $(dir 700$n)
    cp -aT $(dir 700$n){.moved,}
  done
}
# fill_disk NODE leaves no block
fill_disk() { cat /dev/zero >$(dir 700$1)/filler 2>/dev/null || true; }
# The primary n1 has the row "a", as do both standbys, and further WAL that it has not sent
run_ahead() { replicate; write 1 a; connect 1 2 3; cut_off 2; cut_off 3; write_locally 1; sql 7001 checkpoint; }
`;

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

async function prepare(names = "ANY 1 (n1, n2, n3)"): Promise<void> {
  onTestFailed(async () => {
    process.stdout.write((await sandbox.run("tail -n 30 /tmp/agent.log; grep '' $cib/*")).text);
  });
  await must(`for n in 1 2 3; do
      ! mountpoint -q $(dir 700$n) || { agent $n stop; umount -l $(dir 700$n); }
    done
    prepare '${names}'`);
}

describe.runIf(HAS_MACHINES)("the PostgreSQL agent", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(TRIO + DISKS);
    await must(FAKE_TOOLS);
  });
  afterAll(() => sandbox?.remove());

  test("prefers a standby with room to a full primary that has more WAL", async () => {
    await prepare();
    await must("own_disk 1; run_ahead; crash 1; fill_disk 1; start 1");
    expect(await must("cat $cib/n1.db-no-room; elect")).toMatch(/^0\nn[23]: a$/);
  });

  test("uses the WAL on a full disk as a witness", async () => {
    await prepare();
    await must(`own_disk 1; replicate; write 1 a; connect 1 2 3
      stop 3; agent 1 stop; fill_disk 1; start 1`);
    expect(await must("elect")).toBe("n2: a");
    const score = "connect 2 1; cat $cib/n1.score";
    expect(await must(score)).toBe("-1000000");
    expect(await must(`rm $(dir 7001)/filler; ${score}; ls $cib | grep -c room || true`)).toBe(
      "1000\n0",
    );
  });

  test.each([
    ["the proof needs its WAL", "ANY 1 (n1, n2, n3)", "crash 1 3", ""],
    ["replication is asynchronous", "", "crash 1", ""],
    ["all disks are full", "ANY 1 (n1, n2, n3)", "crash 1", "2 3"],
  ])("promotes a copy without room if %s", async (_, names, crash, others) => {
    await prepare(names);
    await must(`own_disk 1 ${others}; run_ahead; ${crash}
      for n in 1 ${others}; do fill_disk $n; truncate -s -2M $(dir 700$n)/filler; done; start 1`);
    expect(await must("cat $cib/n1.db-no-room >/dev/null; elect")).toBe("n1: a");
  });

  test("promotes a copy without room if the cluster takes no other", async () => {
    await prepare();
    await must(`own_disk 1; run_ahead; crash 1
      fill_disk 1; truncate -s -2M $(dir 7001)/filler; start 1`);
    expect(await must("notify pre 1; cat $cib/n1.score")).toBe("-1000000");
    await must("monitor 1; notify pre 1; agent 1 promote");
    expect(await must("sql 7001 'select pg_is_in_recovery()'")).toBe("f");
  });

  test("outranks the previous primary before its promotion ends", async () => {
    await prepare();
    await must("replicate; crash 1; echo 900 >$cib/n3.score; notify pre 2; agent 2 promote");
    expect(await must("start 1; favourite")).toBe("2");
  });

  test("publishes how far each waiting copy is", async () => {
    await prepare("ANY 1 (n2, n3, n4)");
    await must("replicate; cut_off 3; write 1 a; crash 1; elect");
    const lines = (await must("cat $cib/n[23].db-progress")).split("\n");
    const [ahead, behind] = lines.map((line) => Number(/^1 3 2 (\d+)$/.exec(line)?.[1]));
    expect(ahead).toBeGreaterThan(behind!);
  });

  test("lets a standby ignore recovery targets, wherever they are set", async () => {
    await prepare();
    await must(`replicate; stop 2 3
      echo "recovery_target_name='x'" >>$(dir 7002)/postgresql.conf
      printf '%s\\n' "recovery_target_time='$(sql 7001 'select now()')'" recovery_target_action=promote \
        recovery_target_timeline=current >>$(dir 7002)/postgresql.auto.conf
      start 2; OCF_RESKEY_start_opts='-c recovery_target_lsn=0/1 -c recovery_target_action=promote' start 3
      connect 1 2 3; write 1 a; write 1 b`);
    for (const node of [2, 3])
      await must(`eventually ${node} 'select pg_is_in_recovery() and count(*) = 2 from t'`);
  });

  test("refuses to start with recovery.signal, but still sees a running server", async () => {
    await prepare();
    await must("replicate; touch $(dir 7002)/recovery.signal; agent 2 monitor; stop 2");
    expect(await must("agent 2 start || echo $?; agent 2 monitor || echo $?")).toBe("2\n7");
    expect(await must("cat /tmp/agent.log")).toContain("quorate database restore db --from n2");
  });
});
