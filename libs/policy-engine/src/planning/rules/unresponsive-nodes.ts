/**
 * Keeps the cluster working while the DC waits for unresponsive members. Source: decision
 * "Suspects".
 */
import { attribute } from "@quorate/cib";
import { gainOf, usesOf } from "@quorate/interlock";
import { configuredId, isUnconfirmed, resourceIndex } from "@quorate/replica";
import type { Amendment } from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import { activeOn } from "../../resource-state/active-resources.ts";
import { exclusiveNodes } from "../../resource-state/exclusive-nodes.ts";
import { isSingle, topOf } from "../../resource-state/related-resources.ts";
import { placesOf } from "../../snapshot/facts.ts";
import type { Draft, Ruling, Snapshot } from "./rule.ts";

/** No resource is placed on an unresponsive node, unless it already runs there. */
export function bansFromUnresponsive({ cib, resources, facts }: Snapshot): readonly Amendment[] {
  if (facts.unresponsive.length === 0) return [];
  const { source, primitivesOf } = resourceIndex(resources);
  const exclusive = exclusiveNodes(resources);
  const movable = source.children
    .map((element) => attribute(element, "id") ?? "")
    .filter((top) => isSingle(resources, top))
    .map((top) => ({ top, nodes: exclusive.get(primitivesOf.get(top)?.[0] ?? "") }));
  return facts.unresponsive.flatMap(({ node }) => {
    const staying = new Set(activeOn(cib, node).map((id) => topOf(resources, id)));
    const reason = `${node} does not respond`;
    return movable
      .filter(({ top, nodes }) => !staying.has(top) && nodes?.has(node) !== false)
      .map(({ top }): Amendment => ({ kind: "ban", resource: top, node, reason }));
  });
}

/** Holds the actions that need an unresponsive node, with the resources that rest on them. */
export function holdForUnresponsive(graph: Graph, { facts, configuration }: Draft): Ruling {
  if (facts.unresponsive.length === 0) return {};
  const operations = graph.actions.filter(isOperation);
  const silent = new Set(facts.unresponsive.map(({ node }) => node));
  const unconfirmed = placesOf(facts.copies.filter(isUnconfirmed));
  const isUnawaited = (action: OperationAction): boolean =>
    action.task === "monitor" && unconfirmed.has(action);
  const local = operations.filter(({ node }) => silent.has(node));
  const awaited = local.filter((action) => !isUnawaited(action));
  const endangered = new Set(
    facts.unresponsive
      .flatMap(({ stopping }) => stopping)
      .flatMap((id) => usesOf(configuration, id))
      .filter(({ alternatives }) => alternatives.length === 0)
      .flatMap(({ users, userRole }) => users.map((id) => `${id} ${userRole}`)),
  );
  return {
    holds: [
      {
        reason: "the node does not respond",
        actions: awaited,
        skipped: local.filter(isUnawaited),
        resources: awaited.filter((action) => !isPassive(action)).map(({ resource }) => resource),
      },
      {
        reason: "an earlier DC may be stopping a resource that it needs",
        resources: operations
          .filter((action) =>
            endangered.has(`${configuredId(action.resource)} ${gainOf(action)?.role}`),
          )
          .map(({ resource }) => resource),
      },
    ],
  };
}

/**
 * True if the rest of the plan stays valid when this action is skipped. A probe cannot be skipped:
 * the plan assumes its result.
 */
function isPassive({ task, intervalMs }: Action): boolean {
  return task === "cancel" || (task === "monitor" && intervalMs > 0);
}
