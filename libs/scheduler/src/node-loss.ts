/** Predicts where the resources would run after some nodes are lost and fenced. Pure. */
import { type Cib, makeElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Graph } from "@quorate/transition";
import { schedule } from "./schedule.ts";
import type { Decision, ResourceTree } from "./types.ts";
import { withConstraints, withNodeDown, withQuorum } from "./why/cib-edits.ts";
import { explainResource } from "./why/explain-resource.ts";
import { plainId } from "./why/related-resources.ts";

/** Where a top-level resource runs once a decision is carried out. Fence devices are left out. */
export interface Placement {
  /** The nodes of each primitive that runs, by configured id. */
  readonly primitives: ReadonlyMap<ResourceId, readonly NodeName[]>;
  readonly promotedOn: readonly NodeName[];
}

export type Placements = ReadonlyMap<ResourceId, Placement>;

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
  readonly graph: Graph;
  /** The CIB right after the fencing. */
  readonly cib: Cib;
}

const EXCLUSION_ID = "what-if-exclusion";
const STARTING: ReadonlySet<string> = new Set(["Start", "Move", "Recover", "Restart", "Migrate"]);

export function placementsOf(
  { state, assignments, actions }: Decision,
  lost: readonly NodeName[] | null = null,
): Placements {
  const blocked = actions.filter((action) => action.blocked);
  const unstarted = new Set(
    blocked.filter(({ task }) => STARTING.has(task)).map(({ resource }) => resource),
  );
  const unpromoted = new Set(
    blocked.filter(({ task }) => task === "Promote").map(({ resource }) => resource),
  );
  const ignored = state.resources.filter(
    ({ agent, orphan }) => orphan || agent.class === "stonith",
  );
  // A resource keeps its assignment if the loss stops it through an order
  const stopped = actions.flatMap(({ task, resource }) =>
    lost !== null && task === "Stop" ? resource : [],
  );
  const skipped = new Set([...unstarted, ...stopped, ...ignored.map(({ id }) => id)]);
  const assigned = new Map(assignments.map((one) => [one.resource, one]));
  const placementOf = (tree: ResourceTree): Placement => {
    const primitives = new Map<ResourceId, NodeName[]>();
    const promotedOn = new Set<NodeName>();
    for (const id of leavesOf(tree)) {
      const { to = null, role = "Stopped" } = assigned.get(id) ?? {};
      if (to === null || lost?.includes(to) || role === "Stopped" || skipped.has(id)) continue;
      primitives.set(plainId(id), [...(primitives.get(plainId(id)) ?? []), to]);
      if (role === "Promoted" && !unpromoted.has(id)) promotedOn.add(to);
    }
    return { primitives, promotedOn: [...promotedOn] };
  };
  return new Map(state.tree.map((tree) => [tree.id, placementOf(tree)]));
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
  const bans = loss.exclusions.flatMap(({ node, resources }, at) =>
    resources.map((rsc) =>
      makeElement("rsc_location", {
        id: `${EXCLUSION_ID}-${at}-${rsc}`,
        rsc,
        node,
        score: "-INFINITY",
      }),
    ),
  );
  const lost = withQuorum(bans.length === 0 ? start : withConstraints(bans)(start));
  const cib = loss.nodes.reduce((one, node) => withNodeDown(node)(one), lost);
  // The cluster places the resources before it fences, and the order of placement depends on that
  const first = loss.canBeFenced ? schedule(lost, nowMs, "none") : null;
  // The resources of a node in maintenance are left alone until the decision after the fencing
  const isDeferred = first?.state.nodes.some(
    (one) => loss.nodes.includes(one.name) && one.maintenance,
  );
  const decision = first === null || isDeferred ? schedule(cib, nowMs, "none") : first;
  const moves: Move[] = [];
  const outages: Outage[] = [];
  const placements = placementsOf(decision, loss.nodes);
  for (const [resource, is] of placements) {
    const was = loss.before.get(resource);
    if (was === undefined) continue;
    const primitives = [...was.primitives.keys()].filter((id) => !is.primitives.has(id));
    const isUnpromoted = was.promotedOn.length > 0 && is.promotedOn.length === 0;
    if (primitives.length > 0 || isUnpromoted) outages.push({ resource, primitives });
    const promoted = is.promotedOn.filter((node) => !was.promotedOn.includes(node));
    const oldNodes = nodesOf(was);
    const to =
      promoted.length > 0 ? promoted : [...nodesOf(is)].filter((node) => !oldNodes.has(node));
    if (to.length > 0) moves.push({ resource, to, isPromotion: promoted.length > 0 });
  }
  return { moves, outages, placements, graph: decision.graph, cib };
}

export interface OutageCause {
  /** Root cause first. Says nothing about the lost node and the exclusions. */
  readonly reasons: readonly string[];
  /** Changes that together would prevent the outage. Empty if none was found. */
  readonly changes: readonly { readonly text: string; readonly command: string | null }[];
}

/** Runs the scheduler about `trialsMax` times. `cib` is that of the `LossOutcome`. */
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
  const explained = explainResource(cib, nowMs, {
    resource,
    node: null,
    trialsMax,
    assumedLost: lost,
  });
  if (!explained.ok) return { reasons: [], changes: [] };
  const { obstacles, change } = explained.value;
  const isReal = (text: string): boolean => !text.includes(EXCLUSION_ID);
  const single = change?.found.find(({ text }) => isReal(text));
  const changes = single === undefined ? (change?.together ?? []) : [single];
  return {
    reasons: obstacles.filter(isReal),
    changes: changes.every(({ text }) => isReal(text)) ? changes : [],
  };
}

export function nodesOf({ primitives }: Placement): ReadonlySet<NodeName> {
  return new Set([...primitives.values()].flat());
}

function leavesOf(tree: ResourceTree): readonly ResourceId[] {
  return tree.kind === "primitive" ? [tree.id] : tree.children.flatMap(leavesOf);
}
