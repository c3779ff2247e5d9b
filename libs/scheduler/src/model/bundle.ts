/**
 * Helpers for bundles. A bundle is a set of identical containers, each with an optional IP address,
 * connection and inner resource (see libs/scheduler/rules/1-state.md J).
 */
import { applies } from "./deliberate-rules.ts";
import type { Node, Replica, Resource } from "./working-types.ts";

/** Returns the bundle that contains the resource, or null if the resource is not in a bundle. */
export function bundleOf(resource: Resource): Resource | null {
  for (let at = resource.parent; at !== null; at = at.parent) if (at.kind === "bundle") return at;
  return null;
}

/** True for a bundle's inner resource; false for its containers, addresses and connections. */
export function runsInBundle(resource: Resource): boolean {
  return (
    resource.parent !== null && resource.parent.kind !== "bundle" && bundleOf(resource) !== null
  );
}

export function replicaOn(bundle: Resource, node: Node): Replica | null {
  return bundle.bundle?.replicas.find((replica) => replica.node === node) ?? null;
}

/** Returns the replica whose container the resource is, or null. */
export function replicaOfContainer(resource: Resource): Replica | null {
  return resource.parent?.bundle?.replicas.find(({ container }) => container === resource) ?? null;
}

/**
 * Returns the bundle's containers and IP addresses, the parts that location constraints apply to.
 */
export function placedParts(bundle: Resource): Resource[] {
  return (
    bundle.bundle?.replicas.flatMap(({ container, address }) =>
      address === null ? [container] : [container, address],
    ) ?? []
  );
}

/**
 * Returns the members of a clone or bundle that perform a task. In a bundle, the inner instances
 * promote, demote and notify, and the containers do everything else.
 */
export function instancesFor(whole: Resource, task: string): readonly Resource[] {
  if (whole.bundle === null) return whole.children;
  const { inner, replicas } = whole.bundle;
  return task === "promote" || task === "demote" || task === "notify"
    ? (inner?.children ?? [])
    : replicas.map(({ container }) => container);
}

/** Returns the instances of a clone, or the containers of a bundle. */
export function partsOf(whole: Resource): readonly Resource[] {
  return instancesFor(whole, "start");
}

/** True if the clone or bundle has interleave=true. */
export function isInterleaved(whole: Resource): boolean {
  return whole.clone?.interleave ?? whole.bundle?.interleave ?? false;
}

/** Returns the configured maximum number of instances or replicas per node. */
export function perNodeMax(whole: Resource): number {
  if (whole.clone !== null && !applies("interleaved-node-max")) return whole.clone.nodeMax;
  return whole.clone?.nodeMaxWritten ?? whole.bundle?.perHost ?? 1;
}

/** True for clones and bundles. */
export function hasParts(resource: Resource): boolean {
  return resource.kind === "clone" || resource.kind === "bundle";
}

/** Returns the resource inside a bundle's container. Returns any other resource itself. */
export function insideOrSelf(resource: Resource): Resource {
  return replicaOfContainer(resource)?.inside ?? resource;
}

/**
 * True for the remote connection of a bundle replica that has no IP address. Such a connection uses
 * the address of the container's host, which is known only after the container is assigned.
 */
export function isAddressedByHost(resource: Resource): boolean {
  if (resource.remoteNode?.inBundle !== true) return false;
  return (
    bundleOf(resource)?.bundle?.replicas.some(
      (replica) => replica.connection === resource && replica.address === null,
    ) ?? false
  );
}

const NO_ATTRIBUTES: ReadonlyMap<string, string> = new Map();

/**
 * Returns the node attributes that apply to a resource. On a guest node, a resource with
 * container-attribute-target=host uses the attributes of the guest's host (see
 * libs/scheduler/rules/1-state.md D4).
 */
export function attributesFor(
  resource: Resource,
  node: Node,
  host: "current" | "assigned" = "current",
): ReadonlyMap<string, string> {
  if (node.kind !== "guest" || !targetsHost(resource)) return node.attributes;
  const container = node.connection?.container;
  const place = host === "current" ? container?.runningOn[0] : container?.assigned;
  return place?.attributes ?? NO_ATTRIBUTES;
}

/** True if the resource has container-attribute-target=host. */
export function targetsHost(resource: Resource): boolean {
  return resource.meta.get("container-attribute-target")?.toLowerCase() === "host";
}
