/** Decides which operations of a graph may wait only briefly for a look. */
import {
  type XmlElement,
  configurationOf,
  constraintsNamed,
  isTrue,
  memoized,
  resourcesNamedBy,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { isRetry } from "@quorate/executor";
import { limitOf } from "@quorate/interlock";
import { type Replica, configuredId, holdersOf, nodeAttribute } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../../io/action-to-operation.ts";
import { isAskedToLeave, isAtSystemShutdown } from "../../node-state/leave-request.ts";
import { mandatorySets, topOf } from "../../resource-state/related-resources.ts";
import { failedResources, gainingResources } from "./recovered-resources.ts";

/**
 * Returns a test for the first resource of a stack. It is true for:
 * - a recovery, but not for a start that follows a client's change, as after `enable`, or for
 *   a retry;
 * - the demotion of a primary too many;
 * - a move that an attribute such as `pingd` may have caused;
 * - the stops of a machine that shuts down.
 */
export function urgentStacks(
  graph: Graph,
  replica: Replica,
  followsChange: boolean,
): (top: ResourceId) => boolean {
  const { cib } = replica;
  const isFencing = graph.actions.some(({ kind, task }) => kind === "fence" && task !== "on");
  const gaining = gainingResources(graph).filter(
    (id) => !followsChange || isFencing || replica.displaced.has(topOf(replica, id)),
  );
  const retried = graph.actions
    .filter(isOperation)
    .filter((action) => action.task === "start" && isRetry(action));
  // The dependents of a recovered clone are in other stacks, and its recovery waits for their stops
  const setOf = mandatorySets(replica);
  const placedByRules = new Set(
    followsChange
      ? []
      : placedByAttributes(configurationOf(cib.root)).map((id) => setOf(topOf(replica, id))),
  );
  const isDrivenOff = ({ resource, node }: OperationAction): boolean =>
    placedByRules.has(setOf(topOf(replica, resource))) &&
    !isTrue(nodeAttribute(cib, node, "standby")) &&
    !isAskedToLeave(cib, node);
  const urgentStops = graph.actions
    .filter(isOperation)
    .filter(isLowering)
    .filter(
      (action) =>
        isAtSystemShutdown(cib, action.node) ||
        isDrivenOff(action) ||
        hasExcessPrimary(action, replica),
    )
    .map(({ resource }) => resource);
  const urgent = new Set(
    [...failedResources(graph, replica), ...gaining, ...urgentStops].map((id) =>
      setOf(topOf(replica, id)),
    ),
  );
  for (const { resource } of retried) urgent.delete(setOf(topOf(replica, resource)));
  return (top) => urgent.has(setOf(top));
}

function hasExcessPrimary({ task, resource }: OperationAction, { cib, ledger }: Replica): boolean {
  if (task !== "demote") return false;
  const primaries = holdersOf(ledger, resource).filter(({ role }) => role === "promoted");
  const { total } = limitOf(configurationOf(cib.root), configuredId(resource), "promoted");
  return primaries.length > total;
}

/** Returns the resources whose location depends on a node attribute that is not built in. */
const placedByAttributes = memoized((configuration: XmlElement): readonly ResourceId[] =>
  constraintsNamed(configuration, "rsc_location")
    .filter(readsAttribute)
    .flatMap((location) => resourcesNamedBy(configuration, location)),
);

function readsAttribute({ attributes, children }: XmlElement): boolean {
  const name = attributes["attribute"] ?? attributes["score-attribute"];
  return name?.startsWith("#") === false || children.some(readsAttribute);
}
