/**
 * Fencings that an action need not wait for. As in Pacemaker, the scheduler lets every start wait
 * for every fencing, and by default one fencing for the next: a fence device that hangs for one
 * node would hold up the recovery of all others.
 *
 * A start may go on without a fencing when its resource cannot be active on that node. That is
 * certain when the log showed the resource active on another one at the moment the node was lost:
 * no DC ever starts a resource before the log has its stop, and nobody commands a node that is out
 * of the view. What can migrate is left out, since it lives in two places while it does.
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  clusterOption,
  parseBoolean,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Action, Graph } from "@quorate/transition";
import { isActive } from "../transition/activity.ts";
import type { Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";
import { historyOf, nodeState } from "../state/status-section.ts";

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);
const COPIED: ReadonlySet<string> = new Set(["clone", "master", "bundle"]);

export function withoutNeedlessFencing(graph: Graph, replica: Replica): Graph {
  if (!graph.actions.some(({ kind }) => kind === "fence")) return graph;
  // Not by default, as in Pacemaker 2.1: only where somebody wrote it
  const oneByOne = parseBoolean(clusterOption(replica.cib, "concurrent-fencing")) === false;
  const isNeedless = (action: Action, fence: Action): boolean => {
    if (fence.kind !== "fence" || fence.task === "on" || fence.node === null) return false;
    if (action.kind === "fence") return !oneByOne;
    if (!STARTING.has(action.task) || action.resource === null) return false;
    const absent = replica.nodes.get(fence.node)?.absent ?? [];
    return absent.includes(configuredId(action.resource));
  };
  const actions = graph.actions.map((action) => {
    const after = action.after.filter((id) => !isNeedless(action, graph.actions[id]!));
    return after.length === action.after.length ? action : { ...action, after };
  });
  return { ...graph, actions };
}

/** Primitives that are certainly not active on a node that leaves the view now, sorted. */
export function absentFrom(replica: Replica, lost: NodeName): readonly ResourceId[] {
  const { topOf, elementOf } = resourceIndex(replica);
  const here = activeIds(replica, lost);
  const elsewhere = new Set(
    [...replica.nodes.keys()]
      .filter((node) => node !== lost)
      .flatMap((node) => activeIds(replica, node)),
  );
  if (mayMigrateByDefault(replica)) return [];
  const isSingle = (id: ResourceId): boolean => {
    const top = elementOf.get(topOf.get(id) ?? "");
    return top !== undefined && !COPIED.has(top.name) && !mayMigrate(top);
  };
  return [...elsewhere].filter((id) => !here.includes(id) && isSingle(id)).sort();
}

function activeIds(replica: Replica, node: NodeName): ResourceId[] {
  const state = nodeState(replica.cib, node);
  if (state === null) return [];
  return historyOf(state).flatMap((history) => {
    const id = attribute(history, "id");
    const counts = id !== null && attribute(history, "class") !== "stonith" && isActive(history);
    return counts ? [id] : [];
  });
}

/** By the defaults, or by a template that anything may follow. */
function mayMigrateByDefault({ cib }: Replica): boolean {
  const configuration = child(cib.root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  return [
    ...(configuration === null ? [] : children(configuration, "rsc_defaults")),
    ...(resources === null ? [] : children(resources, "template")),
  ].some(mayMigrate);
}

function mayMigrate(element: XmlElement): boolean {
  const named = attribute(element, "name") === "allow-migrate";
  if (named && parseBoolean(attribute(element, "value") ?? "") !== false) return true;
  return element.children.some(mayMigrate);
}
