import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { QuorateConfig } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createFallbackRoutes, unroutedNodes } from "./fallback-routes.ts";
import { routeTargets } from "./route-targets.ts";

function serverUrlsOf(config: QuorateConfig, node: string): readonly string[] {
  return routeTargets(config, node).map(({ url }) => url);
}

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

test("missing heartbeats on the main link activate a route before the link is down", () => {
  const peers = [
    peer("a", "alive", "lan=up=310 san=up nats=up=310"),
    peer("b", "alive", "lan=up san=up=310 nats=up"),
    peer("c", "alive", "lan=up=210 san=up nats=up=210"),
    // Only UDP is lost
    peer("d", "alive", "lan=down=900 san=up nats=up"),
  ];
  expect(unroutedNodes({ peers } as never, 100, (_, link) => link === "lan")).toEqual(["a"]);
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
    "tls://10.1.0.2:4333",
    "tls://[fd00::2]:4333",
    "tls://10.0.0.2:4333",
  ]);
});

/** Node a, whose peers have the servers `NAME` and, on the link `san`, `NAME-san`. */
function routing(names = ["b"]) {
  const clock = { atMs: 0, nowMs: () => clock.atMs };
  const answer = Promise.withResolvers<Uint8Array>();
  /** The servers that do not answer, although their connections look alive. */
  const stale = new Set<string>();
  const calls: string[] = [];
  const connects: string[] = [];
  const open = new Map<string, { isListening: boolean }>();
  const way = (name: string) => {
    let isConnected = true;
    return {
      name,
      connected: () => isConnected,
      onStatus() {},
      publish: () => calls.push(`publish ${name}`),
      request: () => (calls.push(`request ${name}`), answer.promise),
      ping: async () => (calls.push(`ping ${name}`), (isConnected = !stale.has(name))),
      close: async () => void open.delete(name),
    };
  };
  const addresses = Object.fromEntries(["a", ...names].map((name) => [name, `${name}-san`]));
  const config = {
    node: "a",
    nodes: names.map((name) => ({ name, address: name })),
    nats: { servers: names.map((name) => `nats://${name}:4222`) },
    membership: { links: [{ name: "san", addresses }] },
  };
  const routes = createFallbackRoutes({
    config,
    log: { warn() {} },
    clock,
    bus: way("own"),
    listen({ name }) {
      const state = open.get(name);
      state.isListening = true;
      return () => (state.isListening = false);
    },
    connector: {
      async connect({ servers: [url] }) {
        connects.push(url);
        open.set(new URL(url).hostname, { isListening: false });
        return way(new URL(url).hostname);
      },
    },
  } as never);
  /** Returns the open connections, with a `*` for those that have subscriptions. */
  const report = async (links: string, { afterMs = 1_000, state = "alive" } = {}) => {
    clock.atMs += afterMs;
    routes.onReport({ peers: names.map((name) => peer(name, state, links)) } as never);
    await new Promise(setImmediate);
    return [...open].map(([name, { isListening }]) => name + (isListening ? "*" : "")).join(" ");
  };
  const request = () => {
    void routes.busTo("b").request("subject", new Uint8Array(), 1_000);
    return calls.at(-1);
  };
  return { routes, config, report, request, answer, stale, calls, connects };
}

const WHOLE = "san=up nats=up";
const CUT = "san=up nats=down";

test("a route is on standby while its peer runs, and active during a cut", async () => {
  const { report, request, answer } = routing();
  answer.resolve(new Uint8Array());
  expect([await report(WHOLE), request()]).toEqual(["b-san", "request own"]);
  expect([await report(CUT), request()]).toEqual(["b-san* b*", "request b-san"]);
  expect([await report(WHOLE), request()]).toEqual(["b-san* b*", "request b-san"]);
  expect([await report(WHOLE, { afterMs: 9_000 }), request()]).toEqual(["b-san", "request own"]);
  expect(await report("san=down nats=down", { state: "suspected" })).toBe("");
});

test("a route that is stale, or whose link is down, takes no requests", async () => {
  for (const isForgotten of [true, false]) {
    const { report, request, stale } = routing();
    await report(WHOLE);
    if (isForgotten) stale.add("b-san");
    const links = isForgotten ? CUT : "lan=up san=down nats=down";
    await report(links);
    await report(links);
    expect(request()).toBe("request b");
  }
});

test("a needless route is closed only after its requests are answered", async () => {
  const { report, request, answer } = routing();
  await report("san=down nats=down");
  await report("san=down nats=down");
  expect(request()).toBe("request b");
  expect(await report(WHOLE, { afterMs: 10_000 })).toBe("b-san b");
  answer.resolve(new Uint8Array());
  await report(WHOLE);
  expect(await report(WHOLE)).toBe("b-san");
});

test("the routes on standby share one ping, which finds a dead one", async () => {
  const { routes, report, stale, calls } = routing(["b", "c", "d", "e"]);
  await report(WHOLE);
  stale.add("d-san");
  for (let second = 0; second < 12; second += 1) await report(WHOLE);
  expect(calls).toHaveLength(4);
  expect(routes.unconnected()).toMatchObject([{ node: "d", link: "san", port: 4_222 }]);
});

test("the routes of a link that was removed are closed", async () => {
  const { routes, config, report } = routing();
  await report(WHOLE);
  routes.useNetwork({ ...config, membership: { links: [] } } as never);
  expect(await report("nats=up")).toBe("");
});

test("a broadcast also reaches the servers of active routes", async () => {
  const { routes, report, calls } = routing();
  for (const links of [WHOLE, CUT]) {
    await report(links);
    routes.broadcast("beat", new Uint8Array());
  }
  const published = calls.filter((call) => call.startsWith("publish"));
  expect(published).toEqual(["own", "own", "b-san", "b"].map((name) => `publish ${name}`));
});

test("two peers with the same address on a link keep one connection each", async () => {
  const { report, config, connects } = routing(["b", "c"]);
  config.membership.links[0].addresses.c = "b-san";
  for (let left = 5; left > 0; left -= 1) await report(WHOLE);
  expect(connects).toHaveLength(2);
});
