/** The node attribute that the PostgreSQL agent sets for a read-only address. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const READABLE = String.raw`
export OCF_RESKEY_readable_attribute=db-readable
values() { for n in 1 2 3; do cat $cib/n$n.db-readable 2>/dev/null || echo -; done | xargs; }
# age NODE: its last goal was set a minute ago
age() {
  local file=$(echo /run/postgresql-rejoin*700$1.lock.readable) since goal
  read since goal <$file; echo $((since - 60)) $goal >$file
}
`;

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

describe.runIf(HAS_MACHINES)("readable_attribute", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(TRIO + READABLE);
    await must(`${FAKE_TOOLS}\nprepare 'ANY 1 (n1, n2, n3)'; replicate; monitor 2; monitor 3`);
  }, 120_000);
  afterAll(() => sandbox?.remove());

  test("is 1 on the primary, and 2 on standbys that have been idle", async () => {
    expect(await must("age 2; monitor 2; values")).toBe("1 2 2");
  });

  test("outlasts a short lag, and returns only when a long one has ended", async () => {
    await must(`sql 7002 'select pg_wal_replay_pause()'
      eventually 2 "select pg_get_wal_replay_pause_state() = 'paused'"`);
    expect(await must("write 1 a; monitor 2; monitor 2; values")).toBe("1 2 2");
    expect(await must("age 2; monitor 2; values; monitor 2; values")).toBe("1 - 2\n1 - 2");
    expect(await must("sql 7002 'select pg_wal_replay_resume()'; monitor 2; values")).toBe("1 2 2");
  });

  test("ends with a stop, and returns after a start without a monitor", async () => {
    expect(await must("stop 2; values")).toBe("1 - 2");
    const wait = "for try in $(seq 100); do [ -e $cib/n2.db-readable ] || sleep 0.1; done";
    expect(await must(`start 2; ${wait}; values`)).toBe("1 2 2");
  });

  test("ends when the standby stays cut off from the primary", async () => {
    expect(await must("cut_off 3; monitor 3; values")).toBe("1 2 2");
    expect(await must("age 3; monitor 3; values; connect 1 3; monitor 3")).toMatch(/^1 2 -/);
  });

  test("stays on the standbys through an election, and is 1 after the promotion", async () => {
    await must("agent 1 demote; echo >$cib/n1.role");
    expect(await must("notify pre 2; age 3; monitor 3; values")).toBe("- 2 2");
    await must("agent 2 promote; echo Promoted >$cib/n2.role; notify post 2; monitor 3");
    const wait = "for try in $(seq 100); do grep -q 1 $cib/n2.db-readable || sleep 0.1; done";
    expect(await must(`${wait}; values`)).toBe("- 1 2");
  });
});
