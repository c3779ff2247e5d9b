/**
 * Faults of a cluster with two networks. Both share one card, so a cable is cut by dropping the
 * packets to and from the other nodes' addresses on that network.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { PacketKind, PacketLoss } from "./testbed/machine.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const LINK_CONDITIONS = ["link-down", "link-bus", "bus-routes"];
/** Long enough for fallback routes to return to standby, and for idle mode to begin. */
const CALM_MS = 20_000;

let cluster: TestCluster;
const first = (node: string): string => cluster.machine(node).place.address;
const second = (node: string): string => `10.78.0.${node.at(-1)}`;
const others = (node: string): string[] => NODES.filter((one) => one !== node);
const dc = async (): Promise<string> => (await cluster.status()).dc!;

function drop(addresses: readonly string[], only?: PacketKind): PacketLoss[] {
  return addresses.flatMap((peer) =>
    (["in", "out"] as const).map((direction) => ({
      direction,
      peer,
      percent: 100,
      ...(only && { only }),
    })),
  );
}

const closedPort = (node: string): PacketLoss[] =>
  drop(others(node).map(second), { tcpPort: 4_222 });
const pulledCable = (node: string): PacketLoss[] => drop(others(node).map(first));

async function setLosses(lossesOf: (node: string) => readonly PacketLoss[]): Promise<void> {
  await Promise.all(NODES.map((node) => cluster.machine(node).setPacketLoss(lossesOf(node))));
}

/** Waits until there are `count` conditions about links, and returns their texts. */
function linkProblems(count: number): Promise<string[]> {
  const texts = async (): Promise<string[] | null> => {
    const { problems } = await cluster.status();
    const found = problems.filter(({ kind }) => LINK_CONDITIONS.includes(kind));
    return found.length === count ? found.map(({ text }) => text) : null;
  };
  return cluster.until(`${count} conditions about links`, texts, STEP_TIMEOUT_MS);
}

describe.runIf(KIND === "namespaces")("a cluster with two networks", () => {
  let mark: ReturnType<TestCluster["events"]["mark"]>;
  const linkAlerts = (): string[] =>
    cluster.events
      .find({ type: "cluster.problem", after: mark })
      .flatMap(({ data }) => (LINK_CONDITIONS.includes(data["problem"]!) ? data["problem"]! : []));

  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 1, programs: "services" });
    for (const node of NODES)
      await cluster.machine(node).run(`ip addr add ${second(node)}/24 dev eth0`);
    mark = cluster.events.mark();
  });
  afterEach(async () => {
    await setLosses(() => []);
    expect(cluster.owners.conflicts()).toEqual([]);
    mark = cluster.events.mark();
  });
  afterAll(() => cluster?.close());

  const addLink = (): ReturnType<TestCluster["cli"]> => {
    const places = NODES.map((node) => `${node}=${second(node)}`);
    return cluster.cli("node1", "network", "add-link", "udp:san", ...places);
  };

  test("add-link finds a link that works", async () => {
    expect((await addLink()).stdout).toContain("Heartbeats and the bus pass on udp:san");
    await cluster.cli("node1", "network", "remove-link", "udp:san");
  });

  test("a closed port is reported everywhere, and late ports get their grace", async () => {
    await setLosses(closedPort);
    const added = await addLink();
    expect(added.stdout).toContain(
      "node2: cannot connect to any other nats-server on link udp:san",
    );
    expect(added.stdout).toContain("open TCP port 4222");
    const checked = await cluster.cli("node2", "preflight");
    expect(checked.stdout).toMatch(/ERROR +links +node1, node2, node3\s+cannot connect to any/);
    expect(await linkProblems(1)).toEqual([expect.stringContaining("Open TCP port 4222")]);

    const late = others(await dc())[0]!;
    await setLosses((node) => [...closedPort(node), ...pulledCable(node)]);
    await sleep(10_000);
    await setLosses((node) => [...closedPort(node), ...(node === late ? pulledCable(node) : [])]);
    await sleep(25_000);
    await setLosses(() => []);
    expect(cluster.events.find({ type: "node.lost" })).toEqual([]);
    await cluster.settled();
    await linkProblems(0);
  }, 240_000);

  test.each([
    ["the cable of a follower is cut", false, pulledCable],
    ["the cable of the DC is cut", true, pulledCable],
    ["the DC receives nothing", true, (node: string) => pulledCable(node).filter(isInbound)],
    ["the DC's path to one node is cut", true, (node: string) => drop([first(others(node)[0]!)])],
    ["the DC's routes are dropped", true, (node: string) => routes(node)],
  ])("commits and commands continue if %s", async (name, isDc, lossesOf) => {
    await sleep(CALM_MS);
    const leader = await dc();
    const follower = others(leader)[0]!;
    const cut = isDc ? leader : follower;
    await cluster.machine(cut).setPacketLoss(lossesOf(cut));
    const cutAtMs = performance.now();
    await cluster.client(follower).setAttribute({ node: follower, name: "cut", value: name });
    measured(`until a commit if ${name}`, performance.now() - cutAtMs);
    // The follower's executor either stops the group or starts it
    const target = (await cluster.nodeOf(0)) === follower ? leader : follower;
    await cluster.client(leader).moveResource({ resource: "server0", node: target, by: "test" });
    await cluster.until(
      "the move",
      async () => (await cluster.nodeOf(0)) === target,
      STEP_TIMEOUT_MS,
    );
    measured("until a group has moved", performance.now() - cutAtMs);
    // Longer than an executor may take to answer
    await sleep(7_000);
    const events = cluster.events.find({ after: mark }).map(({ type }) => type);
    expect(events.filter((type) => ["node.lost", "dc.unreached"].includes(type))).toEqual([]);
  });

  test("a cut DC hands over once, and is passed over afterwards", async () => {
    await sleep(CALM_MS);
    const cut = await dc();
    await cluster.machine(cut).setPacketLoss(pulledCable(cut));
    const next = await cluster.until(
      "another DC",
      async () => ([cut, null].includes(await dc()) ? null : dc()),
      STEP_TIMEOUT_MS,
    );
    expect(await linkProblems(1)).toEqual([
      expect.stringContaining(`Link udp:lan is down from ${cut} to`),
    ]);
    await cluster.machine(next).stopProgram("policy-engine");
    cluster.machine(next).startProgram("policy-engine");
    await sleep(5_000);
    await cluster.settled();
    expect(await dc()).toBe(others(cut).find((node) => node !== next));
    expect(cluster.events.find({ type: "dc.elected", after: mark })).toHaveLength(2);
    await setLosses(() => []);
    await linkProblems(0);
  }, 180_000);

  test("a dead second switch raises one alert, and moves no DC", async () => {
    const leader = await dc();
    await setLosses((node) => drop(others(node).map(second)));
    const cutAtMs = performance.now();
    expect(await linkProblems(1)).toEqual([
      expect.stringContaining("Link udp:san is down between node1, node2 and node3"),
    ]);
    measured("until a dead switch is reported", performance.now() - cutAtMs);
    await sleep(5_000);
    expect([linkAlerts(), await dc()]).toEqual([["link-down"], leader]);
    await setLosses(() => []);
    await linkProblems(0);
  }, 120_000);

  test("a DC that cannot reach the power switch fences through another node", async () => {
    const leader = await dc();
    const [lost = "", helper] = others(leader);
    await cluster.machine(leader).setPacketLoss(drop([cluster.layout.hostAddress]));
    await cluster.crash(lost);
    const crashedAtMs = performance.now();
    const fenced = await cluster.until(
      "the fencing",
      async () =>
        (await cluster.client(leader).fenceHistory()).find(
          ({ outcome }) => outcome === "succeeded",
        ) ?? null,
      STEP_TIMEOUT_MS,
    );
    measured("until another node has fenced", performance.now() - crashedAtMs);
    expect([fenced.target, fenced.gateway, linkAlerts()]).toEqual([lost, helper, []]);
  }, 120_000);
});

function isInbound({ direction }: PacketLoss): boolean {
  return direction === "in";
}

function routes(node: string): PacketLoss[] {
  return drop(others(node).map(first), { tcpPort: 6_222 });
}
