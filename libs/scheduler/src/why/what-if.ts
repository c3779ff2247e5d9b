/**
 * Finds the smallest single change that would make a resource run, on a named node or anywhere:
 * possible changes are tried one after the other, each by deciding again and simulating the
 * decision. Pure, bounded, and always in the same order.
 */
import type { Cib } from "@quorate/cib";
import { readState, schedule } from "../schedule.ts";
import { simulateGraph } from "../simulate.ts";
import type { ClusterState, Decision, ResourceTree } from "../types.ts";
import type { Change, ChangeContext } from "./change.ts";
import { absences, capacities, possibleChanges, repairs } from "./changes.ts";
import { droppedConstraints, preferences, stickiness } from "./constraint-changes.ts";
import { isPartOf, plainId } from "./relations.ts";
import { utcText } from "./time-text.ts";

export interface FoundChange {
  /** What to do, in words. */
  readonly text: string;
  /** The command that does it; null when no command does. */
  readonly command: string | null;
  /**
   * Resources of other groups and clones that would then be put elsewhere than they will be without
   * the change.
   */
  readonly alsoMoves: readonly {
    readonly resource: string;
    readonly from: string | null;
    readonly to: string | null;
  }[];
}

export interface WhatIf {
  /** Smallest first; empty when no single change was found. */
  readonly found: readonly FoundChange[];
  /**
   * When no single change helps: changes that do together, none of which can be left out. Empty
   * when none were found.
   */
  readonly together: readonly FoundChange[];
  readonly tried: number;
  /** There were more to try than the bound lets. */
  readonly more: boolean;
}

/** Trials: each is a decision, which takes a quarter of a second in the largest clusters. */
const TRIALS_MAX = 60;
/** One answer and two more to choose from. */
const FOUND_MAX = 3;
/** More repairs than this are no advice any more. */
const TOGETHER_MAX = 20;
/** Transitions that may pass until it runs. */
const TRANSITIONS_MAX = 3;

/** Dates that are looked at: of rules, and of failures that are forgotten. */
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

/** What is decided with these changes; null when it does not come to run then. */
function decideWith(
  edits: readonly Change["edit"][],
  { context, nowMs }: { readonly context: ChangeContext; readonly nowMs: number },
): Decision | null {
  const changed = edits.reduce((cib, edit) => edit(cib), context.cib);
  const decision = schedule(changed, nowMs);
  return isPlaced(decision, context) && comesToRun(changed, decision, { context, nowMs })
    ? decision
    : null;
}

/** Nothing has to be changed when a rule or a failure that expires will do it. */
function findDate(context: ChangeContext): FoundChange[] {
  let atMs = context.decision.graph.recheckAtMs;
  for (let date = 0; date < DATES_MAX && atMs !== null; date += 1) {
    const decision = decideWith([], { context, nowMs: atMs });
    if (decision !== null)
      return [
        {
          text: `Wait until ${utcText(atMs)}: a failure is forgotten or a rule changes then`,
          command: null,
          alsoMoves: otherMoves(decision, context),
        },
      ];
    atMs = schedule(context.cib, atMs).graph.recheckAtMs;
  }
  return [];
}

/**
 * All repairs at once, then with a preference too, then with what is asked for only at last; and
 * what is not needed is taken out again.
 */
function findTogether(context: ChangeContext, nowMs: number): FoundChange[] {
  const all = [...repairs(context), ...absences(context)];
  const wish = preferences(context).slice(0, 1);
  const lessWanted = [
    ...stickiness(context),
    ...capacities(context),
    ...wish,
    ...droppedConstraints(context),
  ];
  for (const tried of [all, [...all, ...wish], [...all, ...lessWanted]]) {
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

/** Whether the decision wants it there; cheap, and enough to rule most changes out. */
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
 * What is wanted may still wait for something that will never happen: only when it runs at the end
 * it counts.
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
    next = schedule(at, nowMs);
  }
  return false;
}

/**
 * All of a group on the node, or one instance of a clone. What is active in two places, or on a
 * lost node, does not run as it should.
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

/**
 * The parts of the tree that the configured id stands for: one, or all instances of a member of a
 * clone.
 */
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
