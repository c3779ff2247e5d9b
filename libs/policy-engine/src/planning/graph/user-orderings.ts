/** Orders each stop and demotion of a decision after those of its users on the same node. */
import type { XmlElement } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { Interlock, type PossibleCopy, type Role, type Step, gainOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Decision, SummaryAction } from "@quorate/scheduler";
import {
  type Action,
  type Edge,
  type Graph,
  withEdges,
  withoutActions,
  withoutWaitsFor,
} from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../../io/action-to-operation.ts";
import { formerEdges, formerProbeEdges, withBindingEdges } from "./former-orderings.ts";

/** A user that the decision leaves running, or that it can stop only afterwards. */
export interface Conflict {
  readonly step: Step;
  readonly user: PossibleCopy;
  readonly isManaged: boolean;
}

export interface OrderedGraph {
  readonly graph: Graph;
  readonly conflicts: readonly Conflict[];
  /** The users under which the scheduler wants a step that it cannot put into the graph yet. */
  readonly upcoming: readonly Conflict[];
}

interface PlannedCopy extends PossibleCopy {
  readonly isManaged: boolean;
}

/** Returns the operations of a primitive, or of the instances of its clone. */
type OperationsOf = (resource: ResourceId) => readonly OperationAction[];

/** The operation with which each kind of change ends a role. */
const ENDING_TASKS: Readonly<Record<string, string>> = {
  Stop: "stop",
  Move: "stop",
  Recover: "stop",
  Restart: "stop",
  Demote: "demote",
  "Re-promote": "demote",
};

export function orderUsersFirst(decision: Decision, configuration: XmlElement): OrderedGraph {
  const { graph, state } = decision;
  const operations = graph.actions.filter(isOperation).filter(({ task }) => task !== "monitor");
  const ending = operations.filter((one) => isLowering(one) && one.agent?.class !== "stonith");
  const operationsOf = byPrimitive(operations);
  const blocked = blockedSteps(decision, operationsOf);
  if (ending.length + blocked.length === 0) return { graph, conflicts: [], upcoming: [] };
  const copiesOf = byPrimitive(copiesIn(decision, ending));
  const lost = new Set(state.nodes.filter((one) => one.unclean).map(({ name }) => name));
  const isLost = (node: string): boolean => lost.has(node);
  const interlock = new Interlock({ configuration, copiesOf, ending: () => ending, isLost });

  const conflictOf = (step: Step, user: PossibleCopy): Conflict => ({
    step,
    user,
    isManaged: copiesOf(user.resource).some((one) => isSame(one, user) && one.isManaged),
  });
  const users = ending.flatMap((step) =>
    interlock.usersOf(step).map((user) => {
      const end = endOf(user, operationsOf);
      return { ...conflictOf(step, user), edge: end && { first: end.id, next: step.id } };
    }),
  );
  const returns = ending.flatMap((step) => returnEdges(step, interlock, operationsOf));
  const former = formerEdges(graph, configuration);
  const ordered = withEdges(withBindingEdges(graph, former), [
    ...users.flatMap(({ edge }) => edge ?? []),
    ...returns,
    ...former,
    ...formerProbeEdges(graph, configuration),
  ]);
  const conflicts = users.filter(({ edge }) => edge === undefined || ordered.rejected.has(edge));
  // A user that would migrate onto the node before the step must stop on its source instead
  const arrivals = [...ordered.rejected].flatMap(({ first, next }) => {
    const [step, move] = [graph.actions[first]!, graph.actions[next]!];
    if (!isOperation(step) || !isLowering(step)) return [];
    if (!isOperation(move) || move.task !== "migrate_to") return [];
    return conflictOf(step, { ...gainOf(move)!, node: move.node, basis: "active" });
  });
  const upcoming = blocked.flatMap((step) =>
    interlock.usersOf(step).map((user) => conflictOf(step, user)),
  );
  return { graph: ordered.graph, conflicts: [...conflicts, ...arrivals], upcoming };
}

/**
 * Orders the stops of a graph by rule 2, without trusting its edges. A node without quorum uses this
 * in place of the DC's check, because it can commit nothing to the ledger.
 *
 * `changes` are those that the scheduler wants on the node. The graph lacks some if they wait for a
 * node that cannot be fenced. The stops underneath such a user are then removed too.
 */
export function withUsersStoppedFirst(
  graph: Graph,
  configuration: XmlElement,
  changes: readonly SummaryAction[] = [],
): Graph {
  const operations = graph.actions.filter(isOperation);
  const ending = operations.filter(isLowering);
  const operationsOf = byPrimitive(operations);
  const waiting = changes.flatMap((one) => waitingCopy(one, operationsOf) ?? []);
  const copiesOf = byPrimitive([...ending.map(endedCopy), ...waiting]);
  const interlock = new Interlock({
    configuration,
    copiesOf,
    ending: () => ending,
    isLost: () => false,
  });
  const users = ending.flatMap((step) =>
    interlock.usersOf(step).map((user) => ({ step, user, end: endOf(user, operationsOf) })),
  );
  const stops = users.flatMap(({ step, end }) => (end ? { first: end.id, next: step.id } : []));
  const returns = ending.flatMap((step) => returnEdges(step, interlock, operationsOf));
  const former = formerEdges(graph, configuration);
  const ordered = withEdges(withBindingEdges(graph, former), [...stops, ...returns, ...former]);
  const used = new Set(
    users
      .filter(({ user, end }) => end === undefined && waiting.some((one) => isSame(one, user)))
      .map(({ step }) => step.id),
  );
  // The loop also visits the ids that it adds. An optional order holds nothing
  for (const id of used) for (const { first, next } of stops) if (first === id) used.add(next);
  return withoutActions(withoutWaitsFor(ordered.graph, used), used);
}

/** Returns the copy of a change whose stop or demotion is not among the operations. */
function waitingCopy(change: SummaryAction, operationsOf: OperationsOf): PlannedCopy | null {
  const [task, node] = [ENDING_TASKS[change.task], change.from];
  if (task === undefined || node === null) return null;
  // The operations of an anonymous instance have no number
  const names = [change.resource, configuredId(change.resource)];
  const own = operationsOf(change.resource).filter((one) => names.includes(one.resource));
  if (own.some((one) => one.task === task)) return null;
  const resource = own[0]?.resource ?? change.resource;
  return plannedCopy({ resource, node, isManaged: true }, change.role === "Promoted");
}

/** Returns the stops and demotions on healthy nodes that are wanted, but not in the graph. */
function blockedSteps({ actions, state }: Decision, operationsOf: OperationsOf): readonly Step[] {
  const healthy = new Set(
    state.nodes.filter((one) => one.online && !one.unclean).map(({ name }) => name),
  );
  const statesOf = Map.groupBy(state.resources, ({ id }) => id);
  return actions.flatMap(({ task: change, resource: id, from: node }) => {
    const [task, copy] = [ENDING_TASKS[change], statesOf.get(id)?.[0]];
    if (task === undefined || copy === undefined || node === null || !healthy.has(node)) return [];
    const step = { task, resource: copy.anonymous ? copy.configId : id, node };
    return operationsOf(id).some((one) => one.task === task && isSame(one, step)) ? [] : [step];
  });
}

/**
 * The scheduler does not list the source of a finished migration as active, although it plans a
 * stop there. It also takes an instance for demoted after its demotion has failed.
 */
function copiesIn({ state }: Decision, ending: readonly Step[]): readonly PlannedCopy[] {
  const demotions = state.failedOperations.filter(({ task }) => task === "demote");
  const active = state.resources
    .filter(({ agent }) => agent.class !== "stonith")
    .flatMap(({ id, configId, anonymous, role, runningOn, managed, failed }) => {
      const isPromoted =
        role === "Promoted" || (failed && demotions.some((one) => one.resource === id));
      const copy = { resource: anonymous ? configId : id, isManaged: managed, hasFailed: failed };
      return runningOn.map((node) => plannedCopy({ ...copy, node }, isPromoted));
    });
  return [...active, ...ending.map(endedCopy)];
}

function endedCopy({ resource, node, task }: Step): PlannedCopy {
  return plannedCopy({ resource, node, isManaged: true }, task === "demote");
}

function plannedCopy(copy: Omit<PlannedCopy, "role" | "basis">, isPromoted: boolean): PlannedCopy {
  return { ...copy, role: isPromoted ? "promoted" : "started", basis: "active" };
}

/** Returns the action with which the user leaves its role. */
function endOf(user: PossibleCopy, operationsOf: OperationsOf): Action | undefined {
  const own = operationsOf(user.resource).filter((one) => isSame(one, user));
  const demotion = own.find(({ task }) => task === "demote" && user.role === "promoted");
  return demotion ?? own.find(({ task }) => task === "stop");
}

/** Keeps the users down until the step has ended, and its resource has regained the used role. */
function returnEdges(
  step: OperationAction,
  interlock: Interlock,
  operationsOf: OperationsOf,
): readonly Edge[] {
  const gains = (resource: ResourceId, role: Role): readonly Action[] =>
    operationsOf(resource).filter((one) => {
      const gain = gainOf(one);
      return gain?.node === step.node && gain.role === role;
    });
  return interlock.usesEndedBy(step).flatMap(({ role, users, userRole, alternatives }) => {
    const awaited = [step, ...(alternatives.length === 0 ? gains(step.resource, role) : [])];
    return users
      .flatMap((user) => gains(user, userRole))
      .flatMap((next) => awaited.map((first) => ({ first: first.id, next: next.id })));
  });
}

function byPrimitive<T extends { readonly resource: ResourceId }>(
  items: readonly T[],
): (resource: ResourceId) => readonly T[] {
  const groups = Map.groupBy(items, ({ resource }) => configuredId(resource));
  return (resource) => groups.get(configuredId(resource)) ?? [];
}

function isSame(a: Pick<Step, "resource" | "node">, b: Pick<Step, "resource" | "node">): boolean {
  return a.resource === b.resource && a.node === b.node;
}
