/** Tests the restart backoff with a resource that crashes right after each start. */
import { expect, test } from "vitest";
import { World } from "./world.ts";

const STEP_MS = 20;
const RESOURCES = ["g0-ip", "g0-fs", "g1-ip", "g1-fs"];
/** With another node, g0 would move after its third failure: see restart-loops.test.ts. */
const ONLY_ON_N1 = ["n2", "n3"]
  .map((node) => `<rsc_location id="not-${node}" rsc="g0" node="${node}" score="-INFINITY"/>`)
  .join("");

class Flapping {
  readonly world = new World({
    seed: 7,
    nodes: 3,
    groups: 2,
    mutation: null,
    edit: (cib) => cib.replace("</constraints>", `${ONLY_ON_N1}$&`),
  });
  /** The virtual times, in seconds, at which the resource g0-fs started. */
  readonly starts: number[] = [];
  dies = false;

  constructor() {
    for (const node of this.world.nodes.values()) node.powerOn();
    this.until(() => RESOURCES.every((resource) => this.placeOf(resource) !== null), 60_000);
    this.run(5_000);
  }

  placeOf(resource: string): string | null {
    const nodes = [...this.world.nodes.values()];
    return nodes.find(({ active }) => active.has(resource))?.name ?? null;
  }

  run(forMs: number): void {
    const endMs = this.world.queue.nowMs + forMs;
    this.until(() => this.world.queue.nowMs >= endMs, forMs + STEP_MS);
  }

  /**
   * Runs until `holds` is true, and returns the elapsed time. While `dies` is set, kills g0-fs
   * after each step.
   */
  until(holds: () => boolean, withinMs: number): number {
    const sinceMs = this.world.queue.nowMs;
    while (!holds()) {
      expect(this.world.queue.nowMs - sinceMs, "virtual ms").toBeLessThan(withinMs);
      this.world.run(this.world.queue.nowMs + STEP_MS);
      const place = this.dies ? this.placeOf("g0-fs") : null;
      if (place === null) continue;
      this.starts.push(Math.round(this.world.queue.nowMs / 1_000));
      this.world.nodes.get(place)!.kill("g0-fs");
    }
    return this.world.queue.nowMs - sinceMs;
  }
}

test("restarts back off, and do not delay other recoveries", () => {
  const cluster = new Flapping();
  cluster.dies = true;
  cluster.run(200_000);
  const pauses = cluster.starts.slice(1).map((at, index) => at - cluster.starts[index]!);
  expect(cluster.starts.length).toBeGreaterThan(6);
  expect(cluster.starts.length).toBeLessThan(14);
  expect(pauses.at(-1)).toBeGreaterThanOrEqual(30);

  // While the restart is delayed, another resource fails, and then that resource's node dies
  const other = cluster.placeOf("g1-fs")!;
  cluster.world.nodes.get(other)!.kill("g1-fs");
  expect(cluster.until(() => cluster.placeOf("g1-fs") !== null, 10_000)).toBeLessThan(5_000);
  cluster.world.nodes.get(cluster.placeOf("g1-fs")!)!.powerOff();
  expect(cluster.until(() => cluster.placeOf("g1-fs") !== null, 30_000)).toBeLessThan(20_000);

  cluster.dies = false;
  cluster.until(() => cluster.placeOf("g0-fs") !== null, 70_000);
});
