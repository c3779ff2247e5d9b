/** Two nodes and a witness with `priority-fencing-delay`. n2 runs the high-priority group. */
import type { NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { World } from "./world.ts";

const DELAY_MS = 8_000;
/**
 * The maximum time from a node falling silent to the first fence command, if no fencing delay
 * applies.
 */
const SOON_MS = 2_000;
const SEEDS = [1, 2, 3, 4, 5, 6];

function configured(cib: string): string {
  const option = `<nvpair id="delay" name="priority-fencing-delay" value="${DELAY_MS}ms"/>`;
  const priority = `<nvpair id="g1-priority" name="priority" value="10"/>`;
  return cib
    .replace('<nvpair id="o1"', `${option}<nvpair id="o1"`)
    .replace('<group id="g1">', `$&<meta_attributes id="g1-meta">${priority}</meta_attributes>`);
}

class Split {
  readonly world: World;
  readonly beganMs: number;

  constructor(seed: number) {
    const few = { nodes: 3, groups: 2, witnesses: ["n3"] } as const;
    this.world = new World({ seed, mutation: null, ...few, edit: configured });
    for (const node of this.world.nodes.values()) node.powerOn();
    this.run(12_000);
    expect([this.placeOf("g0-fs"), this.placeOf("g1-fs")]).toEqual(["n1", "n2"]);
    this.beganMs = this.world.queue.nowMs;
  }

  run(forMs: number): void {
    this.world.run(this.world.queue.nowMs + forMs);
  }

  placeOf(resource: string): NodeName | null {
    const nodes = [...this.world.nodes.values()];
    return nodes.find(({ active }) => active.has(resource))?.name ?? null;
  }

  /** When each node was powered off, relative to the start of the partition. */
  get shots(): readonly { readonly node: NodeName; readonly afterMs: number }[] {
    return this.world.notes.flatMap((note) => {
      const [, atMs, node] = /^ *(\d+) power off (\w+)$/.exec(note) ?? [];
      return node === undefined ? [] : [{ node, afterMs: Number(atMs) - this.beganMs }];
    });
  }
}

test.each(SEEDS)("the high-priority node survives a short partition (%i)", (seed) => {
  const split = new Split(seed);
  const { network, names } = split.world;
  network.part(new Set(["n2"]), names);
  split.run(DELAY_MS / 2);
  network.heal();
  split.run(2 * DELAY_MS);
  expect(split.shots).toEqual([]);
  expect([split.placeOf("g0-fs"), split.placeOf("g1-fs")]).toEqual(["n1", "n2"]);
});

test.each(SEEDS)("the low-priority node is fenced immediately (%i)", (seed) => {
  const split = new Split(seed);
  split.world.network.part(new Set(["n1"]), split.world.names);
  split.run(DELAY_MS / 2);
  expect(split.shots).toMatchObject([{ node: "n1" }]);
  expect(split.shots[0]!.afterMs).toBeLessThan(SOON_MS);
  expect(split.placeOf("g0-fs")).toBe("n2");
});

test.each(SEEDS)(
  "in a lasting partition, the high-priority node is fenced once, after the delay (%i)",
  (seed) => {
    const split = new Split(seed);
    split.world.network.part(new Set(["n2"]), split.world.names);
    split.run(DELAY_MS / 2);
    // Trigger a new scheduler run, which must not restart the fencing delay
    split.world.nodes.get("n1")!.kill("g0-fs");
    split.run(2 * DELAY_MS);
    expect(split.shots).toMatchObject([{ node: "n2" }]);
    expect(split.shots[0]!.afterMs).toBeGreaterThan(DELAY_MS);
    expect(split.shots[0]!.afterMs).toBeLessThan(DELAY_MS + SOON_MS);
    expect([split.placeOf("g0-fs"), split.placeOf("g1-fs")]).toEqual(["n1", "n1"]);
  },
);
