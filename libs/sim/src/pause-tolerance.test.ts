/**
 * Applies one disturbance at a time to a settled cluster. The checkers of invariant 10 throw on a
 * violation.
 */
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import type { SimNode } from "./sim-node.ts";
import { Operator } from "./faults/operator.ts";
import { World } from "./world.ts";

const TOLERANCE_MS = 6_000;
const BUFFERS = { buffered: 2_000, readsFirst: true };

/**
 * Returns a settled cluster. `idle` is a node that is not the leader and does not run the group.
 */
function settled(): { world: World; idle: SimNode; run: (forMs: number) => void } {
  const options = { seed: 3, nodes: 3, groups: 1, mutation: null, monitoredDevices: true };
  const world = new World({ ...options, pauseToleranceMs: TOLERANCE_MS });
  for (const node of world.nodes.values()) node.powerOn();
  const run = (forMs: number): void => world.run(world.queue.nowMs + forMs);
  run(10_000);
  const idle = [...world.nodes.values()].find(
    ({ engine, active }) => engine?.raftStatus.role !== "leader" && !active.has("g0-ip"),
  )!;
  return { world, idle, run };
}

test.each([
  { lastsMs: 400, stopsClock: false },
  { lastsMs: 400, stopsClock: true },
  { lastsMs: 4_000, stopsClock: false },
  { lastsMs: 4_000, stopsClock: true },
])("a group that is moved to a paused node starts there afterwards: %o", (pause) => {
  const { world, idle, run } = settled();
  const { bootId } = idle;
  idle.pause({ ...pause, ...BUFFERS });
  new Operator(world, new Prng(1)).moveGroupTo(idle.name);
  run(12_000);
  expect([idle.bootId, idle.active.has("g0-fs")]).toEqual([bootId, true]);
});

test("a resource is recovered on a node whose clock is behind by more than failure-timeout", () => {
  const { world, run } = settled();
  const active = [...world.nodes.values()].find((node) => node.active.has("g0-ip"))!;
  const dc = [...world.nodes.values()].find(({ engine }) => engine?.raftStatus.role === "leader");
  expect(active).not.toBe(dc);
  active.clockSkewMs = -60_000;
  active.kill("g0-ip");
  run(5_000);
  expect([...world.nodes.values()].filter((node) => node.active.has("g0-ip"))).toHaveLength(1);
});

test("a frozen machine is fenced when the tolerance has passed", () => {
  const { idle, run } = settled();
  idle.pause({ lastsMs: 30_000, stopsClock: false, ...BUFFERS });
  run(TOLERANCE_MS + 3_000);
  expect(idle.powered).toBe(false);
});

test("a machine that its device shows as off is fenced before the tolerance has passed", () => {
  const { world, idle, run } = settled();
  world.power.unplug(idle.name);
  idle.powerOff();
  run(TOLERANCE_MS / 2);
  expect(world.tolerance.silences.newest?.nodes.get(idle.name)?.condition).toBe("fenced");
});

test("a fence device that refused logins for 15 s is started again without a cleanup", () => {
  const { world, run } = settled();
  const running = (): number =>
    [...world.nodes.values()].filter(({ active }) => [...active].some((id) => id.startsWith("pdu")))
      .length;
  world.power.fail("pdu", "login");
  run(15_000);
  expect(running()).toBe(0);
  world.power.heal("pdu");
  run(60_000);
  expect(running()).toBe(3);
});
