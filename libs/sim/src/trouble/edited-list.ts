/**
 * A fault: somebody edits `nodes` in the configuration of one node, and its services start again
 * with that. It stays so to the end: the cluster must come to rest all the same.
 */
import { type NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

const ONE_RUN_OF = 6;
const WITHIN_MS = 25_000;

/**
 * In some runs, beside the other faults. It draws from a source of its own, so other runs stay as
 * they are.
 */
export function editOneList(world: World, seed: number): void {
  const prng = new Prng(seed ^ 0x115_7ed);
  if (prng.below(ONE_RUN_OF) !== 0) return;
  const node = world.nodes.get(world.names[prng.below(world.names.length)]!)!;
  const listed = editedList(node.name, world.names, prng);
  const downMs = 50 + prng.below(700);
  world.queue.after(prng.below(WITHIN_MS), () => restartWith(world, { node, listed, downMs }));
}

function restartWith(
  world: World,
  { node, listed, downMs }: { node: SimNode; listed: readonly NodeName[]; downMs: number },
): void {
  // Where there is no cluster yet the list decides who is asked, and a wrong one is to be corrected
  if (node.disk.log.identity.clusterUuid === null) return;
  world.note(`${node.name} starts again with the list ${listed.join(" ")}`);
  node.crash();
  node.listed = listed;
  world.queue.after(downMs, () => node.start());
}

/** Half of the time itself alone, else with some of the others, or with one that does not exist. */
function editedList(own: NodeName, names: readonly NodeName[], prng: Prng): readonly NodeName[] {
  if (prng.below(2) === 0) return [own];
  const kept = names.filter((name) => name === own || prng.below(2) === 0);
  return prng.below(2) === 0 ? kept : [...kept, "n9"];
}
