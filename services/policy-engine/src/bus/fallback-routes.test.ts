import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { QuorateConfig } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createFallbackRoutes, serverOf, unroutedNodes } from "./fallback-routes.ts";

function peer(node: string, state: PeerReport["state"], links: string): PeerReport {
  const reports = links.split(" ").map((text) => {
    const [link = "", sign] = text.split("=");
    return { link, up: sign === "up", silentMs: 5 };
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
  ];
  expect(unroutedNodes({ peers } as unknown as MembershipReport)).toEqual(["b"]);
});

test.each([
  ["by address", "nats://10.0.0.2:4222", "nats://10.0.0.2:4222"],
  ["by name", "tls://n2:4222", "tls://n2:4222"],
  ["not at all", "nats://bus.example:4222", null],
])("finds the nats-server of a node %s", (_, server, want) => {
  const config = {
    nodes: [{ name: "n2", address: "10.0.0.2" }],
    nats: { servers: ["nats://10.0.0.1:4222", server] },
  };
  expect(serverOf(config as unknown as QuorateConfig, "n2")).toBe(want);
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
    config: { nodes: [{ name: "b", address: "b" }], nats: { servers: ["nats://b:4222"] } },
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
