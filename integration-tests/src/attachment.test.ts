/**
 * A service runs where its clients can reach it. Each node has a second card, eth1, on the clients'
 * switch. This process is the client and the router there. The tests build on each other, because
 * a link that has returned attracts no running service for a while.
 */
import { createConnection } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ip } from "./testbed/bridge.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const [SWITCH, ROUTER, ADDRESS, PORT] = ["clients0", "10.78.0.254", "10.78.0.100", 5_006];
const ASK_MS = 200;
/** A server that answers with its machine's name. It daemonizes once it listens. */
const SERVE = `
  use Socket;
  socket(my $s, AF_INET, SOCK_STREAM, 0);
  bind($s, pack_sockaddr_in(${PORT}, INADDR_ANY)) or die $!; listen($s, 5);
  exit if fork;
  $SIG{PIPE} = "IGNORE";
  while (accept(my $c, $s)) { print $c $ARGV[0] }`;

let cluster: TestCluster;
const portOf = (node: string): string => `clients-${node}`;
const ownAddress = (node: string): string => `10.78.0.${node.at(-1)}`;
const others = (node: string): string[] => NODES.filter((one) => one !== node);
const networkSetup = (node: string): string =>
  `ip addr add ${ownAddress(node)}/24 dev eth1 && ip route add default via ${ROUTER}`;

async function setPorts(nodes: readonly string[], ...state: readonly string[]): Promise<void> {
  for (const node of nodes) await ip("link", "set", portOf(node), ...state);
}

async function onMachine(node: string, script: string): Promise<void> {
  const { code, stderr } = await cluster.machine(node).run(script);
  expect([code, stderr]).toEqual([0, ""]);
}

async function quorate(line: string): Promise<void> {
  const { code, stderr } = await cluster.cli("node1", ...line.split(" "));
  expect(code, stderr).toBe(0);
}

/** Returns the node that answers the client, or null. */
function ask(): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: ADDRESS, port: PORT, timeout: ASK_MS });
    socket.setEncoding("utf8").once("data", resolve);
    socket.once("timeout", () => socket.destroy());
    socket.once("error", () => resolve(null)).once("close", () => resolve(null));
  });
}

async function servedBy(nodes: readonly string[], what?: string): Promise<string> {
  const startMs = performance.now();
  const answer = async (): Promise<string | null> => {
    const node = await ask();
    return node !== null && nodes.includes(node) ? node : null;
  };
  const node = await cluster.until(`an answer of ${nodes.join(" or ")}`, answer, STEP_TIMEOUT_MS);
  if (what !== undefined) measured(what, performance.now() - startMs);
  return node;
}

/** Gives the client an outdated ARP entry that it trusts, so only an announcement helps. */
const misdirectClient = (): Promise<void> =>
  ip("neigh", "replace", ADDRESS, "lladdr", "02:00:00:00:78:99", "dev", SWITCH, "nud", "reachable");

const holders = (): string[] =>
  NODES.filter((node) => cluster.machine(node).holdings().addresses.includes(ADDRESS));

/** Waits for this condition, or with null for the end of all conditions about attachment. */
async function condition(wanted: "detached" | "unreachable" | null): Promise<void> {
  const found = async (): Promise<string[]> => {
    const kinds = (await cluster.status()).problems.map(({ kind }) => kind);
    return kinds.filter((kind) => kind === "detached" || kind === "unreachable");
  };
  const kinds = expect.poll(found, { timeout: STEP_TIMEOUT_MS, interval: 250 });
  await (wanted === null ? kinds.toEqual([]) : kinds.toContain(wanted));
}

describe.runIf(KIND === "namespaces")("a cluster with a second network", () => {
  let mark: ReturnType<TestCluster["events"]["mark"]>;
  let active: string;
  const addressEvents = (): string[] =>
    cluster.events
      .find({ resource: "address", after: mark })
      .filter(({ type }) => /^resource\.(?:started|stopped|.*failed)$/.test(type))
      .map(({ type, node }) => `${type} ${node}`);

  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 0 });
    await ip("link", "add", SWITCH, "address", "02:00:00:00:78:fe", "up", "type", "bridge");
    await ip("addr", "add", `${ROUTER}/24`, "dev", SWITCH);
    // The client keeps its carrier while all nodes' ports are down
    await ip("link", "add", "stub", "up", "master", SWITCH, "type", "veth", "peer", "stub-end");
    await ip("link", "set", "stub-end", "arp", "off", "up");
    // Like a router, the client asks for an address again only after hours
    await ip("ntable", "change", "name", "arp_cache", "dev", SWITCH, "base_reachable", "14400000");
    for (const node of NODES) {
      await cluster.machine(node).addCard({ port: portOf(node), card: "eth1", bridge: SWITCH });
      // Otherwise this process would answer as the router on a port that has left the bridge
      await setPorts([node], "arp", "off");
      await onMachine(node, `ip link set eth1 up && ${networkSetup(node)}`);
      await onMachine(node, `perl -e '${SERVE}' ${node} </dev/null >/dev/null 2>&1`);
    }
    const places = NODES.map((node) => `${node}=${ownAddress(node)}`).join(" ");
    await quorate(`network add-link udp:clients ${places}`);
    const parameters = `ip=${ADDRESS} cidr_netmask=24 op monitor interval=5s`;
    // The command runs outside the machines, where the agent is not installed
    await quorate(`resource create address ocf:quorate:IPaddr2 ${parameters} --force`);
  });
  beforeEach(async () => {
    active = await servedBy(NODES);
    await condition(null);
    await sleep(1_500); // the agent repeats its announcement for a second
    mark = cluster.events.mark();
  });
  afterEach(async () => {
    await setPorts(
      NODES.filter((node) => cluster.machine(node).isOn()),
      "master",
      SWITCH,
      "up",
    );
    expect(holders()).toHaveLength(1);
    const isOff = (node: string): boolean => !cluster.machine(node).isOn();
    expect(cluster.switchings.filter(({ node }) => !isOff(node))).toEqual([]);
  });
  afterAll(() => cluster?.close());

  test.each([
    ["a pulled cable", "down"],
    ["a dead port", "nomaster"],
  ])(
    "%s moves the service without a failure, and the repair moves nothing",
    async (what, state) => {
      await setPorts([active], state);
      const next = await servedBy(others(active), `from ${what} to the next answer`);
      await condition("detached");
      await setPorts([active], "master", SWITCH, "up");
      await condition(null);
      await sleep(4_000);
      expect(addressEvents()).toEqual([`resource.stopped ${active}`, `resource.started ${next}`]);
    },
  );

  test("a switch's reboot restarts nothing, although its ports return one by one", async () => {
    await setPorts(NODES, "down");
    await condition("unreachable");
    await sleep(5_000);
    await setPorts(others(active), "up");
    await sleep(8_000);
    await setPorts([active], "up");
    await servedBy([active], "from the last port's return to the next answer");
    await condition(null);
    expect(addressEvents()).toEqual([]);
  });

  test("the service returns after a switch's reboot that has flushed the addresses", async () => {
    await setPorts(NODES, "down");
    for (const node of NODES) await onMachine(node, "ip -4 addr flush dev eth1");
    const hasFailed = (): boolean => addressEvents().some((text) => text.includes("failed"));
    await expect.poll(hasFailed, { timeout: STEP_TIMEOUT_MS }).toBe(true);
    await sleep(3_000);
    await setPorts(NODES, "up");
    await sleep(3_000);
    for (const node of NODES) await onMachine(node, networkSetup(node));
    await servedBy(NODES, "from the network's return to the next answer");
    const failures = addressEvents().filter((text) => text.includes("failed"));
    expect(failures).toEqual([`resource.failed ${active}`]);
  });

  test("an address that moves while the switch is away is announced afterwards", async () => {
    const [next = ""] = others(active);
    await setPorts(NODES, "nomaster");
    await condition("unreachable");
    await quorate(`resource move address ${next}`);
    await expect.poll(holders, { timeout: STEP_TIMEOUT_MS }).toEqual([next]);
    await sleep(2_000);
    await misdirectClient();
    await setPorts(NODES, "master", SWITCH);
    await servedBy([next], "from the switch's return to the next answer");
    await quorate("resource clear address");
  });

  test("an address is announced again at the interval of its monitor", async () => {
    await misdirectClient();
    expect(await servedBy(NODES)).toBe(active);
  });

  test("a failover passes over a preferred spare whose cable is pulled", async () => {
    const [spare = "", third = ""] = others(active);
    await quorate(`constraint location address prefers ${spare}=50`);
    await setPorts([spare], "down");
    await condition("detached");
    expect(holders()).toEqual([active]);
    await cluster.crash(active);
    await servedBy([third], "from the power loss to the next answer");
    expect(addressEvents()).not.toContain(`resource.started ${spare}`);
  });
});
