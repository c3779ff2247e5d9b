/**
 * Narrows the simulation of a node's loss to the resources on that node. That is exact if each
 * resource is placed by its own scores alone, as the targets of a storage site are. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  clusterValue,
  descendants,
  withChildren,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { schedule } from "./schedule.ts";
import type { Assignment, Decision, ResourceTree } from "./types.ts";

/** The elements through which one resource can influence or name another. */
const TIES: ReadonlySet<string> = new Set([
  "rsc_colocation",
  "rsc_ticket",
  "resource_set",
  "tag",
  "bundle",
]);
/** The meta attributes that do the same, or that make an optional order binding. */
const TYING_META: ReadonlySet<string | null> = new Set(["container", "clone-min", "restart-type"]);
/** The elements on the way to resources, constraints and histories. */
const SECTIONS: ReadonlySet<string> = new Set([
  "cib",
  "configuration",
  "resources",
  "constraints",
  "status",
  "node_state",
  "lrm",
  "lrm_resources",
]);
const NAMING: Readonly<Record<string, readonly string[]>> = {
  primitive: ["id"],
  group: ["id"],
  lrm_resource: ["id"],
  rsc_location: ["rsc"],
  rsc_order: ["first", "then"],
};

/**
 * Returns a function that gives the CIB without the resources that a node's loss cannot affect, or
 * null if a loss may affect any. `decision` is the one for `cib`.
 */
export function lossScopes(
  cib: Cib,
  nowMs: number,
  decision: Decision,
): ((lost: readonly NodeName[]) => Cib) | null {
  if (decision.actions.length > 0 || hasTies(cib, decision)) return null;
  const { state, assignments } = schedule(cib, nowMs, "all");
  const devices = new Set(
    state.resources.flatMap(({ id, agent }) => (agent.class === "stonith" ? id : [])),
  );
  const assigned = new Map(assignments.map((one) => [one.resource, one]));
  const online = state.nodes.filter((node) => node.online && !node.standby).length;
  /** The nodes of each resource that may be left out. Clones and fence devices always stay. */
  const nodesById = new Map<ResourceId, ReadonlySet<NodeName>>();
  for (const top of state.tree) {
    const ids = idsIn(top);
    const own = ids.flatMap((id) => assigned.get(id) ?? []);
    if (own.every(({ resource }) => devices.has(resource))) continue;
    const nodes = new Set(own.flatMap(({ from }) => from));
    if (top.kind === "clone") {
      if (top.promotable || nodes.size < online || hasSeveralPerNode(top, decision)) return null;
    } else if (own.some(hasEqualNodes)) {
      return null;
    } else if (!ids.some((id) => devices.has(id))) {
      for (const id of ids) nodesById.set(id, nodes);
    }
  }
  return (lost) => ({
    ...cib,
    root: without(cib.root, (id) => lost.every((node) => nodesById.get(id)?.has(node) === false)),
  });
}

function hasTies(cib: Cib, { state }: Decision): boolean {
  if (clusterValue(cib, "placement-strategy") !== "default") return true;
  if (state.nodes.some(({ kind }) => kind === "guest" || kind === "remote")) return true;
  for (const element of descendants(child(cib.root, "configuration") ?? cib.root)) {
    if (TIES.has(element.name) || attribute(element, "id-ref") !== null) return true;
    if (element.name === "rsc_order" && attribute(element, "kind") !== "Optional") return true;
    if (element.name === "nvpair" && TYING_META.has(attribute(element, "name"))) return true;
    if (attribute(element, "require-all") !== null) return true;
  }
  return false;
}

/** Between equal nodes, the number of other resources on each decides. */
function hasEqualNodes({ candidates }: Assignment): boolean {
  const scores = candidates.flatMap(({ score, excluded }) => (excluded === null ? score : []));
  return new Set(scores).size < scores.length;
}

/** True if a lost instance might join another on its node, which only a unique one can. */
function hasSeveralPerNode(clone: ResourceTree, { state }: Decision): boolean {
  const ids = new Set(idsIn(clone));
  return state.resources.some(({ id, anonymous }) => ids.has(id) && !anonymous);
}

function idsIn({ id, children }: ResourceTree): readonly ResourceId[] {
  return [id, ...children.flatMap(idsIn)];
}

function without(element: XmlElement, isLeftOut: (id: ResourceId) => boolean): XmlElement {
  if (!SECTIONS.has(element.name)) return element;
  const kept = element.children.filter(
    (one) => NAMING[one.name]?.some((name) => isLeftOut(attribute(one, name) ?? "")) !== true,
  );
  return withChildren(
    element,
    kept.map((one) => without(one, isLeftOut)),
  );
}
