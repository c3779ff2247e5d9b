/** Removes the actions of resources that must wait, without leaving another resource stopped. */
import type { ResourceId } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { type Action, type Graph, withoutActions } from "@quorate/transition";
import { tiedTo, topOf } from "../../state-queries/related-resources.ts";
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

const RAISING = ["start", "promote"];
const LOWERING = ["stop", "demote"];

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
  const [planned, kept] = [count(RAISING, graph, replica), count(RAISING, rest, replica)];
  const lowered = [...count(LOWERING, rest, replica).keys()];
  const stranded = lowered.filter((top) => planned.get(top) !== kept.get(top));
  if (stranded.length === 0) return { graph: rest, held };
  return holdBack(graph, { ...hold, resources: [...held, ...stranded] }, replica);
}

/** Counts the operations with these tasks, by top-level resource. */
function count(
  tasks: readonly string[],
  { actions }: Graph,
  replica: Replica,
): ReadonlyMap<ResourceId, number> {
  const counts = new Map<ResourceId, number>();
  for (const { kind, task, resource } of actions) {
    if (kind !== "rsc" || resource === null || !tasks.includes(task)) continue;
    const top = topOf(replica, resource);
    counts.set(top, (counts.get(top) ?? 0) + 1);
  }
  return counts;
}
