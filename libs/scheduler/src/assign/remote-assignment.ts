/**
 * Assignment rules for remote and guest nodes: which resources are banned from them, which
 * resources must stay with a container, and when such a node counts as online.
 */
import { addColocation } from "../constraints/colocation.ts";
import type { Cluster } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { guestOf, isFenceDevice, mayChange } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { ban } from "../read/resources.ts";

/**
 * Adds the implicit bans and colocations of connections and containers, for managed primitives only
 * (see libs/scheduler/rules/2-assignment.md C13, D12).
 */
export function addContainerCriteria(cluster: Cluster, resource: Resource): void {
  if (!mayChange(resource)) return;
  if (resource.container !== null && resource.remoteNode?.inBundle !== true)
    stayWithContainer(cluster, resource, resource.container);
  if (resource.remoteNode !== null)
    banFrom(cluster, resource, isRemote, "a connection resource cannot run on a remote node");
  else if (isFenceDevice(resource))
    banFrom(cluster, resource, isRemote, "a fence device cannot run on a remote node");
  // Ban the container from remote nodes while handling its connection resource, so that the ban
  // applies even if the container itself is unmanaged.
  if (resource.remoteNode?.inBundle === false && resource.container !== null)
    banFrom(
      cluster,
      resource.container,
      isRemote,
      "a resource that hosts a guest node cannot run on a remote node",
    );
}

/**
 * Keeps a resource with its container. If the container provides a remote or guest node, the
 * resource must run on that node. Otherwise the resource is colocated with the container.
 */
function stayWithContainer(cluster: Cluster, resource: Resource, container: Resource): void {
  const inside = container.remoteNode ?? guestOf(container);
  if (inside !== null && resource.remoteNode === null) {
    banFrom(cluster, resource, (node) => node !== inside, `it runs inside ${container.id}`);
    return;
  }
  addColocation(cluster, {
    id: container.id,
    score: INFINITY,
    dependent: resource,
    primary: container,
    dependentRole: "Unknown",
    primaryRole: "Unknown",
    attribute: "#uname",
    influence: true,
    explicit: false,
  });
}

function banFrom(
  cluster: Cluster,
  resource: Resource,
  isBanned: (node: Node) => boolean,
  text: string,
): void {
  for (const node of cluster.nodes) {
    if (!isBanned(node) || !resource.scores.has(node.index)) continue;
    resource.scores.set(node.index, -INFINITY);
    resource.terms.push({ node: node.index, term: ban("container", text) });
  }
}

/**
 * Moves remote connection resources to the front of the list, because assigning the other resources
 * requires knowing which remote nodes will be online (see libs/scheduler/rules/2-assignment.md B9).
 */
export function connectionsFirst(
  cluster: Cluster,
  resources: readonly Resource[],
): readonly Resource[] {
  if (!cluster.nodes.some(isRemote)) return resources;
  return [
    ...resources.filter((resource) => resource.remoteNode !== null),
    ...resources.filter((resource) => resource.remoteNode === null),
  ];
}

/**
 * Marks a remote node as online if its connection resource was assigned to a node, and as shutting
 * down otherwise (see libs/scheduler/rules/2-assignment.md H3).
 */
export function applyConnectionAssignment(connection: Resource): void {
  const node = connection.remoteNode;
  if (node === null) return;
  if (connection.assigned !== null && connection.nextRole !== "Stopped") {
    node.online = true;
    if (node.unseen) node.unclean = false;
  } else {
    node.shutdown = true;
  }
}

/**
 * True if the resource may be assigned to the node. An offline guest node qualifies, because a
 * guest comes online when its container starts.
 */
export function mayBeChosen(resource: Resource, node: Node, available: boolean): boolean {
  return resource.scores.get(node.index) >= 0 && (available || node.kind === "guest");
}
