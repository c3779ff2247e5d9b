/** The PostgreSQL agent after somebody has promoted a server by hand. */
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const FUNCTIONS = String.raw`${TRIO}
probe() { agent $1 monitor && echo 0 || echo $?; }
check() { agent $1 monitor interval=1000 role=$2 && echo 0 || echo $?; }
recorded() { grep -o 'primary=n.' $cib/cluster.db_SYNC_STATE; }
`;

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

describe.runIf(HAS_MACHINES)("a PostgreSQL server promoted by hand", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(FUNCTIONS);
    await must(FAKE_TOOLS);
  });
  beforeEach(async () => {
    onTestFailed(async () => {
      process.stdout.write((await sandbox.run("tail -n 30 /tmp/agent.log; grep '' $cib/*")).text);
    });
    await must("prepare 'ANY 1 (n1, n2, n3)'; replicate; write 1 a");
  });
  afterAll(() => sandbox?.remove());

  test("fails, leaves the record alone, and loses the next election", async () => {
    await must("ctl 7003 promote; write_locally 3; write 1 b");
    expect(await must("check 3 Unpromoted; probe 3; recorded")).toBe("9\n9\nprimary=n1");
    expect(await must("agent 3 promote || echo $?")).toBe("9");
    expect(await must("agent 3 demote; crash 1; echo 1005 >$cib/n3.score; elect")).toBe("n2: a b");
  });

  test("is no candidate if it was started without standby.signal", async () => {
    await must(`ctl 7003 stop; rm $(dir 7003)/standby.signal; ctl 7003 start; write_locally 3
      write 1 b`);
    expect(await must("check 3 Unpromoted")).toBe("9");
    expect(await must("agent 3 demote; crash 1; elect")).not.toMatch(/^n\d:/);
    expect(await must("start 1; elect")).toMatch(/^n[12]: a b$/);
  });

  test("does not follow the primary again, even if no monitor has seen it", async () => {
    await must(`ctl 7003 stop; rm $(dir 7003)/standby.signal; ctl 7003 start; write_locally 3
      ctl 7003 stop`);
    expect(await must("start_after_job 3; ls -d $(dir 7003).*")).toContain("7003.lost-");
  });

  test("does not follow another that has forked at the same position", async () => {
    await must(`stop 1; for n in 2 3; do ctl 700$n promote; write_locally $n; done
      for n in 2 3; do check $n Unpromoted; agent $n demote; done`);
    const [, winner] = /^n([23]): a$/.exec(await must("elect"));
    const loser = 5 - Number(winner);
    expect(await must(`route ${winner} ${loser}; check ${loser} Unpromoted`)).toBe("1");
  });

  test.each([
    ["stopped", "true", "7"],
    ["a standby", "runuser -u postgres touch $(dir 7001)/standby.signal; ctl 7001 start", "0"],
  ])("is adopted if the old primary is %s and has no more WAL", async (_, restart, code) => {
    await must(`ctl 7001 stop; ctl 7002 promote; route 2 2; ${restart}; echo >$cib/n1.role`);
    expect(await must("probe 1; probe 2; recorded")).toBe(`${code}\n8\nprimary=n2`);
    expect(await must("cat $cib/n2.score; grep -c unproven $cib/*_STATE || true")).toBe("1001\n0");
  });

  test("is not adopted if it lacks WAL of the stopped primary", async () => {
    await must("cut_off 2; write 1 b; ctl 7001 stop; ctl 7002 promote");
    expect(await must("probe 1; probe 2; recorded")).toBe("7\n9\nprimary=n1");
  });

  test("keeps its commits in an election if it has all earlier ones", async () => {
    await must(`crash 1; for n in 2 3; do eventually $n 'select count(*) = 1 from t'; done
      ctl 7002 promote; route 2 3; write 2 b`);
    expect(await must("check 2 Unpromoted; agent 2 demote; start 1")).toBe("9");
    expect(await must("elect")).toMatch(/^n[23]: a b$/);
  });

  test("is not overwritten from a primary that the cluster has only found", async () => {
    await must("ctl 7003 promote; write_locally 3; stop 3; rm $cib/*_STATE; monitor 1");
    expect(await must("agent 3 start || tail -n 1 /tmp/agent.log")).toContain("is not replaced");
    expect(await must("rejoin 3 || true")).toContain("it may have commits that the primary lacks");
    expect(await must("rejoin 3 --force")).toContain("The previous data is in");
  });

  test("is copied only in its turn, which ends also after a failure", async () => {
    await must("ctl 7003 promote; stop 3; echo 1 >$cib/n2.db-copying");
    const script = `ln -s /mnt $(dir 7003)/pg_tblspc/1; rejoin 3 >/tmp/rejoin.log 2>&1 &
      until grep -qs Waiting /tmp/rejoin.log; do kill -0 $!; sleep 0.2; done
      rm $cib/n2.db-copying; wait $! || cat /tmp/rejoin.log; ! ls $cib | grep copying`;
    expect(await must(script)).toContain("has tablespaces");
    expect(await must("rm $(dir 7003)/pg_tblspc/1; rejoin 3")).toContain("The previous data is in");
  });
});
