/** Asks the planner where the resources would run after some nodes are lost and fenced. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type Placements,
  explainResource,
  nodesOf,
  placementsOf,
  withNodeDown,
  withQuorum,
} from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { planTransition } from "../planning/plan-transition.ts";
import { FAILING_START } from "../planning/rules/failing-starts.ts";
import { settle } from "../planning/settle.ts";
import { withFacts, withNodesOff } from "../snapshot/facts.ts";

/** Primitives that cannot start on a node, for a reason that the CIB does not show. */
export interface Exclusion {
  readonly node: NodeName;
  readonly resources: readonly ResourceId[];
}

export interface Move {
  /** A top-level resource. */
  readonly resource: ResourceId;
  /** The nodes on which it would newly run, or be promoted. */
  readonly to: readonly NodeName[];
  readonly isPromotion: boolean;
}

export interface Outage {
  /** A top-level resource. */
  readonly resource: ResourceId;
  /** Its primitives that would run nowhere. Empty if it would run, but not be promoted. */
  readonly primitives: readonly ResourceId[];
}

export interface LossOutcome {
  readonly moves: readonly Move[];
  readonly outages: readonly Outage[];
  readonly placements: Placements;
  /** The transitions of the recovery. */
  readonly graphs: readonly Graph[];
  /** The CIB right after the fencing. */
  readonly cib: Cib;
}

export interface Loss {
  readonly nodes: readonly NodeName[];
  /** The placements without the loss. */
  readonly before: Placements;
  readonly exclusions: readonly Exclusion[];
  /** If false, the outcome is that after an administrator has confirmed that they are off. */
  readonly canBeFenced: boolean;
}

/** In `start`, the nodes are marked as lost. Assumes that the others keep their quorum. */
export function simulateLoss(start: Cib, nowMs: number, loss: Loss): LossOutcome {
  const failingStarts = loss.exclusions.flatMap(({ node, resources }) =>
    resources.map((resource) => ({ resource, node })),
  );
  const lost = withQuorum(withFacts(start, { failingStarts }));
  const down = loss.nodes.reduce((input, node) => withNodeDown(node)(input), lost);
  const cib = withNodesOff(down, loss.nodes);
  // The cluster places the resources before it fences, and the order of placement depends on that
  const { plans, last } = settle(loss.canBeFenced ? lost : cib, nowMs);
  const moves: Move[] = [];
  const placements = placementsOf(last, loss.nodes);
  for (const [resource, is] of placements) {
    const was = loss.before.get(resource);
    if (was === undefined) continue;
    const promoted = is.promotedOn.filter((node) => !was.promotedOn.includes(node));
    const oldNodes = nodesOf(was);
    const to =
      promoted.length > 0 ? promoted : [...nodesOf(is)].filter((node) => !oldNodes.has(node));
    if (to.length > 0) moves.push({ resource, to, isPromotion: promoted.length > 0 });
  }
  const outages = outagesBetween(loss.before, placements);
  return { moves, outages, placements, graphs: plans.map(({ graph }) => graph), cib };
}

export function outagesBetween(before: Placements, after: Placements): readonly Outage[] {
  return [...after].flatMap(([resource, is]) => {
    const was = before.get(resource);
    if (was === undefined) return [];
    const primitives = [...was.primitives.keys()].filter((id) => !is.primitives.has(id));
    const isUnpromoted = was.promotedOn.length > 0 && is.promotedOn.length === 0;
    return primitives.length > 0 || isUnpromoted ? { resource, primitives } : [];
  });
}

export interface OutageCause {
  /** Root cause first. Says nothing about the lost node and the exclusions. */
  readonly reasons: readonly string[];
  /** Changes that together would prevent the outage. Empty if none was found. */
  readonly changes: readonly { readonly text: string; readonly command: string | null }[];
}

/** Plans about `trialsMax` times. `cib` is that of the `LossOutcome`. */
export function explainOutage(
  cib: Cib,
  nowMs: number,
  question: {
    readonly resource: ResourceId;
    readonly lost: readonly NodeName[];
    readonly trialsMax: number;
  },
): OutageCause {
  const { resource, lost, trialsMax } = question;
  const explained = explainResource(
    cib,
    nowMs,
    { resource, node: null, trialsMax, assumedLost: lost },
    { decision: planTransition(cib, nowMs), plan: planTransition, holds: [] },
  );
  if (!explained.ok) return { reasons: [], changes: [] };
  const { obstacles, change } = explained.value;
  const [single] = change?.found ?? [];
  return {
    reasons: obstacles.filter((text) => !text.includes(FAILING_START)),
    changes: single === undefined ? (change?.together ?? []) : [single],
  };
}
