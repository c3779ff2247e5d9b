/**
 * Maps an `lrm_resource` element to its resource, creating orphans as needed (see
 * libs/scheduler/rules/1-state.md F2, F3).
 */
import type { XmlElement } from "@quorate/cib";
import { bundleOf, replicaOn } from "../../model/bundle.ts";
import type { Cluster } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { cloneOf, isFenceDevice, leavesOf, requiresFencing, topOf } from "../../model/resource.ts";
import { readDefinition } from "../resource-definition.ts";
import { INSTANCES_ALWAYS_CREATED } from "../instance-count.ts";
import {
  addNodeScore,
  ban,
  banEverywhere,
  cloneTemplate,
  createResource,
  markOrphan,
  readResource,
} from "../resources.ts";
import { child } from "@quorate/cib";
import { linkOrphan } from "../remote-nodes.ts";

export function resourceOfHistory(
  cluster: Cluster,
  node: Node,
  element: XmlElement,
): Resource | null {
  const id = element.attributes["id"];
  if (id === undefined) return null;
  const found = findByHistoryId(cluster, id);
  if (found === null)
    return child(element, "lrm_rsc_op") === null ? null : createOrphan(cluster, element, id);
  if (found.unique) return found;
  const instance = insideOf(found, node) ?? chooseInstance(cluster, found, node);
  instance.historyName = id;
  return instance;
}

/**
 * True for a numbered history of a clone that is no longer unique. New results have no number, so
 * a probe cannot verify this history, and supersedes it instead.
 */
export function hasObsoleteId(cluster: Cluster, { attributes }: XmlElement): boolean {
  const found = findByHistoryId(cluster, attributes["id"] ?? "");
  return found !== null && !found.unique && found.configId !== attributes["id"];
}

/** Returns the configured primitive. For an anonymous clone, returns any of its instances. */
function findByHistoryId(cluster: Cluster, id: string): Resource | null {
  const exact = cluster.byId.get(id);
  if (exact !== undefined) return exact.kind === "primitive" ? exact : null;
  const first = cluster.byId.get(`${id.replace(/:\d+$/, "")}:0`);
  return first !== undefined && first.kind === "primitive" && !first.unique ? first : null;
}

/**
 * If `sample` is in a bundle, returns the instance of the bundle's inner resource that belongs to
 * the guest node `node`. Otherwise returns null.
 */
function insideOf(sample: Resource, node: Node): Resource | null {
  const bundle = bundleOf(sample);
  return bundle === null ? null : (replicaOn(bundle, node)?.inside ?? null);
}

/**
 * Chooses the anonymous clone instance that a node's operation history belongs to. Prefers the
 * instance that is already on that node, then an inactive instance, and otherwise creates an orphan
 * instance.
 */
function chooseInstance(cluster: Cluster, sample: Resource, node: Node): Resource {
  const clone = cloneOf(sample);
  if (clone === null || clone.clone === null) return sample;
  const memberOf = (instance: Resource): Resource | undefined =>
    leavesOf(instance).find((leaf) => leaf.configId === sample.configId);
  let here: Resource | undefined,
    free: Resource | undefined,
    duplicate = false;
  for (const instance of clone.children) {
    const places = placesOf(instance);
    if (places[0] === node) {
      const member = memberOf(instance);
      if (member !== undefined && member.runningOn.length === 0) {
        here = member;
        break;
      }
      duplicate = true;
    } else if (places.length === 0 && free === undefined && !instance.blocked) {
      const member = memberOf(instance);
      if (member !== undefined && (member.pending === null || member.pending.node === node))
        free = member;
    }
  }
  const chosen = here ?? (duplicate ? undefined : free);
  const mayBeInactive =
    chosen !== undefined &&
    !requiresFencing(chosen) &&
    node.kind !== "guest" &&
    (!node.online || node.unclean) &&
    clone.clone.max !== cluster.nodes.length;
  if (chosen !== undefined && !mayBeInactive) return chosen;
  const surplus = createSurplusInstance(cluster, clone);
  return memberOf(surplus) ?? surplus;
}

/**
 * Returns the nodes where a clone instance is active or has a pending operation. Group members are
 * checked individually, because an unmanaged member on an offline node does not mark its group as
 * active.
 */
function placesOf(instance: Resource): readonly Node[] {
  const active = leavesOf(instance).flatMap((leaf) => leaf.runningOn);
  const pending = leavesOf(instance).flatMap((leaf) =>
    leaf.pending === null ? [] : [leaf.pending.node],
  );
  return [...instance.runningOn, ...active, ...pending];
}

/**
 * Creates an extra, orphaned clone instance. A valid history needs at most one such instance per
 * node. Once the clone has too many instances, returns the last instance instead, so that a history
 * with thousands of duplicates is still fast to read.
 */
function createSurplusInstance(cluster: Cluster, clone: Resource): Resource {
  const last = clone.children.at(-1);
  if (
    last !== undefined &&
    clone.children.length >= INSTANCES_ALWAYS_CREATED + 2 * cluster.nodeByIndex.length
  )
    return last;
  const template = cloneTemplate(clone);
  const made =
    template === null ? null : readResource(cluster, template, clone, clone.children.length);
  if (made === null) return clone;
  markOrphan(made);
  clone.children.push(made);
  return made;
}

/** Creates an orphan: a resource that is in the history but not in the configuration. */
function createOrphan(cluster: Cluster, element: XmlElement, id: string): Resource {
  const { class: agentClass = "", type = "", provider } = element.attributes;
  const attributes: Record<string, string> = { id, class: agentClass, type };
  if (provider !== undefined) attributes["provider"] = provider;
  const definition = readDefinition(
    cluster,
    { name: "primitive", attributes, children: [], place: null },
    null,
  );
  const resource = createResource(cluster, {
    definition,
    kind: "primitive",
    parent: null,
    instance: null,
  });
  resource.orphan = true;
  // A fence device that was removed from the configuration still counts as a fence device as long
  // as the status section has its operation history.
  if (isFenceDevice(resource)) cluster.haveFenceDevice = true;
  linkOrphan(cluster, resource);
  if (cluster.options.stopOrphanResources)
    banEverywhere(cluster, resource, ban("orphan", "it is no longer configured"));
  else resource.managed = false;
  cluster.resources.push(resource);
  return resource;
}

/**
 * Bans a resource from a node after a hard failure. For an anonymous clone, bans the whole clone.
 */
export function banFrom(cluster: Cluster, resource: Resource, node: Node, text: string): void {
  addNodeScore(cluster, bannedWhole(resource), node.index, ban("failcount", text));
}

export function bannedWhole(resource: Resource): Resource {
  return resource.unique ? resource : topOf(resource);
}
