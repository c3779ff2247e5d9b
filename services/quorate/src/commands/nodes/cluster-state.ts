/** Pure queries on the status about stopping nodes or the whole cluster. */
import {
  type ClusterStatus,
  type NodeStatus,
  type ResourceStatus,
  isParticipating,
} from "@quorate/wire";

/** True if all nodes have left after `quorate cluster stop`. */
export function isStopped({ view }: ClusterStatus): boolean {
  return view?.members.length === 0;
}

/** True if the node's services run, as far as the node that gave the status can tell. */
export function isReachable({ node: own }: ClusterStatus, { name, links }: NodeStatus): boolean {
  return name === own || links.some(({ up }) => up);
}

/** True if the node still has a resource that its departure must stop. */
export function hasResourcesToStop({ resources }: ClusterStatus, node: NodeStatus): boolean {
  const kept = resources
    .flatMap(primitivesOf)
    .filter(({ nodes, unmanaged, blocked }) => nodes.includes(node.name) && unmanaged && !blocked);
  return node.resourceCount > kept.length;
}

export function offText(name: string): string {
  return `${name} is unreachable: power it on, or run \`systemctl start quorate.target\` there`;
}

/** Returns a warning if the remaining members have no quorum without the node, or else null. */
export function quorumWarning(status: ClusterStatus, name: string): string | null {
  const { nodes, votes, haveQuorum, twoNodes } = status;
  if (!haveQuorum || (twoNodes?.phase ?? "off") !== "off") return null;
  const isVoting = (node: NodeStatus): boolean => isParticipating(node) && !node.shutdown;
  const staying = nodes.filter((node) => node.name !== name && isVoting(node));
  if (staying.length >= votes.needed || !staying.some(({ online }) => online)) return null;
  const off = nodes.filter((node) => !staying.includes(node)).map((node) => node.name);
  return (
    `the cluster LOSES QUORUM while ${off.join(" and ")} ${off.length === 1 ? "is" : "are"} ` +
    `off: ${staying.length} of ${votes.expected} votes would remain, and ${votes.needed} are ` +
    "needed. The other nodes then follow no-quorum-policy. To stop all nodes: quorate cluster stop"
  );
}

/** Returns what keeps the whole cluster from stopping, each with its remedy. */
export function stopObstacles(status: ClusterStatus): readonly string[] {
  // The resources of a stopped node run on whatever the cluster does
  const isOut = (name: string): boolean =>
    status.nodes.some((one) => one.name === name && !one.online && !one.unclean && !one.pending);
  const active = status.resources
    .flatMap(primitivesOf)
    .filter(({ agent, nodes }) => agent?.class !== "stonith" && !nodes.every(isOut));
  const unfenced = status.problems.filter(
    ({ kind, severity }) => kind === "fencing" && severity === "critical",
  );
  const unconfirmed = status.conditions.filter(({ kind }) => kind === "resource-unconfirmed");
  const unmanaged = active.filter((one) => one.unmanaged && !one.blocked).map(({ id }) => id);
  return [
    ...active.filter(({ blocked }) => blocked).map((one) => blockedText(status, one)),
    ...(unmanaged.length === 0 ? [] : [unmanagedText([...new Set(unmanaged.map(configId))])]),
    ...unconfirmed.map(({ text }) => text),
    ...unfenced.map(({ text }) => text),
  ];
}

function primitivesOf(resource: ResourceStatus): readonly ResourceStatus[] {
  return resource.kind === "primitive" ? [resource] : resource.children.flatMap(primitivesOf);
}

function configId(id: string): string {
  return id.replace(/:\d+$/, "");
}

function blockedText({ failedOperations }: ClusterStatus, { id, nodes }: ResourceStatus): string {
  const resource = configId(id);
  const failure = failedOperations.findLast(
    (one) => configId(one.resource) === resource && nodes.includes(one.node),
  );
  const cause =
    failure === undefined
      ? `${resource} is blocked on ${nodes.join(", ")}`
      : `${failure.task} of ${resource} failed on ${failure.node} ` +
        `(${failure.exitReason || `${failure.status}, rc ${failure.rc}`})`;
  return `${cause}. Stop it by hand, then run: quorate resource cleanup ${resource}`;
}

function unmanagedText(ids: readonly string[]): string {
  return (
    `the cluster may not stop ${ids.join(", ")}: unmanaged or in maintenance. ` +
    "End the maintenance, or run: quorate resource manage RESOURCE"
  );
}
