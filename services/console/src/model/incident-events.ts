/** Finds the events of an incident, including those that the cluster does not tag. Pure. */
import type { ClusterEvent } from "@quorate/client";
import { compareEvents } from "@quorate/core";
import { QUORUM_RESTORED } from "./quorum-outages.ts";
import { OPERATION_TYPES, silentSinceMs } from "./timeline.ts";

/** The events that this file needs. */
export const INCIDENT_TYPES: readonly string[] = [
  "node.*",
  "dc.elected",
  QUORUM_RESTORED,
  "fencing.*",
  "resource.*",
  "group.*",
  "transition.completed",
  "cib.changed",
  "cluster.problem",
  "cluster.problem-ended",
];

/** True if the event may begin or change an incident. */
export function affectsIncidents({ type, incident }: ClusterEvent): boolean {
  return incident !== undefined || type === QUORUM_RESTORED || type === "resource.started";
}

/** The kinds of problem which mean that a resource does not provide its service. */
const OUTAGES = /^resource-(?:stopped|blocked|failed|unpromoted)$/;
/** A restart has not helped if the resource fails again within this time. */
const RELAPSE_MS = 60_000;

/** A replica may have to catch up, or its agent to raise its score, before it is promoted. */
const AFTERMATH_MS = 5 * 60_000;
const FENCING = /^fencing\.(?:started|failed|succeeded|confirmed)$/;

/**
 * The cluster closes an incident after an hour. This gives later fencing attempts, and the failover
 * or rejoin that follows them, the incident of the node's loss. Problems other than outages are
 * left out. `all` is in log order.
 */
export function withLongIncidents(all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const lost = new Map<string | null, string | undefined>();
  const relevant = all.filter(
    ({ type, data }) => !type.startsWith("cluster.") || OUTAGES.test(data["problem"] ?? ""),
  );
  return relevant.map((event) => {
    const { type, node, data } = event;
    if (type === "node.lost") lost.set(node, event.incident);
    const isFollowUp =
      FENCING.test(type) || ["group.failover-completed", "node.joined"].includes(type);
    const incident = isFollowUp ? lost.get(data["from"] ?? node) : undefined;
    if (type === "node.joined") lost.delete(node);
    return incident === undefined ? event : { ...event, incident };
  });
}

/**
 * Returns the incident's own events, the suspicion and the election before it, the other operations
 * of its transitions, and the promotions, outages and repeated failure shortly after them. `all`
 * comes from `withLongIncidents`.
 */
export function incidentEvents(id: string, all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const own = all.filter(({ incident }) => incident === id);
  const last = own.findLast(
    ({ type }) => type === "node.lost" || !/^(?:node|cluster)\./.test(type),
  );
  if (last === undefined) return [];
  const lost = own.filter(({ type }) => type === "node.lost");
  const during = all.slice(all.indexOf(own[0]!), all.indexOf(last));
  const related = [...during, ...aftermathOf(last, all)].filter(
    ({ type, incident }) =>
      incident === undefined &&
      [...OPERATION_TYPES, "dc.elected", "cluster.problem"].includes(type),
  );
  const prelude = lost.flatMap((loss) => preludeOf(loss, all));
  const sequel = [...own, ...related].flatMap((event) => sequelOf(event, all) ?? []);
  return [...new Set([...prelude, ...own, ...related, ...sequel])].toSorted(compareEvents);
}

/** Returns the end of an outage, however late, or a failure that soon follows another one. */
function sequelOf(event: ClusterEvent, all: readonly ClusterEvent[]): ClusterEvent | null {
  const next = (type: string): ClusterEvent | null =>
    all.find(
      (one) =>
        one.type === type &&
        one.resource === event.resource &&
        one.data["problem"] === event.data["problem"] &&
        compareEvents(one, event) > 0,
    ) ?? null;
  if (event.type === "cluster.problem") return next("cluster.problem-ended");
  const failure = event.type === "resource.failed" ? next(event.type) : null;
  return failure !== null && failure.atMs <= event.atMs + RELAPSE_MS ? failure : null;
}

/** The aftermath ends when something else could be the cause of an operation. */
function aftermathOf(last: ClusterEvent, all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const found: ClusterEvent[] = [];
  let isSettled = false;
  for (const event of all.slice(all.indexOf(last) + 1)) {
    const { type, atMs, incident = last.incident } = event;
    const hasOtherCause =
      type === "cib.changed" || type === "node.left" || incident !== last.incident;
    if (atMs > last.atMs + AFTERMATH_MS || hasOtherCause) break;
    if (type === "transition.completed") isSettled = true;
    // The resources that depend on the promoted instance start in the same transition
    if (type === "resource.promoted") isSettled = false;
    // An outage is reported only after it has lasted for some seconds
    if (!isSettled || type === "cluster.problem") found.push(event);
  }
  return found;
}

/** Returns the suspicion that led to the loss, and the election that replaced the node as DC. */
function preludeOf(loss: ClusterEvent, all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const before = all.slice(0, all.indexOf(loss));
  const liveness = before.findLast(
    ({ type, node }) => node === loss.node && /^node\.(?:suspect|resumed|up|lost)$/.test(type),
  );
  const elections = before.filter(
    ({ type, data, atMs }) =>
      type === "dc.elected" && data["previous"] === loss.node && atMs >= silentSinceMs(loss, all),
  );
  return [...(liveness?.type === "node.suspect" ? [liveness] : []), ...elections];
}
