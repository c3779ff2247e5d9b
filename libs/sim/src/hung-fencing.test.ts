/** A hung fence device delays only the recovery of its own node. */
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { World } from "./world.ts";

function ownerOf(world: World, resource: string): NodeName | undefined {
  return [...world.nodes.values()].find(({ active }) => active.has(resource))?.name;
}

function start(seed: number): World {
  const world = new World({ seed, nodes: 5, groups: 4, mutation: null });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(15_000);
  return world;
}

test.each([
  { name: "two nodes that do not lead", dcToo: false },
  { name: "the DC and another node", dcToo: true },
])("$name are lost, and one of them cannot be fenced: the other one is recovered", ({ dcToo }) => {
  const world = start(5);
  const dc = world.names.find(
    (name) => world.nodes.get(name)!.engine!.raftStatus.role === "leader",
  );
  const groups = [0, 1, 2, 3].map((group) => ({ group, node: ownerOf(world, `g${group}-fs`)! }));
  const others = groups.filter(({ node }) => node !== dc);
  const stuck = others[0]!;
  const lost = groups.find(({ node }) => node !== stuck.node && (node === dc) === dcToo)!;
  world.power.hung.add(stuck.node);
  world.nodes.get(stuck.node)!.powerOff();
  world.run(world.queue.nowMs + 2_000);
  world.nodes.get(lost.node)!.powerOff();
  world.run(world.queue.nowMs + 6_000);
  expect(ownerOf(world, `g${lost.group}-fs`)).toBeDefined();
  expect(ownerOf(world, `g${stuck.group}-fs`), "it may still run there").toBeUndefined();
});
