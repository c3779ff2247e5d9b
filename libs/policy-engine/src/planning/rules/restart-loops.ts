/**
 * Keeps a resource off a node on which it has failed soon after each start. These are trials: if
 * no other node can take it, the restarts go on. Source: docs/adr/0054-retries.md.
 */
import { LOOPING_FAILURES } from "@quorate/replica";
import {
  type Resource,
  cloneOf,
  displayId,
  leavesOfAll,
  mayChange,
  wholeOf,
  workingStateOf,
} from "@quorate/scheduler";
import type { AvoidedNode } from "@quorate/health";
import type { Place } from "../../snapshot/facts.ts";
import type { Draft, Trial, Trials } from "./rule.ts";

const REASON = `it failed there ${LOOPING_FAILURES} times in a row, soon after its start`;

interface Loop extends Place {
  readonly top: Resource;
  /** True if the decision places the resource on that node. */
  readonly isChosen: boolean;
}

export function trialsOfRestartLoops(draft: Draft): Trials {
  const wanted = [...Map.groupBy(loopsOf(draft), ({ top }) => top)]
    .filter(([, loops]) => loops.some(({ isChosen }) => isChosen))
    .map(([top, loops]): readonly Trial[] => [
      {
        amendments: loops.map(({ resource, node }) => ({
          kind: "ban",
          resource,
          node,
          reason: REASON,
        })),
        resources: [top.id],
        // A resource that finds no other node counts as harmed
        isMet: () => true,
      },
    ]);
  return { wanted, guards: [] };
}

export function avoidedNodes(draft: Draft): readonly AvoidedNode[] {
  const loops = loopsOf(draft);
  const staying = new Set(loops.flatMap(({ top, isChosen }) => (isChosen ? top : [])));
  return loops
    .filter(({ top }) => !staying.has(top))
    .map(({ resource, node }) => ({ resource, node, cause: REASON }));
}

function loopsOf({ facts, decision }: Draft): readonly Loop[] {
  if (facts.restartLoops.length === 0 || !decision.state.haveQuorum) return [];
  const instances = Map.groupBy(leavesOfAll(workingStateOf(decision).resources), displayId);
  return facts.restartLoops.flatMap(({ resource, node }) => {
    const leaves = instances.get(resource) ?? [];
    const isHealthyThere = ({ failed, runningOn }: Resource): boolean =>
      !failed && runningOn.some(({ name }) => name === node);
    if (leaves.length === 0 || !leaves.every(mayMove) || leaves.some(isHealthyThere)) return [];
    const isChosen = leaves.some(({ assigned }) => assigned?.name === node);
    return { resource, node, top: wholeOf(leaves[0]!), isChosen };
  });
}

/** In a promotable clone, only the agent knows which copies have the data. */
function mayMove(leaf: Resource): boolean {
  return (
    mayChange(leaf) &&
    !leaf.meta.has("migration-threshold") &&
    cloneOf(leaf)?.clone?.promotable !== true
  );
}
