/** Which nodes take part in a rolling run, whether they are up, and in which order they go. */
import { isClusterStopRequested } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { witnessesIn } from "../node-state/witnesses.ts";
import { type ClusterSurvey, servingNodes } from "./cluster-survey.ts";

/** Longer than the interval at which an idle policy-engine shows that it works. */
const ENGINE_SILENCE_MS_MAX = 5_000;

export function workingNodes(replica: Pick<Replica, "nodes">): readonly NodeName[] {
  const witnesses = witnessesIn(replica);
  return [...replica.nodes.keys()].filter((node) => !witnesses.includes(node)).toSorted();
}

/** Returns the nodes that are out of the view, or on their way out. */
export function downNodes(replica: Replica): readonly NodeName[] {
  return workingNodes(replica).filter(
    (node) => replica.nodes.get(node)?.condition !== "member" || isAskedToLeave(replica.cib, node),
  );
}

/** Returns the nodes and witnesses that could not vote now. Heartbeats alone do not show that. */
export function unreachableNodes(replica: Replica, report: MembershipReport | null): NodeName[] {
  const mutual = report?.peers.filter(canVote) ?? [];
  return [...replica.nodes.keys()].filter(
    (node) => node !== report?.node && !mutual.some((peer) => peer.node === node),
  );
}

function canVote({ mutual, state, progress }: PeerReport): boolean {
  const isWorking = (progress?.policyEngineAgeMs ?? Infinity) < ENGINE_SILENCE_MS_MAX;
  return mutual && state === "alive" && isWorking && progress?.diskWaitMs === undefined;
}

/** Returns what a node or witness has yet to do to be a full member, to follow its name. */
export function shortfallOf(
  replica: Replica,
  unreachable: readonly NodeName[],
  node: NodeName,
): string | null {
  if (downNodes(replica).includes(node)) return "to come back";
  if (unreachable.includes(node)) return "to respond";
  const record = replica.nodes.get(node);
  if (record?.condition === "member" && record.session === null) return "to join";
  return replica.roster?.members[node]?.votes === false ? "to regain its vote" : null;
}

/** Returns the first `shortfallOf` any node or witness, with its name. */
export function firstShortfall(replica: Replica, unreachable: readonly NodeName[]): string | null {
  if (isClusterStopRequested(replica.cib)) return "the cluster to be started";
  for (const node of replica.nodes.keys()) {
    const shortfall = shortfallOf(replica, unreachable, node);
    if (shortfall !== null) return `${node} ${shortfall}`;
  }
  return null;
}

/**
 * Chooses the next node. The DC is last, so that leadership changes once. Nodes with few services
 * are first, so that more services can go straight to a node that is finished.
 */
export function nextNode(
  pending: readonly NodeName[],
  dc: NodeName,
  { services }: ClusterSurvey,
): NodeName | undefined {
  const load = (node: NodeName): number =>
    node === dc ? Infinity : services.filter((one) => servingNodes(one).includes(node)).length;
  return pending.toSorted((a, b) => load(a) - load(b))[0];
}
