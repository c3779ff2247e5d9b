/**
 * Finds the smallest single change that would make a resource run, on a given node or on any node.
 * Each candidate change is tested by scheduling and simulating the edited CIB. The search is pure,
 * bounded and deterministic.
 */
import type { Cib } from "@quorate/cib";
import { readState, schedule } from "../schedule.ts";
import { simulateGraph } from "../simulate.ts";
import type { ClusterState, Decision, ResourceTree } from "../types.ts";
import type { Change, ChangeContext } from "./suggested-change-types.ts";
import { absences, capacities, possibleChanges, repairs } from "./suggested-changes.ts";
import { droppedConstraints, preferences, stickiness } from "./constraint-changes.ts";
import { isPartOf, plainId } from "./related-resources.ts";
import { utcText } from "./time-text.ts";

export interface FoundChange {
  /** An instruction for the administrator. */
  readonly text: string;
  /** The command that makes the change, or null if there is none. */
  readonly command: string | null;
  /**
   * Other resources that the change would also move, start or stop. Members of the same group or
   * clone are not listed.
   */
  readonly alsoMoves: readonly {
    readonly resource: string;
    readonly from: string | null;
    readonly to: string | null;
  }[];
}

export interface WhatIf {
  /**
   * The single changes that would make the resource run, least intrusive first. Empty if no such
   * change was found.
   */
  readonly found: readonly FoundChange[];
  /** A minimal combination of changes, if no single change helps. Empty if none was found. */
  readonly together: readonly FoundChange[];
  readonly tried: number;
  /** True if the search reached its limit without a result, and untried changes remain. */
  readonly more: boolean;
}

/**
 * The maximum number of changes to try. Each trial runs the scheduler, which takes 0.25 s in the
 * largest clusters.
 */
const TRIALS_MAX = 60;
/** Maximum number of suggestions: the best one and two alternatives. */
const FOUND_MAX = 3;
/** Maximum number of changes to try in combination. */
const TOGETHER_MAX = 20;
/** Maximum number of transitions to simulate until the resource runs. */
const TRANSITIONS_MAX = 3;

/**
 * The maximum number of future times to simulate. Each is a time at which a date rule changes its
 * result or a failure expires.
 */
const DATES_MAX = 5;

export function findChanges(
  context: ChangeContext,
  nowMs: number,
  trialsMax: number = TRIALS_MAX,
): WhatIf {
  const changes = possibleChanges(context);
  const found: FoundChange[] = findDate(context);
  let tried = 0;
  for (const { text, command, edit } of changes) {
    if (tried >= trialsMax || found.length >= FOUND_MAX) break;
    tried += 1;
    const decision = decideWith([edit], { context, nowMs });
    if (decision !== null) found.push({ text, command, alsoMoves: otherMoves(decision, context) });
  }
  const together = found.length > 0 || tried < changes.length ? [] : findTogether(context, nowMs);
  return { found, together, tried, more: tried < changes.length && found.length === 0 };
}

/** Returns the decision for the edited CIB, or null if the resource would still not run. */
function decideWith(
  edits: readonly Change["edit"][],
  { context, nowMs }: { readonly context: ChangeContext; readonly nowMs: number },
): Decision | null {
  const changed = edits.reduce((cib, edit) => edit(cib), context.cib);
  const decision = (context.plan ?? schedule)(changed, nowMs, "all");
  return isPlaced(decision, context) && comesToRun(changed, decision, { context, nowMs })
    ? decision
    : null;
}

/** Suggests waiting if a date rule or an expiring failure will let the resource run. */
function findDate(context: ChangeContext): FoundChange[] {
  let atMs = context.decision.graph.recheckAtMs;
  for (let date = 0; date < DATES_MAX && atMs !== null; date += 1) {
    const decision = decideWith([], { context, nowMs: atMs });
    if (decision !== null)
      return [
        {
          text: `Wait until ${utcText(atMs)}, when a failure expires or a date rule changes`,
          command: null,
          alsoMoves: otherMoves(decision, context),
        },
      ];
    atMs = (context.plan ?? schedule)(context.cib, atMs, "all").graph.recheckAtMs;
  }
  return [];
}

/**
 * Finds a combination of changes that makes the resource run. Tries all changes that only remove an
 * obstacle together, then adds a location preference, then adds the more intrusive changes.
 * Unnecessary changes are removed from the first combination that works.
 */
function findTogether(context: ChangeContext, nowMs: number): FoundChange[] {
  const all = [...repairs(context), ...absences(context)];
  const preference = preferences(context).slice(0, 1);
  const lessWanted = [
    ...stickiness(context),
    ...capacities(context),
    ...preference,
    ...droppedConstraints(context),
  ];
  for (const tried of [all, [...all, ...preference], [...all, ...lessWanted]]) {
    if (
      tried.length > TOGETHER_MAX ||
      decideWith(
        tried.map(({ edit }) => edit),
        { context, nowMs },
      ) === null
    )
      continue;
    const needed = tried.reduceRight<readonly Change[]>((kept, change) => {
      const without = kept.filter((one) => one !== change);
      return decideWith(
        without.map(({ edit }) => edit),
        { context, nowMs },
      ) === null
        ? kept
        : without;
    }, tried);
    return needed.map(({ text, command }) => ({ text, command, alsoMoves: [] }));
  }
  return [];
}

/**
 * True if the decision assigns the resource as requested. This cheap check rules out most changes.
 */
function isPlaced(
  { assignments }: Decision,
  { relations, node, promoted }: ChangeContext,
): boolean {
  return assignments.some(
    ({ resource, to, role }) =>
      isPartOf(relations, resource) &&
      to !== null &&
      (node === null || to === node) &&
      (!promoted || role === "Promoted"),
  );
}

/**
 * True if the resource runs after the transitions are simulated. An assignment alone is not enough,
 * because the start may be blocked.
 */
export function comesToRun(
  cib: Cib,
  decision: Decision,
  { context, nowMs }: { readonly context: ChangeContext; readonly nowMs: number },
): boolean {
  let [at, next] = [cib, decision];
  for (let transition = 0; transition < TRANSITIONS_MAX; transition += 1) {
    at = simulateGraph(at, next, nowMs).after;
    if (runs(readState(at, nowMs), context)) return true;
    if (next.graph.actions.length === 0) return false;
    next = (context.plan ?? schedule)(at, nowMs, "all");
  }
  return false;
}

/**
 * True if the resource runs as requested: all members of a group, or one instance of a clone. A
 * primitive that has failed, is active on several nodes, or is on a lost node does not count.
 */
export function runs(
  state: ClusterState,
  { relations, node, promoted }: Pick<ChangeContext, "relations" | "node" | "promoted">,
): boolean {
  const lost = new Set(state.nodes.filter(({ online }) => !online).map(({ name }) => name));
  const places = new Map(
    state.resources.map(({ id, runningOn, failed, role }) => {
      const [place, another] = runningOn;
      const well =
        place !== undefined &&
        another === undefined &&
        !failed &&
        !lost.has(place) &&
        (!promoted || role === "Promoted");
      return [id, well ? place : null];
    }),
  );
  const runsWhole = (tree: ResourceTree): boolean => {
    if (tree.kind === "primitive") {
      const place = places.get(tree.id) ?? null;
      return (
        tree.id.endsWith(relations.instance) && place !== null && (node === null || place === node)
      );
    }
    return tree.kind === "group" ? tree.children.every(runsWhole) : tree.children.some(runsWhole);
  };
  return treesOf(state.tree, relations.id).some(runsWhole);
}

/** Returns the subtrees with this configured id: one resource, or all its instances in a clone. */
function treesOf(trees: readonly ResourceTree[], id: string): ResourceTree[] {
  return trees.flatMap((tree) => (plainId(tree.id) === id ? [tree] : treesOf(tree.children, id)));
}

function otherMoves(
  decision: Decision,
  { decision: before, relations }: ChangeContext,
): FoundChange["alsoMoves"] {
  const old = new Map(before.assignments.map(({ resource, to }) => [resource, to]));
  return decision.assignments.flatMap(({ resource, to }) => {
    const from = old.get(resource);
    const other = !relations.family.has(plainId(resource)) && !resource.startsWith("what-if-");
    return other && from !== undefined && from !== to ? [{ resource, from, to }] : [];
  });
}
