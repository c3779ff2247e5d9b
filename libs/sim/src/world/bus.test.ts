import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { Stage } from "../directed/stage.ts";
import type { BusClient } from "./bus.ts";

function cluster(): Stage {
  const stage = new Stage({ checksInvariants: false, pauseToleranceMs: 60_000 });
  stage.world.bus.modelServers();
  stage.run(500);
  return stage;
}

/** Sends a message between two gateways, which have no fallback routes, unless `client` is given. */
function arrives(
  stage: Stage,
  [from, to]: readonly [NodeName, NodeName],
  { bytes = 100, client = "gateway" }: { bytes?: number; client?: BusClient } = {},
): boolean {
  let hasArrived = false;
  const message = { bytes: () => bytes, traffic: "message" } as const;
  const onArrival = (): void => void (hasArrived = true);
  stage.world.bus.publish({ node: from, client }, { node: to, client }, message, onArrival);
  stage.run(20);
  return hasArrived;
}

test("a firewall for TCP leaves only the node's own server", () => {
  const stage = cluster();
  stage.world.network.breakLink("n1", "no-tcp");
  stage.run(4_000);
  expect(arrives(stage, ["n1", "n1"])).toBe(true);
  expect(arrives(stage, ["n1", "n2"])).toBe(false);
  expect(arrives(stage, ["n2", "n1"], { client: "policy-engine" })).toBe(false);
  expect(arrives(stage, ["n2", "n3"])).toBe(true);
});

test("a deaf node cannot send either, because TCP needs both directions", () => {
  const stage = cluster();
  stage.world.network.breakLink("n1", "deaf");
  expect(arrives(stage, ["n1", "n2"])).toBe(false);
});

test("services leave a hung server only after its pings time out", () => {
  const stage = cluster();
  stage.node("n1").natsServer!.hang();
  stage.run(1_000);
  expect(arrives(stage, ["n1", "n3"])).toBe(false);
  stage.run(1_500);
  expect(arrives(stage, ["n1", "n3"])).toBe(true);
});

test("a node without its own server depends on the network even for local messages", () => {
  const stage = cluster();
  stage.node("n1").killNatsServer();
  stage.run(2_000);
  expect(arrives(stage, ["n1", "n1"])).toBe(true);
  stage.cutOff(stage.node("n1"));
  expect(arrives(stage, ["n1", "n1"])).toBe(false);
});

test("a large message blocks its route until the route is opened again", () => {
  const stage = cluster();
  stage.world.network.breakLink("n1", "small-mtu");
  expect(arrives(stage, ["n2", "n1"], { bytes: 1_300 })).toBe(true);
  expect(arrives(stage, ["n2", "n1"], { bytes: 1_400 })).toBe(false);
  expect(arrives(stage, ["n2", "n1"])).toBe(false);
  stage.run(2_000);
  expect(arrives(stage, ["n2", "n1"])).toBe(false);
  expect(arrives(stage, ["n2", "n1"], { client: "policy-engine" }), "fallback route").toBe(true);
  stage.run(2_500);
  expect(arrives(stage, ["n2", "n1"])).toBe(true);
});
