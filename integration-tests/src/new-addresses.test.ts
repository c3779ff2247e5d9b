/** Changes the node addresses of a running cluster with `quorate network`. Nothing may restart. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1, programs: "services" });
});
afterAll(() => cluster?.close());

const nodes = (): string[] => [...cluster.machines.keys()];

let since: Awaited<ReturnType<typeof processIds>>;
let mark: ReturnType<TestCluster["events"]["mark"]>;
beforeAll(async () => {
  since = await processIds();
  for (const ids of since) expect(ids.split("\n").length).toBeGreaterThanOrEqual(6);
  mark = cluster.events.mark();
});

/** After each test: no node was fenced or lost, and no resource or service restarted. */
afterEach(async () => {
  const events = cluster.events
    .find({ after: mark })
    .map(({ type, message }) => `${type} ${message}`);
  expect(events.filter((text) => /^(?:node|fencing|resource|dc|quorum)\./.test(text))).toEqual([]);
  expect([cluster.switchings, cluster.owners.conflicts()]).toEqual([[], []]);
  expect(await processIds()).toEqual(since);
});

/** Process ids of the services and the nats-server of each node. */
async function processIds(): Promise<readonly string[]> {
  const found = nodes().map((node) =>
    cluster.machine(node).run("pgrep -x 'quorate-.*|nats-server'"),
  );
  return (await Promise.all(found)).map(({ stdout }) => stdout.trim());
}

async function network(...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli("node1", "network", ...words);
  expect([code, stderr]).toEqual([0, ""]);
  return stdout;
}

/** Waits until every node reaches every other node on exactly these links. */
async function waitForLinks(...links: readonly string[]): Promise<void> {
  await cluster.until(
    `all to be heard on ${links.join(", ")}`,
    async () => {
      const seen = await Promise.all(nodes().map((node) => cluster.status(node)));
      return seen.every(({ node: self, nodes: known }) =>
        known
          .filter(({ name }) => name !== self)
          .every(({ links: own }) => {
            const up = own.filter((link) => link.up).map(({ name }) => name);
            return own.length === links.length && links.every((link) => up.includes(link));
          }),
      );
    },
    STEP_TIMEOUT_MS,
  );
}

const onMachine = async (node: string, script: string): Promise<void> => {
  const done = await cluster.machine(node).run(script);
  expect(done, done.stderr).toMatchObject({ code: 0 });
};

// Skipped without root and private namespaces
test.skipIf(KIND !== "namespaces")(
  "a node with one link needs the new address before the old one is removed",
  async () => {
    // Without this setting, deleting the primary address of a subnet also deletes its other
    // addresses
    const keep = "echo 1 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries";
    for (const node of nodes()) await onMachine(node, keep);
    const refused = await cluster.cli("node1", "network", "set", "node3", "10.77.0.53");
    expect(refused.code).toBe(107);
    expect(refused.stderr).toContain("node3 has no other working link");
    await onMachine("node3", "ip addr add 10.77.0.53/24 dev eth0");
    expect(await network("set", "node3", "10.77.0.53")).toContain(
      "node3 is reachable at 10.77.0.53",
    );
    await onMachine("node3", "ip addr del 10.77.0.3/24 dev eth0");
    await waitForLinks("udp:lan", "nats");
    await cluster.settled();
  },
  2 * STEP_TIMEOUT_MS,
);

test.skipIf(KIND !== "namespaces")(
  "adds a second link, changes a node's address and removes the first link",
  async () => {
    await waitForLinks("udp:lan", "nats");
    const second = ["10.78.0.1", "10.78.0.2", "10.78.0.3"];
    const places = nodes().map((node, at) => `${node}=${second[at]}`);
    // Configure the new link before the machines have IP addresses on that link
    expect(await network("add-link", "udp:san", ...places)).toContain("new link udp:san");
    for (const [at, node] of nodes().entries()) {
      await onMachine(node, `ip addr add ${second[at]}/24 dev eth0`);
    }
    await waitForLinks("udp:lan", "udp:san", "nats");

    const previous = cluster.machine("node2").place.address;
    const next = "10.77.0.52";
    expect(await network("set", "node2", next)).toContain(`node2: ${previous} becomes ${next}`);
    await onMachine(
      "node2",
      `ip addr add ${next}/24 dev eth0 && ip addr del ${previous}/24 dev eth0`,
    );
    await waitForLinks("udp:lan", "udp:san", "nats");
    expect(await network("show")).toContain(next);

    await network("remove-link", "udp:lan");
    await waitForLinks("udp:san", "nats");
    await sleep(2_000); // long enough to detect any breakage
    await cluster.settled();
  },
  4 * STEP_TIMEOUT_MS,
);

test.skipIf(KIND !== "namespaces")("refuses to remove a node's only link", async () => {
  const refused = await cluster.cli("node1", "network", "remove-link", "udp:san");
  expect(refused.code).toBe(64);
  expect(refused.stderr).toContain("udp:san is the last link of node1, node2, node3");
});
