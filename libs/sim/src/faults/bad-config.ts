/**
 * A fault: one node's services restart with an invalid configuration. The services must fall back
 * to the last good configuration (decision "Bad configuration"), so the fault should have the same
 * effect as an ordinary restart.
 */
import { Prng } from "@quorate/core";
import type { World } from "../world.ts";

const ONE_RUN_OF = 6;
const WITHIN_MS = 25_000;

/**
 * Breaks one node's configuration in some simulation runs. Uses a separate PRNG, so that the random
 * sequence of the remaining runs is unaffected.
 */
export function breakOneConfig(world: World, seed: number): void {
  const prng = new Prng(seed ^ 0x5b01);
  if (prng.below(ONE_RUN_OF) !== 0) return;
  const node = world.nodes.get(world.names[prng.below(world.names.length)]!)!;
  const downMs = 50 + prng.below(700);
  world.queue.after(prng.below(WITHIN_MS), () => {
    world.note(`${node.name} restarts with an invalid configuration`);
    node.crash();
    node.hasBadConfig = true;
    world.queue.after(downMs, () => node.start());
  });
}
