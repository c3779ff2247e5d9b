/**
 * Makes a guest in a group or clone migrate after the resources that it uses. The scheduler applies
 * an order on the parent only to the guest's start, as Pacemaker does, and not to its migration.
 */
import { follows } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type PossibleCopy,
  type Role,
  type Step,
  type Use,
  gainOf,
  usesOf,
} from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import {
  type Amendment,
  type Decision,
  asDependent,
  displayId,
  leavesOf,
  workingStateOf,
} from "@quorate/scheduler";
import { type Edge, type Graph, withEdges, withPredecessors } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../../io/action-to-operation.ts";
import { isColocatedUser } from "../../resource-state/related-resources.ts";
import type { Draft, Ruling } from "./rule.ts";

export function orderNestedGuests(graph: Graph, draft: Draft): Ruling {
  return { edges: missingEdges(graph, draft) };
}

/** A migration that cannot wait for a used resource, because that one waits for the guest. */
export interface CircularWait {
  readonly migration: OperationAction;
  readonly awaited: OperationAction;
}

export function circularWaits(draft: Draft): readonly CircularWait[] {
  const { graph } = draft.ordered;
  const edges = missingEdges(graph, draft);
  if (edges.length === 0) return [];
  return [...withEdges(graph, edges).rejected].flatMap(({ first, next }) => {
    const [awaited, migration] = [graph.actions[first]!, graph.actions[next]!];
    return isOperation(awaited) && isOperation(migration) ? { migration, awaited } : [];
  });
}

export function earlyMigrations(draft: Draft): readonly Amendment[] {
  return circularWaits(draft).map(({ migration: { resource, node }, awaited }) => {
    const reason = `it cannot migrate after ${awaited.resource}`;
    return { kind: "stop", resource, node, reason };
  });
}

function missingEdges({ actions }: Graph, draft: Draft): readonly Edge[] {
  const operations = actions.filter(isOperation);
  const migrations = operations.filter(({ task }) => task === "migrate_to");
  if (migrations.length === 0) return [];
  const tops = new Set(workingStateOf(draft.decision).resources.map(({ id }) => id));
  return migrations
    .filter(({ resource }) => !tops.has(resource))
    .flatMap((migration) => {
      const awaited = withPredecessors(actions, [migration]);
      const late = operations.filter(
        (operation) => !awaited.has(operation.id) && isNeeded(operation, migration, draft),
      );
      return late.map(({ id }) => ({ first: id, next: migration.id }));
    });
}

/** True if the guest may not arrive before the operation has ended. */
function isNeeded(operation: Step, migration: Step, draft: Draft): boolean {
  const { decision, configuration } = draft;
  const gain = gainOf(operation);
  if (gain === null) return false;
  const [provider, guest] = [configuredId(operation.resource), configuredId(migration.resource)];
  const uses = usesOf(configuration, provider).filter(
    ({ role, users }) => role === gain.role && users.includes(guest),
  );
  if (uses.length === 0) return false;
  const isOnTarget = gain.node === gainOf(migration)!.node;
  // A resource that migrates itself serves throughout, so only its node can matter
  if (operation.task.startsWith("migrate_"))
    return isOnTarget && movesTogether(draft, guest, provider);
  if (isOnTarget && isColocatedUser(configuration, provider, guest)) return true;
  const hasAlternative = ({ alternatives }: Use): boolean =>
    alternatives.some((id) => servingNodes(decision, id, gain.role).length > 0);
  return !uses.every(hasAlternative) && !isOtherPartner(decision, { migration, gain });
}

/** True if one of the two resources follows the other. */
function movesTogether({ configuration, decision }: Draft, a: ResourceId, b: ResourceId): boolean {
  const colocations = workingStateOf(decision).resources.flatMap((top) =>
    leavesOf(top)
      .flatMap(asDependent)
      .map(({ score, primary }) => ({ score, dependent: top.configId, primary: primary.configId })),
  );
  return (
    follows(configuration, { dependent: a, primary: b }, colocations) ||
    follows(configuration, { dependent: b, primary: a }, colocations)
  );
}

/**
 * Unless it is an instance without `interleave`, a guest needs only the instance on its own node.
 * True if the gain is on a third node, and the instance on the migration's target serves
 * throughout the transition.
 */
function isOtherPartner(
  decision: Decision,
  { migration, gain }: { readonly migration: Step; readonly gain: PossibleCopy },
): boolean {
  const target = gainOf(migration)!.node;
  if (gain.node === migration.node || gain.node === target) return false;
  const needsAll = workingStateOf(decision).resources.some(
    (top) =>
      top.clone?.interleave === false && leavesOf(top).map(displayId).includes(migration.resource),
  );
  return !needsAll && servingNodes(decision, gain.resource, gain.role).includes(target);
}

/** Returns the nodes on which the primitive has the role throughout the transition. */
function servingNodes({ state, graph }: Decision, id: ResourceId, role: Role): readonly NodeName[] {
  const interrupted = graph.actions
    .filter(isOperation)
    .filter((operation) => isLowering(operation) && configuredId(operation.resource) === id)
    .map(({ node }) => node);
  const lost = state.nodes.filter(({ unclean }) => unclean).map(({ name }) => name);
  return state.resources
    .filter(({ configId, failed }) => configId === id && !failed)
    .filter((resource) => role === "started" || resource.role === "Promoted")
    .flatMap(({ runningOn }) => runningOn)
    .filter((node) => !interrupted.includes(node) && !lost.includes(node));
}
