/** Two nodes and a witness survive the loss of any one of the three. */
import type { NodeName } from "@quorate/core";
import { planFenceTest } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { createCluster } from "./matrix/matrix-cluster.ts";
import { World } from "./world.ts";

const WITNESS = "n3";

function start(seed: number): World {
  const world = new World({ seed, nodes: 3, groups: 3, mutation: null, witnesses: [WITNESS] });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(12_000);
  expect(placesOf(world)).toEqual(Array(6).fill(expect.stringMatching(/^n[12]$/)));
  return world;
}

/** Returns the node of each running group member. */
function placesOf(world: World): readonly NodeName[] {
  return [...world.nodes.values()].flatMap(({ name, active }) =>
    [...active].filter((resource) => /^g\d/.test(resource)).map(() => name),
  );
}

const fencings = (world: World): readonly string[] =>
  world.notes.filter((note) => note.includes(" fence "));

const dcOf = (world: World): NodeName | undefined =>
  world.names.find((name) => world.nodes.get(name)!.engine?.raftStatus.role === "leader");

test.each([1, 2, 3, 4, 5, 6])("the two nodes repeatedly take over from each other (%i)", (seed) => {
  const world = start(seed);
  for (const [lost, other] of [
    ["n1", "n2"],
    ["n2", "n1"],
    ["n1", "n2"],
  ] as const) {
    world.nodes.get(lost)!.powerOff();
    world.run(world.queue.nowMs + 6_000);
    expect([dcOf(world), placesOf(world)]).toEqual([other, Array(6).fill(other)]);
    world.nodes.get(lost)!.powerOn();
    world.run(world.queue.nowMs + 8_000);
    expect(placesOf(world)).toHaveLength(6);
  }
  expect(fencings(world).join("\n")).not.toContain(`fence ${WITNESS}`);
});

test("losing the witness moves no resource and causes no fencing", () => {
  const world = start(7);
  const before = placesOf(world);
  world.nodes.get(WITNESS)!.powerOff();
  world.run(world.queue.nowMs + 10_000);
  expect([placesOf(world), fencings(world)]).toEqual([before, []]);
});

test("a missing witness does not delay a cold start", () => {
  const world = start(8);
  for (const node of world.nodes.values()) node.powerOff();
  world.run(world.queue.nowMs + 1_000);
  for (const name of ["n1", "n2"]) world.nodes.get(name)!.powerOn();
  world.run(world.queue.nowMs + 8_000);
  expect([placesOf(world).length, fencings(world)]).toEqual([6, []]);
});

test("no condition, log line or fence test asks for a fence device for the witness", () => {
  const options = { seed: 1, pauseToleranceMs: 3_000, isActiveDc: true, mutation: null };
  const world = createCluster({ ...options, shape: "two-witness" });
  world.keepsAllNotes = true;
  for (const node of world.nodes.values()) node.powerOn();
  world.run(80_000);
  expect.soft(world.notes.filter((note) => note.includes(`can fence ${WITNESS}`))).toEqual([]);
  expect(planFenceTest(world.nodes.get("n1")!.engine!.replica, null).gaps).toEqual([]);
});
