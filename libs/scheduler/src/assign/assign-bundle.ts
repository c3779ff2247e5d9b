/**
 * Assigns the replicas of a bundle, and the resources inside them, to nodes (see
 * libs/scheduler/rules/2-assignment.md H5).
 */
import { addColocation } from "../constraints/colocation.ts";
import type { Cluster } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Colocation, Node, Replica, Resource } from "../model/working-types.ts";
import { INFINITY } from "../model/score.ts";
import type { Assign } from "./assign-clone.ts";
import { distribute } from "./assign-clone.ts";
import { thresholdReached } from "./initial-scores.ts";
import { sortInstances } from "./instance-order.ts";

/**
 * Assigns the containers like clone instances, then the other parts of each replica, and finally
 * the inner clone.
 */
export function assignBundle(cluster: Cluster, bundle: Resource, assign: Assign): null {
  const settings = bundle.bundle;
  if (settings === null || !bundle.provisional || bundle.assigning) return null;
  bundle.assigning = true;
  const containers = sortInstances(
    cluster,
    bundle,
    settings.replicas.map(({ container }) => container),
  );
  distribute(cluster, bundle, {
    instances: containers,
    max: settings.max,
    perNode: settings.perHost,
    assign,
  });
  for (const replica of settings.replicas) assignReplica(cluster, replica, assign);
  if (settings.inner !== null) assignInner(cluster, settings.inner, settings.replicas, assign);
  bundle.provisional = false;
  bundle.assigning = false;
  return null;
}

function assignReplica(
  cluster: Cluster,
  { container, address, connection, inside, node }: Replica,
  assign: Assign,
): void {
  if (address !== null) assign(cluster, address, null);
  if (connection !== null) {
    if (container.assigned !== null && isRemote(container.assigned))
      colocateWithHostConnection(cluster, connection, container.assigned);
    assign(cluster, connection, null);
  }
  if (inside === null || inside.parent === null || node === null) return;
  for (const index of inside.scores.listed()) {
    if (index !== node.index) inside.scores.set(index, -INFINITY);
    else if (thresholdReached(cluster, inside, node) === null) inside.scores.set(index, INFINITY);
  }
  // Keep assign() from recursing into the clone, which is assigned after all replicas.
  inside.parent.assigning = true;
  assign(cluster, inside, node);
  inside.parent.assigning = false;
}

/**
 * For a container that runs on a remote node, colocates the container's connection resource with
 * the remote node's connection resource. The cluster node that reaches the remote node can also
 * reach the container.
 */
function colocateWithHostConnection(cluster: Cluster, connection: Resource, host: Node): void {
  if (host.connection === null) return;
  const colocation: Colocation = {
    id: connection.id,
    score: INFINITY,
    dependent: connection,
    primary: host.connection,
    dependentRole: "Unknown",
    primaryRole: "Unknown",
    attribute: "#uname",
    influence: true,
    explicit: false,
  };
  addColocation(cluster, colocation);
}

function assignInner(
  cluster: Cluster,
  inner: Resource,
  replicas: readonly Replica[],
  assign: Assign,
): void {
  const own = new Set(replicas.map(({ node }) => node));
  for (const index of inner.scores.listed())
    inner.scores.set(index, own.has(cluster.nodeByIndex[index] ?? null) ? 0 : -INFINITY);
  assign(cluster, inner, null);
}
