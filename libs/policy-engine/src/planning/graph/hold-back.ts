/** Applies holds: removes the actions that must wait, without leaving another service stopped. */
import type { ResourceId } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import {
  type Action,
  type ActionId,
  type Graph,
  withPredecessors,
  withoutActions,
  withoutWaitsFor,
} from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Indexed } from "../../resource-state/constrained-resources.ts";
import { tiedTo, topOf } from "../../resource-state/related-resources.ts";
import { withOptionalFollowers, withoutOptionalWaits } from "./optional-orders.ts";
import { strandedStops } from "./stranded-stops.ts";

export interface Hold {
  readonly reason: string;
  /** These actions wait, and so do all that follow them. */
  readonly actions?: readonly Action[];
  /** These actions wait, but those that follow them go ahead. */
  readonly skipped?: readonly Action[];
  /** These resources, and all that are tied to them, get no action. */
  readonly resources?: readonly ResourceId[];
  /** These actions go ahead with all that they need, even if that leaves a service stopped. */
  readonly goals?: readonly Action[];
  /** True if it may last for long. A stop that it strands then holds no tied resource. */
  readonly isLasting?: true;
}

export interface HoldOptions {
  readonly resources: Indexed;
  /** Whether a resource with an optional order after a held action goes ahead, or is held too. */
  readonly followers: "overtake" | "wait";
}

export interface HeldPlan {
  readonly graph: Graph;
  /** Top-level resources that get no actions in this transition. */
  readonly held: ReadonlySet<ResourceId>;
}

const CHANGES: ReadonlySet<string> = new Set(["stop", "start", "demote", "promote"]);

export function holdBack(graph: Graph, holds: readonly Hold[], options: HoldOptions): HeldPlan {
  const { resources, followers } = options;
  const skipped = idsOf(holds.flatMap((one) => one.skipped ?? []));
  const waiting = idsOf(holds.flatMap((one) => one.actions ?? []));
  const names = holds.flatMap((one) => one.resources ?? []);
  if (skipped.size + waiting.size + names.length === 0) return { graph, held: new Set() };

  const planned = withoutWaitsFor(graph, skipped);
  const goals = holds.flatMap((one) => one.goals ?? []);
  const needed = withPredecessors(planned.actions, goals);
  const expand = (ids: readonly ResourceId[]): ReadonlySet<ResourceId> => {
    const tied = tiedTo(resources, ids);
    return followers === "wait" ? withOptionalFollowers(planned, tied, resources) : tied;
  };
  const named = expand(names);
  const sparesTied = holds.every(
    (one) => one.isLasting ?? (one.actions?.length ?? 0) + (one.resources?.length ?? 0) === 0,
  );
  const affected: ResourceId[] = [];
  // Each repetition holds at least one more resource
  for (;;) {
    const others = sparesTied ? affected.map((id) => topOf(resources, id)) : expand(affected);
    const held = new Set([...named, ...others]);
    const ofHeld = planned.actions.filter(({ id, resource }) => {
      const top = resource === null ? null : topOf(resources, resource);
      return top !== null && (named.has(top) || (held.has(top) && !needed.has(id)));
    });
    const left = new Set([...skipped, ...waiting, ...idsOf(ofHeld)]);
    if (left.size === 0) return { graph, held };
    const free = followers === "wait" ? planned : withoutOptionalWaits(planned, left, resources);
    const rest = withoutActions(free, left);
    // Even without a constraint, a start may need the capacity that a held stop frees
    const more = [
      ...strandedStops(planned, rest).map(({ resource }) => resource),
      ...unannouncedClones(planned, rest, resources),
      ...unprobedResources(withoutActions(planned, skipped), rest),
    ].filter((id) => !held.has(topOf(resources, id)));
    if (more.length === 0) return { graph: rest, held };
    affected.push(...more);
  }
}

/** Returns the clones that `rest` would change without all their planned notifications. */
function unannouncedClones(planned: Graph, rest: Graph, resources: Indexed): readonly ResourceId[] {
  const changes = rest.actions.filter(isOperation).filter(({ task }) => CHANGES.has(task));
  const changed = new Set(changes.map(({ resource }) => topOf(resources, resource)));
  return losers(planned, rest, ({ task }) => task === "notify").filter((id) =>
    changed.has(topOf(resources, id)),
  );
}

/** The plan assumes the result of each probe, so it does not hold without that probe. */
function unprobedResources(planned: Graph, rest: Graph): readonly ResourceId[] {
  return losers(planned, rest, isProbe);
}

/** Returns the resources that have fewer operations of a kind in `rest` than in `planned`. */
function losers(
  planned: Graph,
  rest: Graph,
  isOfKind: (action: Action) => boolean,
): readonly ResourceId[] {
  const [due, kept] = [planned, rest].map(({ actions }) =>
    Map.groupBy(actions.filter(isOperation).filter(isOfKind), ({ resource }) => resource),
  );
  return [...due!].flatMap(([id, { length }]) => (kept!.get(id)?.length === length ? [] : id));
}

function idsOf(actions: readonly Action[]): ReadonlySet<ActionId> {
  return new Set(actions.map(({ id }) => id));
}
