/**
 * Runs `quorate init --adopt` on a cluster that was set up with hand-written configuration files,
 * while a client sends requests.
 */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { type SystemdCluster, startSystemdCluster } from "./machines/cluster.ts";

const LIMIT_MS = 15 * 60_000;
const NODES = ["node1", "node2", "node3"];
const GAP_MS_MAX = 1_000;

describe.runIf(HAS_MACHINES)("a cluster configured in files", { timeout: LIMIT_MS }, () => {
  let cluster: SystemdCluster;
  beforeEach(async () => {
    cluster = await startSystemdCluster({ machines: 3, setup: "plain files" });
  }, LIMIT_MS);
  afterEach(() => cluster?.close());

  const runAsRoot = async (node: string, command: string): Promise<string> => {
    const { code, stdout, stderr } = await cluster.machine(node).run(command);
    if (code === 0) return stdout;
    throw new Error(`${node}: ${command}: exit code ${code}\n${stdout}${stderr}`);
  };
  const adopt = async (node: string): Promise<string> => {
    const startMs = performance.now();
    const output = await runAsRoot(node, "quorate init --adopt");
    process.stdout.write(`${node}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s\n`);
    return output;
  };
  const isEncrypted = async (): Promise<void> => {
    for (const node of NODES) {
      // The control port and the bus use TLS, and the files of the old bus are gone
      const bus = await runAsRoot(
        node,
        `openssl s_client -connect 127.0.0.1:7421 </dev/null 2>&1 | grep -c 'BEGIN CERT'
        ls /etc/quorate/nats-server.conf /var/lib/quorate/former-bus.json 2>/dev/null
        grep -c 'tls {' /run/quorate-bus/nats-server.conf`,
      );
      expect([node, bus]).toEqual([node, "1\n2\n"]);
      const status = (): Promise<string> => runAsRoot(node, "quorate status");
      const wrong = /not encrypted|being taken over|does not answer/;
      await expect.poll(status, { timeout: 30_000 }).not.toMatch(wrong);
    }
  };

  test("is adopted node by node, without an outage", async () => {
    await runAsRoot("node1", "echo QUORATE_NATS_USER=quorate > /etc/quorate/environment");
    const own = await cluster.machine("node1").run("quorate init --adopt");
    expect(own.stderr).toContain("QUORATE_NATS_USER is set for the services");
    await runAsRoot("node1", "rm /etc/quorate/environment");
    cluster.pollingClient.forget();
    const mark = cluster.events.mark();
    expect(await adopt("node1")).toContain("Run the same command on node2, node3");
    await cluster.settled();
    expect(await runAsRoot("node3", "quorate status")).toContain(
      "`quorate init --adopt` on node2, node3",
    );
    const early = await cluster.machine("node1").run("quorate token");
    expect(early.stderr).toContain("run `quorate init --adopt` on node2, node3 first");
    await runAsRoot("node2", "sed -i 's/port: 7694/port: 7695/' /etc/quorate/quorate.yaml");
    const other = await cluster.machine("node2").run("quorate init --adopt");
    expect(other.stderr).toMatch(/differs from that of the first adopted node.*7695/s);
    await runAsRoot("node2", "sed -i 's/port: 7695/port: 7694/' /etc/quorate/quorate.yaml");
    await adopt("node2");
    expect(await adopt("node3")).toMatch(/quorate join 10\.77\.0\.\d+:7421 --token \S+/);
    await cluster.settled();
    await isEncrypted();
    await runAsRoot("node2", "quorate keys rotate");
    await cluster.settled();
    const gapMs = cluster.pollingClient.longest()?.ms ?? 0;
    process.stdout.write(`the client waited ${(gapMs / 1_000).toFixed(1)} s\n`);
    expect(gapMs).toBeLessThan(GAP_MS_MAX);
    expect(cluster.fencings()).toEqual([]);
    const reported = cluster.events.find({ after: mark }).map(({ type: kind }) => kind);
    expect(
      reported.filter((kind) => /^node\.lost|^resource\.(?:failed|stopped)/.test(kind)),
    ).toEqual([]);
    expect(await adopt("node3")).toContain("quorate join");
  });

  test("a node that was off when the others left the old bus reconnects to them", async () => {
    await adopt("node1");
    await adopt("node2");
    await cluster.machine("node2").shutDown();
    await adopt("node3");
    await cluster.machine("node2").powerOn();
    await cluster.settled();
    await isEncrypted();
    expect(cluster.fencings()).toEqual([]);
  });
});
