/**
 * Repairs a cluster that release 0.2.0 imported from no secret. It is not encrypted, and anyone can
 * compute both its key and its passwords for nats-server. The test follows the advice of `health`.
 */
import { expect, onTestFinished, test } from "vitest";
import { startSystemdCluster } from "./machines/cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const NODES = ["node1", "node2", "node3"];
const KEY_FILE = "/etc/quorate/keys/cluster.key";
const POLL = { timeout: 120_000, interval: 500 };

test.runIf(HAS_MACHINES)(
  "a new key and an adoption replace all computable secrets, without an outage",
  async () => {
    const cluster = await startSystemdCluster({ machines: 3, setup: "plain files", oldSecret: "" });
    onTestFinished(() => cluster.close());
    const first = cluster.machine("node1");
    const mark = cluster.events.mark();
    const advice = async (): Promise<(string | null)[]> =>
      (await cluster.status("node1")).conditions
        .filter(({ kind }) => kind === "weak-key")
        .map(({ command }) => command);

    const create = `openssl rand -hex -out ${KEY_FILE} 32`;
    await expect.poll(advice, POLL).toEqual(NODES.map(() => create));
    const early = await first.run("quorate init --adopt");
    expect(early.stderr).toMatch(/the current cluster key can be computed.*openssl rand/s);
    const key = await first.must(`${create} && cat ${KEY_FILE}`);
    const halfway = await first.run("quorate init --adopt");
    expect(halfway.stderr).toContain("the previous cluster key can be computed");
    for (const node of NODES.slice(1))
      await cluster.machine(node).must(`echo ${key.trim()} > ${KEY_FILE}`);

    await expect.poll(advice, POLL).toEqual(NODES.map(() => "quorate init --adopt"));
    for (const node of NODES) await cluster.machine(node).must("quorate init --adopt");
    await cluster.settled();
    await expect.poll(advice, POLL).toEqual([]);
    const harm = /^(?:node\.lost|fencing\.|resource\.(?:failed|stopped))/;
    expect(cluster.events.find({ after: mark }).filter(({ type }) => harm.test(type))).toEqual([]);
  },
  15 * 60_000,
);
