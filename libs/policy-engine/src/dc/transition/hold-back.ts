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

/** Each repetition holds at least one more resource. */
export function holdBack(graph: Graph, hold: Hold, replica: Replica): HeldPlan {
  const tied = tiedTo(replica, hold.resources);
  const waits = hold.followers === "wait";
  const held = waits ? withOptionalFollowers(graph, tied, replica) : tied;
  const ofHeld = graph.actions.filter(
    ({ resource }) => resource !== null && held.has(topOf(replica, resource)),
  );
  const rest = withoutActions(
    waits ? graph : withoutOptionalWaits(graph, held, replica),
    new Set([...hold.actions, ...ofHeld].map(({ id }) => id)),
  );
  // A start can follow a held action without a constraint: it may need the capacity that a stop frees
  const [planned, kept] = [resourcesWith("start", graph), resourcesWith("start", rest)];
  const stranded = [...resourcesWith("stop", rest)].filter(
    (id) => planned.has(id) && !kept.has(id),
  );
  if (stranded.length === 0) return { graph: rest, held };
  return holdBack(graph, { ...hold, resources: [...held, ...stranded] }, replica);
}

function resourcesWith(task: string, { actions }: Graph): ReadonlySet<ResourceId> {
  const operations = actions.filter((one) => one.kind === "rsc" && one.task === task);
  return new Set(operations.flatMap(({ resource }) => resource ?? []));
}
