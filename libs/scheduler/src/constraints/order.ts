/**
 * Converts order constraints, including resource sets, to orderings between actions (see
 * libs/scheduler/rules/3-actions.md O2 to O10).
 */
import type { XmlElement } from "@quorate/cib";
import { parseBoolean, parseScore, parseWord } from "@quorate/cib";
import { blankAction } from "../actions/find-or-create-action.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { PlannedAction, Resource } from "../model/working-types.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import type { Side } from "../order/stored-orderings.ts";
import { expandReference, findConstrained, readSetsOf } from "./constrained-resources.ts";
import type { ResourceSet } from "./constrained-resources.ts";
import { lifetimePasses } from "./location.ts";

type Kind = "Mandatory" | "Optional" | "Serialize";

const INVERSE: Readonly<Record<string, string>> = {
  start: "stop",
  stop: "start",
  promote: "demote",
  demote: "promote",
};

export function readOrder(cluster: Cluster, element: XmlElement): void {
  if (!lifetimePasses(cluster, element)) return;
  const kind = readKind(element);
  const symmetrical =
    kind !== "Serialize" && (parseBoolean(element.attributes["symmetrical"] ?? null) ?? true);
  const sets = readSetsOf(cluster, element);
  if (sets.length > 0) {
    readOrderSets(cluster, sets, { kind, symmetrical });
    return;
  }
  const { first = "", then: next = "" } = element.attributes;
  const firsts = expandReference(cluster, first),
    thens = expandReference(cluster, next);
  const tagged = firsts.several || thens.several;
  for (const firstId of firsts.ids) {
    for (const thenId of thens.ids) {
      const firstResource = findConstrained(cluster, firstId),
        nextResource = findConstrained(cluster, thenId);
      if (firstResource !== null && nextResource !== null)
        orderPair(cluster, element, { firstResource, nextResource, kind, symmetrical, tagged });
    }
  }
}

function readKind(element: XmlElement): Kind {
  const { kind, score } = element.attributes;
  const given = parseWord(kind, ["Optional", "Serialize"]);
  if (given !== null) return given;
  return kind === undefined && score !== undefined && parseScore(score) === 0
    ? "Optional"
    : "Mandatory";
}

interface Pair {
  readonly firstResource: Resource;
  readonly nextResource: Resource;
  readonly kind: Kind;
  readonly symmetrical: boolean;
  /**
   * True if either side of the order constraint is a tag or template. As with resource sets, the
   * ordering then waits for all instances of a clone.
   */
  readonly tagged: boolean;
}

function orderPair(
  cluster: Cluster,
  element: XmlElement,
  { firstResource, nextResource, kind, symmetrical, tagged }: Pair,
): void {
  const firstTask = element.attributes["first-action"] ?? "start";
  const nextTask = element.attributes["then-action"] ?? firstTask;
  const restarts =
    nextResource.meta.get("restart-type")?.toLowerCase() === "restart" ? ORDER.impliesThen : 0;
  const flags = forwardFlags(kind, symmetrical, firstTask) | (kind === "Optional" ? restarts : 0);
  const first: Side = [firstResource, firstTask],
    next: Side = [nextResource, nextTask];
  const minimum = tagged ? 0 : minimumInstances(element, firstResource);
  if (minimum > 0)
    orderEnough(cluster, {
      id: element.attributes["id"] ?? "",
      instances: firstResource.children,
      task: firstTask,
      minimum,
      next,
      flags,
    });
  else storeOrdering(cluster, first, next, flags);
  const firstInverse = INVERSE[firstTask],
    nextInverse = INVERSE[nextTask];
  if (!symmetrical || firstInverse === undefined || nextInverse === undefined) return;
  storeOrdering(
    cluster,
    [nextResource, nextInverse],
    [firstResource, firstInverse],
    inverseFlags(kind) | (kind === "Optional" && restarts !== 0 ? ORDER.impliesFirst : 0),
  );
}

function forwardFlags(kind: Kind, symmetrical: boolean, decidingTask: string): number {
  if (kind === "Serialize") return ORDER.serialize;
  if (kind === "Optional") return ORDER.optional;
  if (!symmetrical) return ORDER.optional | ORDER.asymmetrical;
  const needsFirst = decidingTask === "start" || decidingTask === "promote";
  return ORDER.optional | ORDER.impliesThen | (needsFirst ? ORDER.runnableLeft : 0);
}

function inverseFlags(kind: Kind): number {
  return kind === "Optional" ? ORDER.optional : ORDER.optional | ORDER.impliesFirst;
}

/**
 * Returns the minimum number of instances of clone `first` that must be runnable for the ordering
 * to be satisfied, or 0 if there is no minimum.
 */
function minimumInstances(element: XmlElement, first: Resource): number {
  if (first.clone === null) return 0;
  if (first.clone.min > 0) return first.clone.min;
  return parseBoolean(element.attributes["require-all"] ?? null) === false ? 1 : 0;
}

interface Enough {
  readonly id: string;
  readonly instances: readonly Resource[];
  readonly task: string;
  readonly minimum: number;
  readonly next: Side;
  readonly flags: number;
}

function orderEnough(
  cluster: Cluster,
  { id, instances, task, minimum, next, flags }: Enough,
): void {
  const gate = addGate(cluster, `clone-one-or-more:${id}`, minimum);
  for (const instance of instances)
    storeOrdering(cluster, [instance, task], gate, ORDER.oneOrMore | ORDER.printThen);
  storeOrdering(cluster, gate, next, flags | ORDER.runnableLeft);
}

/**
 * Adds a pseudo action that is runnable only if at least `minimum` of its predecessors are
 * runnable.
 */
function addGate(cluster: Cluster, key: string, minimum: number): PlannedAction {
  const existing = cluster.actions.ofCluster(key);
  if (existing !== undefined) return existing;
  const gate = cluster.actions.add(
    blankAction(cluster, { resource: null, node: null, task: key, key, optional: true }),
  );
  gate.pseudo = true;
  gate.minimum = minimum;
  return gate;
}

interface SetRule {
  readonly kind: Kind;
  readonly symmetrical: boolean;
}

function readOrderSets(cluster: Cluster, sets: readonly ResourceSet[], rule: SetRule): void {
  let previous: ResourceSet | null = null;
  for (const set of sets) {
    const own = ruleOfSet(set, rule);
    orderWithin(cluster, set, own);
    if (previous !== null) {
      orderSets(cluster, previous, set, { ...rule, inverted: false });
      if (rule.symmetrical) orderSets(cluster, set, previous, { ...rule, inverted: true });
    }
    previous = set;
  }
}

function ruleOfSet(set: ResourceSet, rule: SetRule): SetRule {
  const kind = set.element.attributes["kind"] === undefined ? rule.kind : readKind(set.element);
  const symmetrical =
    kind !== "Serialize" &&
    (parseBoolean(set.element.attributes["symmetrical"] ?? null) ?? rule.symmetrical);
  return { kind, symmetrical };
}

function orderWithin(cluster: Cluster, set: ResourceSet, { kind, symmetrical }: SetRule): void {
  const task = set.action ?? "start";
  const flags = forwardFlags(kind, symmetrical, task);
  const sequential = parseBoolean(set.sequential) ?? true;
  set.resources.forEach((resource, position) => {
    const earlier =
      kind === "Serialize"
        ? set.resources.slice(0, position)
        : sequential
          ? set.resources.slice(Math.max(0, position - 1), position)
          : [];
    for (const before of earlier) storeOrdering(cluster, [before, task], [resource, task], flags);
  });
  const inverse = INVERSE[task];
  if (!symmetrical || !sequential || inverse === undefined) return;
  for (let position = 1; position < set.resources.length; position++) {
    const last = set.resources[position],
      before = set.resources[position - 1];
    if (last !== undefined && before !== undefined)
      storeOrdering(cluster, [last, inverse], [before, inverse], inverseFlags(kind));
  }
}

/**
 * Orders the actions of two resource sets. `inverted` is true for the stop direction, in which
 * `first` is the set that is listed later in the constraint.
 */
function orderSets(
  cluster: Cluster,
  first: ResourceSet,
  next: ResourceSet,
  { kind, symmetrical, inverted }: SetRule & { readonly inverted: boolean },
): void {
  const firstTask = taskOf(first, inverted),
    nextTask = taskOf(next, inverted);
  if (firstTask === undefined || nextTask === undefined) return;
  const flags = inverted ? inverseFlags(kind) : forwardFlags(kind, symmetrical, nextTask);
  const requireAll = parseBoolean(first.element.attributes["require-all"] ?? null) ?? true;
  if (!requireAll && firstTask !== "stop" && firstTask !== "demote") {
    const gate = addGate(cluster, `one-or-more:${first.id}`, 1);
    for (const resource of first.resources)
      storeOrdering(cluster, [resource, firstTask], gate, ORDER.oneOrMore | ORDER.printThen);
    for (const resource of next.resources)
      storeOrdering(cluster, gate, [resource, nextTask], flags | ORDER.runnableLeft);
    return;
  }
  const firsts = written(first)
    ? [inverted ? first.resources[0] : first.resources.at(-1)]
    : first.resources;
  const thens = written(next)
    ? [inverted ? next.resources.at(-1) : next.resources[0]]
    : next.resources;
  for (const one of firsts) {
    for (const other of thens)
      if (one !== undefined && other !== undefined)
        storeOrdering(cluster, [one, firstTask], [other, nextTask], flags);
  }
}

function taskOf(set: ResourceSet, inverted: boolean): string | undefined {
  const task = set.action ?? "start";
  return inverted ? INVERSE[task] : task;
}

/**
 * True only if the set has an explicit sequential=true. Although `sequential` defaults to true
 * within a set, the ordering between two sets ignores that default.
 */
function written(set: ResourceSet): boolean {
  return parseBoolean(set.sequential) === true;
}
