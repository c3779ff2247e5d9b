/**
 * A fault: one node's services restart with an edited `nodes` list. The edit is never undone, and
 * the cluster must still converge.
 */
import { type NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

const ONE_RUN_OF = 6;
const WITHIN_MS = 25_000;

/**
 * Edits one node's `nodes` list in some simulation runs. Uses a separate PRNG, so that the random
 * sequence of the remaining runs is unaffected.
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
  // Skip this fault before bootstrap, because bootstrap needs a correct node list
  if (node.disk.log.identity.clusterUuid === null) return;
  world.note(`${node.name} restarts with the node list ${listed.join(" ")}`);
  node.crash();
  node.listed = listed;
  world.queue.after(downMs, () => node.start());
}

/**
 * Returns a wrong node list: either only the node itself, or a random subset of the nodes,
 * sometimes with a nonexistent node added.
 */
function editedList(own: NodeName, names: readonly NodeName[], prng: Prng): readonly NodeName[] {
  if (prng.below(2) === 0) return [own];
  const kept = names.filter((name) => name === own || prng.below(2) === 0);
  return prng.below(2) === 0 ? kept : [...kept, "n9"];
}
