/** Two nodes and a witness, set up with `quorate init` and `quorate join --witness`. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";

const LIMIT_MS = 15 * 60_000;
const COMMAND_MS = 240_000;
const WITNESS = "node3";

describe.runIf(HAS_MACHINES)("a witness", { timeout: LIMIT_MS }, () => {
  let cluster: ObservedCluster;
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3 }));
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  const on = (node: string, command: string): Promise<string> =>
    cluster.machine(node).must(command, COMMAND_MS);
  const leaveState = async (): Promise<string> =>
    (await on(WITNESS, "systemctl show -P SubState quorate-leave")).trim();

  test("joins, and counts as healthy", async () => {
    const output = await on("node1", "quorate init --cluster web");
    const [join, command, token] = /(quorate join \S+) --token (\S+)/.exec(output)!;
    const piped = await on("node2", `echo ${token} | ${command} --token -`);
    expect(piped).toContain("node2 has joined the cluster web");
    expect(await on(WITNESS, `${join} --witness`)).toContain("Online: node1, node2, node3");
    expect((await cluster.status(WITNESS)).votes).toMatchObject({ present: 3, expected: 3 });
    await on("node1", "quorate wait healthy --timeout 2min");
    expect(await on("node1", "crm_mon -s || true")).not.toContain("offline node");
    await expect.poll(leaveState, { timeout: COMMAND_MS, interval: 1_000 }).toBe("exited");
  });

  test("stops and starts without a failed unit", async () => {
    await on(WITNESS, "systemctl stop quorate.target");
    expect(await leaveState()).toBe("dead");
    await on(WITNESS, "systemctl start quorate.target");
    await on(WITNESS, "quorate wait healthy --timeout 2min");
    await expect.poll(leaveState, { timeout: COMMAND_MS, interval: 1_000 }).toBe("exited");
  });
});
