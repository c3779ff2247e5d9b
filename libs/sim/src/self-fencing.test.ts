/** Tests `no-quorum-policy=suicide` in a cluster whose fence device refuses all requests. */
import { expect, test } from "vitest";
import { World } from "./world.ts";

const POLICY = `<nvpair id="policy" name="no-quorum-policy" value="suicide"/>`;
const edit = (cib: string): string => cib.replace('<nvpair id="o1"', `${POLICY}<nvpair id="o1"`);
const RESOURCES = ["g0-fs", "g0-ip", "g1-fs", "g1-ip", "g2-fs", "g2-ip"];

/** Returns a cluster in which n1 is partitioned and cannot be fenced. */
function cutOff(seed: number, stopsFail: boolean): World {
  const world = new World({ seed, nodes: 3, groups: 3, mutation: null, edit });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(12_000);
  expect(running(world)).toEqual(RESOURCES);
  world.power.fail("pdu", "login");
  world.stopsFail = stopsFail;
  world.network.part(new Set(["n1"]), world.names);
  return world;
}

function running({ nodes }: World): readonly string[] {
  return [...nodes.values()]
    .flatMap(({ active }) => [...active])
    .filter((id) => id !== "pdu")
    .toSorted();
}

const reboots = ({ notes }: World): number =>
  notes.filter((note) => note.includes("rebooting this machine")).length;

test.each([1, 2, 3])("a node that stops its resources is not rebooted (%i)", (seed) => {
  const world = cutOff(seed, false);
  world.run(60_000);
  expect([reboots(world), running(world)]).toEqual([0, RESOURCES.filter((id) => !/g0/.test(id))]);
});

test.each([1, 2, 3])(
  "a node that cannot stop them reboots once, which does not count as fencing (%i)",
  (seed) => {
    const world = cutOff(seed, true);
    world.run(15_000);
    world.stopsFail = false;
    world.run(60_000);
    // n1's group is stopped, and is not started elsewhere
    expect([reboots(world), running(world)]).toEqual([1, RESOURCES.filter((id) => !/g0/.test(id))]);
    world.network.heal();
    world.power.healAll();
    world.run(100_000);
    expect(running(world)).toEqual(RESOURCES);
  },
);
