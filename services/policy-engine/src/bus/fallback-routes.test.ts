import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { QuorateConfig } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createFallbackRoutes, serverUrlsOf, unroutedNodes } from "./fallback-routes.ts";

function peer(node: string, state: PeerReport["state"], links: string): PeerReport {
  const reports = links.split(" ").map((text) => {
    const [link = "", sign, silentMs = "5"] = text.split("=");
    return { link, up: sign === "up", silentMs: Number(silentMs) };
  });
  return { node, state, links: reports } as unknown as PeerReport;
}

test("only a live node that is unreachable over the bus needs a fallback route", () => {
  const peers = [
    peer("a", "alive", "udp:lan=up nats=up"),
    peer("b", "alive", "udp:lan=up nats=down"),
    peer("c", "suspected", "udp:lan=down nats=down"),
    peer("d", "pending", "udp:lan=down nats=down"),
    peer("e", "alive", "udp:lan=up"),
    // With a long dead time
    peer("f", "alive", "udp:lan=up=4000 udp:san=up nats=up=4000"),
    peer("g", "alive", "udp:lan=up=3900 nats=up=4000"),
    // After a stall of this node
    peer("h", "alive", "udp:lan=up nats=up=700"),
  ];
  expect(unroutedNodes({ peers } as unknown as MembershipReport, 100)).toEqual(["b", "f"]);
  expect(unroutedNodes({ peers } as never, 1_000)).toEqual(["b"]);
  expect(unroutedNodes({ peers, isIdle: true } as never, 100)).toEqual(["b"]);
});

test.each([
  ["by address", "nats://10.0.0.2:4222", ["nats://10.0.0.2:4222"]],
  ["by name", "tls://n2:4222", ["tls://n2:4222"]],
  ["not at all", "nats://bus.example:4222", []],
])("finds the nats-server of a node %s", (_, server, want) => {
  const config = {
    nodes: [{ name: "n2", address: "10.0.0.2" }],
    nats: { servers: ["nats://10.0.0.1:4222", server] },
    membership: { links: [] },
  };
  expect(serverUrlsOf(config as unknown as QuorateConfig, "n2")).toEqual(want);
});

test("a node's nats-server also has a URL on each other link that both nodes are on", () => {
  const links = [
    { n1: "10.0.0.1", n2: "10.0.0.2" },
    { n1: "10.1.0.1", n2: "10.1.0.2" },
    { n1: "fd00::1", n2: "fd00::2" },
    { n1: "fe80::1%eth2", n2: "fe80::2%eth2" },
    { n2: "10.2.0.2", n3: "10.2.0.3" },
    { n1: "10.3.0.1", n3: "10.3.0.3" },
  ];
  const config = {
    node: "n1",
    nodes: [{ name: "n2", address: "10.0.0.2" }],
    nats: { servers: ["tls://10.0.0.2:4333"] },
    membership: { links: links.map((addresses) => ({ addresses })) },
  };
  expect(serverUrlsOf(config as unknown as QuorateConfig, "n2")).toEqual([
    "tls://10.0.0.2:4333",
    "tls://10.1.0.2:4333",
    "tls://[fd00::2]:4333",
  ]);
});

test("a route that is no longer needed is closed only after its requests are answered", async () => {
  let [nowMs, isClosed] = [0, false];
  const answer = Promise.withResolvers<Uint8Array>();
  const direct = {
    connected: () => true,
    request: () => answer.promise,
    close: async () => void (isClosed = true),
  };
  const bus = {};
  const routes = createFallbackRoutes({
    config: {
      nodes: [{ name: "b", address: "b" }],
      nats: { servers: ["nats://b:4222"] },
      membership: { links: [] },
    },
    log: { warn() {} },
    clock: { nowMs: () => nowMs },
    bus,
    listen() {},
    connectBus: async () => direct,
  } as never);
  const report = async (links: string) => {
    routes.onReport({ peers: [peer("b", "alive", links)] } as never);
    await new Promise(setImmediate);
  };
  await report("nats=down");
  const answered = routes.busTo("b").request("subject", new Uint8Array(), 1_000);
  nowMs = 10_000;
  await report("nats=up");
  expect(isClosed).toBe(false);
  expect(routes.busTo("b")).toBe(bus);
  answer.resolve(new Uint8Array());
  await answered;
  await report("nats=up");
  expect(isClosed).toBe(true);
});

test("a broadcast also reaches the server of a node that has a fallback route", async () => {
  const published = [];
  const way = (name) => ({ publish: (subject) => published.push(`${name} ${subject}`) });
  const routes = createFallbackRoutes({
    config: {
      nodes: [{ name: "b", address: "b" }],
      nats: { servers: ["nats://b:4222"] },
      membership: { links: [] },
    },
    log: { warn() {} },
    clock: { nowMs: () => 0 },
    bus: way("own"),
    listen() {},
    connectBus: async () => way("direct"),
  } as never);
  routes.onReport({ peers: [peer("b", "alive", "nats=down")] } as never);
  await new Promise(setImmediate);
  routes.broadcast("beat", new Uint8Array());
  expect(published).toEqual(["own beat", "direct beat"]);
});
