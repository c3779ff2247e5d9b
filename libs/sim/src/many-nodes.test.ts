/** Tests the largest supported cluster with the largest loss that keeps quorum. */
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { World } from "./world.ts";

const NODES = 64;
const LOST = Math.floor((NODES - 1) / 2);
const GROUPS = 3;
/** The test needs about 30 s of CPU time. */
const TIMEOUT_MS = 600_000;

function leaderOf(world: World): NodeName | undefined {
  return world.names.find((name) => world.nodes.get(name)!.engine?.raftStatus.role === "leader");
}

function running(world: World): readonly string[] {
  const active = [...world.nodes.values()].flatMap((node) => [...node.active]);
  return active.filter((resource) => resource.startsWith("g")).toSorted();
}

test(
  "64 nodes elect a leader, and recover from losing 31 at once",
  () => {
    const world = new World({ seed: 1, nodes: NODES, groups: GROUPS, mutation: null });
    for (const node of world.nodes.values()) node.powerOn();
    world.run(5_000);
    const leader = leaderOf(world);
    const resources = running(world);
    expect(resources).toHaveLength(2 * GROUPS);
    // Power off the leader and every node that runs resources first
    const busiest = world.names.toSorted((a, b) => weight(b) - weight(a));
    function weight(name: NodeName): number {
      return name === leader ? 1_000 : world.nodes.get(name)!.active.size;
    }
    for (const name of busiest.slice(0, LOST)) world.nodes.get(name)!.powerOff();
    expect(running(world)).toEqual([]);

    world.run(world.queue.nowMs + 6_000);
    const next = leaderOf(world);
    expect(next).toBeDefined();
    const { replica } = world.nodes.get(next!)!.engine!;
    expect(replica.view.members).toHaveLength(NODES - LOST);
    expect(running(world)).toEqual(resources);
  },
  TIMEOUT_MS,
);
