/** Nodes that leave cleanly are not fenced, and their resources move once. */
import type { NodeName } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { World } from "./world.ts";

const SWITCHED = /^\s*\d+ (?:power off|fence) /;

function start(options: { seed: number; nodes?: number }): World {
  const world = new World({ nodes: 3, groups: 3, mutation: null, ...options });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(15_000);
  expect(running(world)).toHaveLength(6);
  return world;
}

/** Returns `resource@node` for each running group member. */
function running(world: World): readonly string[] {
  return [...world.nodes.values()]
    .flatMap(({ name, active }) => [...active].map((resource) => `${resource}@${name}`))
    .filter((place) => /^g\d/.test(place))
    .sort();
}

function dcOf(world: World): NodeName {
  return world.names.find((name) => leads(world, name))!;
}

function leads(world: World, name: NodeName): boolean {
  return world.nodes.get(name)!.engine?.raftStatus.role === "leader";
}

/** Sets or clears `shutdown` through node `by`, like `quorate node stop` and `node start`. */
function ask(
  world: World,
  by: NodeName,
  { node, value }: { node: NodeName; value: string | null },
): void {
  const requestId = `ask-${world.nextNumber()}`;
  const atMs = world.time().wallMs;
  const command = { kind: "attribute", atMs, requestId, node, name: "shutdown", value } as const;
  world.nodes.get(by)!.request(requestId, command, () => {});
}

function conditionOf(world: World, node: NodeName): string | undefined {
  return world.nodes.get(dcOf(world))!.engine!.replica.nodes.get(node)?.condition;
}

const switchings = (world: World): readonly string[] =>
  world.notes.filter((note) => SWITCHED.test(note));

describe.each([
  { name: "a node", which: (world: World) => world.names.find((name) => name !== dcOf(world))! },
  { name: "the DC", which: dcOf },
])("$name that is stopped", ({ which }) => {
  test.each([1, 2, 3])(
    "leaves, is switched off and comes back, and is never fenced (%i)",
    (seed) => {
      const world = start({ seed });
      const leaver = which(world);
      const others = world.names.filter((name) => name !== leaver);
      ask(world, others[0]!, { node: leaver, value: "1" });
      world.run(world.queue.nowMs + 8_000);
      expect(conditionOf(world, leaver)).toBe("left");
      expect(running(world)).toHaveLength(6);
      expect(running(world).filter((place) => place.endsWith(`@${leaver}`))).toEqual([]);
      const moved = running(world);

      // The departed node's services still run, but the node must not become a member again
      world.run(world.queue.nowMs + 5_000);
      expect(conditionOf(world, leaver)).toBe("left");

      world.nodes.get(leaver)!.powerOff();
      world.run(world.queue.nowMs + 20_000);
      expect(running(world)).toEqual(moved);
      world.nodes.get(leaver)!.powerOn();
      world.run(world.queue.nowMs + 10_000);
      expect(conditionOf(world, leaver)).toBe("member");
      expect(switchings(world)).toEqual([]);
    },
  );
});

test("a stopped node rejoins on request", () => {
  const world = start({ seed: 4 });
  const leaver = world.names.find((name) => name !== dcOf(world))!;
  ask(world, dcOf(world), { node: leaver, value: "1" });
  world.run(world.queue.nowMs + 8_000);
  expect(conditionOf(world, leaver)).toBe("left");
  ask(world, dcOf(world), { node: leaver, value: null });
  world.run(world.queue.nowMs + 5_000);
  expect(conditionOf(world, leaver)).toBe("member");
  // The restarted node's executor accepts commands again, so that node takes over when the other
  // nodes stop
  for (const name of world.names) {
    if (name !== leaver) ask(world, leaver, { node: name, value: "1" });
  }
  world.run(world.queue.nowMs + 15_000);
  expect(running(world).map((place) => place.split("@")[1])).toEqual(Array(6).fill(leaver));
  expect(switchings(world)).toEqual([]);
});

test("a node that loses power while leaving is fenced before its resources move", () => {
  const world = start({ seed: 5 });
  const leaver = world.names.find(
    (name) => name !== dcOf(world) && world.nodes.get(name)!.active.size > 0,
  )!;
  world.nodes.get(leaver)!.slowAgents = 1_000;
  ask(world, dcOf(world), { node: leaver, value: "1" });
  world.run(world.queue.nowMs + 150);
  world.nodes.get(leaver)!.powerOff();
  world.run(world.queue.nowMs + 10_000);
  expect(switchings(world).join("\n")).toContain(`fence ${leaver} `);
  expect(running(world)).toHaveLength(6);
});

test("stopping all nodes stops all resources without fencing", () => {
  const world = start({ seed: 6 });
  for (const node of world.names) ask(world, node, { node, value: "1" });
  world.run(world.queue.nowMs + 20_000);
  expect(running(world)).toEqual([]);
  for (const node of world.nodes.values()) node.powerOff();
  world.run(world.queue.nowMs + 5_000);
  for (const node of world.nodes.values()) node.powerOn();
  world.run(world.queue.nowMs + 20_000);
  expect(running(world)).toHaveLength(6);
  expect(switchings(world)).toEqual([]);
});
