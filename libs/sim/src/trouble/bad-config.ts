/**
 * A fault: somebody saves a configuration that no service can use, and those of one node start
 * again with it. They go on with what they had (decision D13), so it is a restart like any other.
 */
import { Prng } from "@quorate/core";
import type { World } from "../world.ts";

const ONE_RUN_OF = 6;
const WITHIN_MS = 25_000;

/**
 * In some runs, beside the other faults. It draws from a source of its own, so other runs stay as
 * they are.
 */
export function spoilOneConfig(world: World, seed: number): void {
  const prng = new Prng(seed ^ 0x5b01);
  if (prng.below(ONE_RUN_OF) !== 0) return;
  const node = world.nodes.get(world.names[prng.below(world.names.length)]!)!;
  const downMs = 50 + prng.below(700);
  world.queue.after(prng.below(WITHIN_MS), () => {
    world.note(`${node.name} starts again with a configuration that it cannot use`);
    node.crash();
    node.hasBadConfig = true;
    world.queue.after(downMs, () => node.start());
  });
}
