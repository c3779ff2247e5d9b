/** Orders each stop and demotion of a decision after those of its users on the same node. */
import type { XmlElement } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { groupBy } from "@quorate/health";
import { Interlock, type PossibleCopy, type Role, type Step, gainOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Decision } from "@quorate/scheduler";
import { type Action, type Edge, type Graph, withEdges } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../io/action-to-operation.ts";

/** A user that the decision leaves running, or that it can stop only afterwards. */
export interface Conflict {
  readonly step: Step;
  readonly user: PossibleCopy;
  readonly isManaged: boolean;
}

export interface OrderedGraph {
  readonly graph: Graph;
  readonly conflicts: readonly Conflict[];
}

interface PlannedCopy extends PossibleCopy {
  readonly isManaged: boolean;
}

/** Returns the operations of a primitive, or of the instances of its clone. */
type OperationsOf = (resource: ResourceId) => readonly OperationAction[];

export function orderUsersFirst(decision: Decision, configuration: XmlElement): OrderedGraph {
  const { graph, state } = decision;
  const operations = graph.actions.filter(isOperation).filter(({ task }) => task !== "monitor");
  const ending = operations.filter((one) => isLowering(one) && one.agent?.class !== "stonith");
  if (ending.length === 0) return { graph, conflicts: [] };
  const operationsOf = byPrimitive(operations);
  const copiesOf = byPrimitive(copiesIn(decision, ending));
  const lost = new Set(state.nodes.filter((one) => one.unclean).map(({ name }) => name));
  const isLost = (node: string): boolean => lost.has(node);
  const interlock = new Interlock({ configuration, copiesOf, ending: () => ending, isLost });

  const users = ending.flatMap((step) =>
    interlock.usersOf(step).map((user) => {
      const isManaged = copiesOf(user.resource).some((one) => isSame(one, user) && one.isManaged);
      const end = endOf(user, operationsOf);
      return { step, user, isManaged, edge: end && { first: end.id, next: step.id } };
    }),
  );
  const returns = ending.flatMap((step) => returnEdges(step, interlock, operationsOf));
  const ordered = withEdges(graph, [...users.flatMap(({ edge }) => edge ?? []), ...returns]);
  const conflicts = users.filter(({ edge }) => edge === undefined || ordered.rejected.has(edge));
  return { graph: ordered.graph, conflicts };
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
      const copy = { resource: anonymous ? configId : id, isManaged: managed };
      return runningOn.map((node) => plannedCopy({ ...copy, node }, isPromoted));
    });
  const leaving = ending.map(({ resource, node, task }) =>
    plannedCopy({ resource, node, isManaged: true }, task === "demote"),
  );
  return [...active, ...leaving];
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
  const groups = groupBy(items, ({ resource }) => configuredId(resource));
  return (resource) => groups.get(configuredId(resource)) ?? [];
}

function isSame(a: Pick<Step, "resource" | "node">, b: PossibleCopy): boolean {
  return a.resource === b.resource && a.node === b.node;
}
