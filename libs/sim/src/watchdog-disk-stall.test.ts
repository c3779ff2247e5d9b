import { expect, test } from "vitest";
import { Operator } from "./faults/operator.ts";
import { World } from "./world.ts";

test.each([1, 2])("no watchdog resets its node while all disks stall for 25 s (%i)", (seed) => {
  const world = new World({ seed, nodes: 3, groups: 3, mutation: null, watchdogs: true });
  const nodes = [...world.nodes.values()];
  for (const node of nodes) node.powerOn();
  world.run(12_000);
  const bootIds = nodes.map(({ bootId }) => bootId);
  for (const { disk } of nodes) world.queue.after(25_000, disk.stall());
  new Operator(world, world.prng).moveGroupTo("n1");
  world.run(60_000);
  expect(nodes.map(({ bootId }) => bootId)).toEqual(bootIds);
  expect(nodes.flatMap(({ active }) => [...active]).filter((id) => id !== "pdu")).toHaveLength(6);
});
