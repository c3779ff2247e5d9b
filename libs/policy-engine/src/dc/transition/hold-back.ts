/** Removes the actions of resources that must wait, without leaving another resource stopped. */
import type { ResourceId } from "@quorate/core";
import { type Replica, configuredId } from "@quorate/replica";
import { type Action, type Graph, withoutActions } from "@quorate/transition";
import { tiedTo, topOf } from "../../resource-state/related-resources.ts";
import { withOptionalFollowers, withoutOptionalWaits } from "./optional-orders.ts";

export interface HeldPlan {
  readonly graph: Graph;
  /** Top-level resources that get no actions in this transition. */
  readonly held: ReadonlySet<ResourceId>;
}

interface Hold {
  readonly resources: readonly ResourceId[];
  /** Further actions to remove. */
  readonly actions: readonly Action[];
  /** Whether a resource with an optional order after a held action goes ahead, or is held too. */
  readonly followers: "overtake" | "wait";
}

/** Each task that takes something away, with the task that gives it back. */
const REVERSALS = [
  ["stop", "start"],
  ["demote", "promote"],
] as const;

/** Each repetition holds at least one more resource. */
export function holdBack(graph: Graph, hold: Hold, replica: Replica): HeldPlan {
  const tied = tiedTo(replica, hold.resources);
  const waits = hold.followers === "wait";
  const held = waits ? withOptionalFollowers(graph, tied, replica) : tied;
  const ofHeld = graph.actions.filter(
    ({ resource }) => resource !== null && held.has(topOf(replica, resource)),
  );
  const left = new Set([...hold.actions, ...ofHeld].map(({ id }) => id));
  if (left.size === 0) return { graph, held };
  const rest = withoutActions(waits ? graph : withoutOptionalWaits(graph, left, replica), left);
  // Even without a constraint, a start may need the capacity that a held stop frees
  const stranded = [...strandedPrimitives(graph, rest), ...unannouncedClones(graph, rest, replica)];
  if (stranded.length === 0) return { graph: rest, held };
  return holdBack(graph, { ...hold, resources: [...held, ...stranded] }, replica);
}

/**
 * Returns the primitives that `rest` would stop or demote, without the start or promotion that was
 * planned to follow. A clone that only grows more slowly is not among them.
 */
export function strandedPrimitives(planned: Graph, rest: Graph): readonly ResourceId[] {
  return REVERSALS.flatMap(([lower, raise]) => {
    const [due, kept] = [count(raise, planned), count(raise, rest)];
    return [...count(lower, rest)]
      .filter(([id, lowered]) => (kept.get(id) ?? 0) < Math.min(lowered, due.get(id) ?? 0))
      .map(([id]) => id);
  });
}

/** Returns the clones that `rest` would change without all their planned notifications. */
function unannouncedClones(planned: Graph, rest: Graph, replica: Replica): readonly ResourceId[] {
  const kept = count("notify", rest);
  const incomplete = [...count("notify", planned)].filter(([id, due]) => kept.get(id) !== due);
  const changed = REVERSALS.flat().flatMap((task) => [...count(task, rest).keys()]);
  const changedTops = new Set(changed.map((id) => topOf(replica, id)));
  return incomplete.map(([id]) => topOf(replica, id)).filter((top) => changedTops.has(top));
}

/**
 * Counts the operations with this task, by resource. Anonymous instances share their id. The
 * promoted role passes between unique instances too, so it is counted by primitive.
 */
function count(wanted: string, { actions }: Graph): ReadonlyMap<ResourceId, number> {
  const counts = new Map<ResourceId, number>();
  for (const { kind, task, resource } of actions) {
    if (kind !== "rsc" || resource === null || task !== wanted) continue;
    const id = task === "promote" || task === "demote" ? configuredId(resource) : resource;
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return counts;
}
