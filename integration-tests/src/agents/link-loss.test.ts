/** Tests the documented use of `check_link_status`, on a network that carries no cluster traffic. */
import { expect, onTestFinished, test } from "vitest";
import { KIND, STEP_TIMEOUT_MS, startTestCluster } from "../testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const POLL = { timeout: STEP_TIMEOUT_MS, interval: 500 };
const CREATE = `resource create front ocf:quorate:IPaddr2 ip=192.0.2.9 cidr_netmask=24 nic=svc0
  check_link_status=true link_grace_period=1 op monitor interval=2s
  meta failure-timeout=5s resource-stickiness=100`;

test.runIf(KIND === "namespaces")(
  "an address leaves a pulled cable, and returns after a restart of the switch",
  async () => {
    const cluster = await startTestCluster({ nodes: 3, groups: 1 });
    onTestFinished(() => cluster.close());
    const runOn = (nodes: readonly string[], script: string): Promise<string[]> =>
      Promise.all(
        nodes.map(async (node) => {
          const { code, stdout, stderr } = await cluster.machine(node).run(script);
          expect(code, stderr).toBe(0);
          return stdout;
        }),
      );
    const holders = async (): Promise<string[]> => {
      const shown = await runOn(NODES, "ip addr show to 192.0.2.9");
      return NODES.filter((_, at) => shown[at] !== "");
    };
    await runOn(NODES, "ip link add svc0 up type veth peer name port0 && ip link set port0 up");
    const created = await cluster.cli("node1", ...CREATE.split(/\s+/));
    expect(created).toMatchObject({ code: 0, stderr: "" });
    await expect.poll(holders, POLL).toHaveLength(1);

    const first = await holders();
    await runOn(first, "ip link set port0 down");
    await expect.poll(holders, POLL).toEqual([expect.not.stringMatching(first[0]!)]);

    await runOn(NODES, "ip link set port0 down");
    const bans = async (): Promise<number> => {
      const status = JSON.stringify(await cluster.client("node1").cibQuery("status"));
      return status.match(/fail-count-front#start_0/g)?.length ?? 0;
    };
    await expect.poll(bans, POLL).toBe(NODES.length);
    expect(await holders()).toEqual([]);
    await runOn(NODES, "ip link set port0 up");
    await expect.poll(holders, POLL).toHaveLength(1);
    expect(cluster.switchings).toEqual([]);
  },
);
