/** A cluster without a fence device, whose nodes are reset by their watchdogs. */
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { BY_WATCHDOG } from "../directed/reset-scenarios.ts";
import { Stage } from "../directed/stage.ts";
import type { SimNode } from "../sim-node.ts";
import type { Mutation } from "../faults/mutation.ts";
import { World } from "../world.ts";

interface Started {
  readonly world: World;
  /** A node that runs a group and is not the leader. */
  readonly node: SimNode;
}

function start(mutation: Mutation | null = null): Started {
  const options = { seed: 4, nodes: 3, groups: 3, mutation, watchdogs: true, fenceDevice: false };
  const world = new World(options);
  for (const node of world.nodes.values()) node.powerOn();
  world.run(12_000);
  const node = [...world.nodes.values()].find(
    ({ engine, active }) => engine?.raftStatus.role !== "leader" && active.size > 0,
  );
  if (node === undefined) throw new Error(`nothing runs:\n${world.notes.join("\n")}`);
  return { world, node };
}

function resets(world: World): readonly string[] {
  return world.notes.filter((note) => / the watchdog of n\d resets it$/.test(note));
}

function cutOff({ world, node }: Started): void {
  world.network.part(new Set([node.name]), world.names);
}

function placesOf(world: World, resource: string): readonly NodeName[] {
  return [...world.nodes.values()].flatMap(({ name, active }) =>
    active.has(resource) ? [name] : [],
  );
}

test("resources of a partitioned node start elsewhere only after its watchdog resets it", () => {
  const started = start();
  const { world, node } = started;
  const [resource = ""] = [...node.active];
  const { bootId } = node;
  cutOff(started);
  world.run(world.queue.nowMs + 2_000);
  // The node has lost quorum and stopped the resource itself, but the other nodes cannot know that
  // the resource has stopped
  expect([node.bootId, placesOf(world, resource)]).toEqual([bootId, []]);
  // The node reboots, and is still partitioned
  world.run(world.queue.nowMs + 9_000);
  expect(resets(world)).toHaveLength(1);
  expect(placesOf(world, resource)).toHaveLength(1);
  expect(placesOf(world, resource)).not.toContain(node.name);
});

test("detects a DC that does not wait long enough", () => {
  const started = start("watchdog-counted-early");
  cutOff(started);
  expect(() => started.world.run(started.world.queue.nowMs + 10_000)).toThrow(
    /^invariant 3: fencing of n\d is in the log as succeeded, but it still runs$/,
  );
});

test("detects a lease that is longer than its notice", () => {
  const fenceOnRequest = (mutation: Mutation | null): void => {
    const stage = new Stage({ ...BY_WATCHDOG, pauseToleranceMs: 10_000, mutation });
    const node = stage.followers[0]!;
    stage.run(2_000);
    stage.world.expectFencing(node.name);
    stage.cutOff(node);
    stage.setAttribute(node, "terminate", "true");
    stage.run(25_000);
  };
  expect(() => fenceOnRequest(null)).not.toThrow();
  expect(() => fenceOnRequest("lease-outlasts-notice")).toThrow(/^invariant 3: .* it still runs$/);
});

test("the watchdog resets a node whose policy-engine hangs", () => {
  const { world, node } = start();
  node.reachableEngine?.process.suspend();
  world.run(world.queue.nowMs + 5_000);
  expect(resets(world)).toHaveLength(1);
});

test("a node that leaves disarms its watchdog, and arms it when it is back", () => {
  const { world, node } = start();
  const { bootId } = node;
  const ask = (value: string | null): void => {
    const requestId = `leave-${value}`;
    const atMs = world.time().wallMs;
    const command = { kind: "attribute", atMs, requestId, node: node.name } as const;
    node.request(requestId, { ...command, name: "shutdown", value }, () => {});
  };
  ask("1");
  world.run(world.queue.nowMs + 6_000);
  expect(node.active.size).toBe(0);
  node.crash();
  world.run(world.queue.nowMs + 6_000);
  expect([node.bootId, resets(world)]).toEqual([bootId, []]);
  node.start();
  world.run(world.queue.nowMs + 3_000);
  ask(null);
  world.run(world.queue.nowMs + 4_000);
  node.crash();
  world.run(world.queue.nowMs + 6_000);
  expect(resets(world)).toHaveLength(1);
});

test("no watchdog fires during a minute without faults", () => {
  const { world } = start();
  world.run(world.queue.nowMs + 60_000);
  expect(resets(world)).toEqual([]);
});
