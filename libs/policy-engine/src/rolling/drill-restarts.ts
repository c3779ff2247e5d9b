/** Predicts how often a drill restarts services, by simulating each of its drains and moves. */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { RunMove } from "@quorate/replica";
import { withoutNegativeProbes } from "@quorate/scheduler";
import { homeFacts, homesOf, nextTrial } from "./drill-moves.ts";
import { nextNode } from "./run-nodes.ts";
import { type PlanQuestion, calmedAt } from "./run-plan.ts";

/** Limits the simulation, in pairs of nodes times active primitives. */
const EFFORT_MAX = 5_000;

/** A group counts once, and so does a clone's instance. Returns null if the cluster is too large. */
export function drillRestarts(
  start: Cib,
  nowMs: number,
  { nodes, dc }: PlanQuestion,
): number | null {
  const pending = new Set(nodes);
  let now = calmedAt(withoutNegativeProbes(start), nowMs, { nodes, pending, turn: null });
  if (nodes.length ** 2 * now.survey.active.length > EFFORT_MAX) return null;
  const homes = homesOf({ facts: homeFacts(now.survey) });
  const tried = new Set<string>();
  let restarts = 0;
  const advance = (node: NodeName, moves: readonly RunMove[], isDrained = false): void => {
    now = calmedAt(now.cib, nowMs, { nodes, pending, turn: { node, moves, isDrained } });
    restarts += now.started.length;
    for (const one of now.started) tried.add(one);
  };
  while (pending.size > 0) {
    const node = nextNode([...pending], dc, now.survey)!;
    const isNew = ({ resource }: RunMove): boolean => !tried.has(`${resource} ${node}`);
    advance(node, [], true);
    advance(node, []);
    let trial = nextTrial(homes, { node, step: "" }, isNew);
    while (trial !== null) {
      advance(node, trial.moves);
      trial = nextTrial(homes, { node, step: trial.step }, isNew);
    }
    if (pending.size === 1) advance(node, homes);
    // When the moves end, services return to the nodes that they prefer
    advance(node, []);
    pending.delete(node);
  }
  return restarts;
}
