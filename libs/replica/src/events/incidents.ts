/**
 * Groups related events into incidents, such as a lost node with its fencing and failover, or a
 * resource failure with its recovery. Each incident is identified by its first event.
 */
import {
  type ClusterEvent,
  DOCUMENTS_LEVEL,
  type NodeName,
  type ResourceId,
  type WallMs,
  eventPosition,
} from "@quorate/core";
import type { Incident, Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";

/** An incident expires after this time. */
const LASTS_MS = 3_600_000;
const INCIDENTS_MAX = 500;

/** Returns the event tagged with its incident, if any. Also opens and closes incidents. */
export function withIncident(replica: Replica, event: ClusterEvent): ClusterEvent {
  if (replica.featureLevel < DOCUMENTS_LEVEL) return event; // older versions track no incidents
  const { type, node, resource } = event;
  const [family] = type.split(".");
  const top = resource === null ? null : topOf(replica, resource);
  if (type === "transition.completed") forgetFailures(replica);
  if (type === "node.lost" && node !== null) return withLoss(replica, node, event);
  if (type === "resource.failed" && top !== null) return began(replica, [ofResource(top)], event);
  if (type === "fencing.started" && node !== null) return began(replica, [ofNode(node)], event);
  const isAboutNode = family === "fencing" || family === "node";
  const subject =
    isAboutNode && node !== null ? ofNode(node) : top === null ? null : ofResource(top);
  const found = subject === null ? null : openIncident(replica, subject, event.atMs);
  if (subject === null || found === null) return event;
  if (type === "node.joined" || type === "group.failover-completed") {
    replica.incidents.delete(subject);
  }
  return { ...event, incident: found.began };
}

/**
 * Tags a node-loss event with its incident. Nodes that are lost in the same view, for example
 * because one switch failed, share an incident.
 */
function withLoss(replica: Replica, node: NodeName, event: ClusterEvent): ClusterEvent {
  const displaced = [...replica.displaced].filter(([, { from }]) => from === node);
  const subjects = [ofNode(node), ...displaced.map(([resource]) => ofResource(resource))];
  const isOfEntry = ({ began: place }: Incident): boolean => place.startsWith(`${event.index}.`);
  const common = [...replica.incidents.values()].find(isOfEntry);
  return began(replica, subjects, event, common);
}

function began(
  replica: Replica,
  subjects: readonly string[],
  event: ClusterEvent,
  common?: Incident,
): ClusterEvent {
  const present = subjects.map((subject) => openIncident(replica, subject, event.atMs));
  const known = common ?? present.find((incident) => incident !== null);
  const incident = known ?? { began: eventPosition(event), atMs: event.atMs };
  for (const subject of subjects) replica.incidents.set(subject, incident);
  for (const subject of replica.incidents.keys()) {
    if (replica.incidents.size <= INCIDENTS_MAX) break;
    replica.incidents.delete(subject);
  }
  return { ...event, incident: incident.began };
}

function openIncident(replica: Replica, subject: string, nowMs: WallMs): Incident | null {
  const found = replica.incidents.get(subject);
  if (found === undefined) return null;
  if (Math.abs(nowMs - found.atMs) < LASTS_MS) return found;
  replica.incidents.delete(subject);
  return null;
}

/**
 * Closes the incidents of resources after a completed transition, except for resources that are
 * still waiting to fail over.
 */
function forgetFailures({ incidents, displaced }: Replica): void {
  const awaited = new Set([...displaced.keys()].map(ofResource));
  for (const subject of incidents.keys()) {
    if (subject.startsWith(ofResource("")) && !awaited.has(subject)) incidents.delete(subject);
  }
}

function topOf(replica: Replica, resource: ResourceId): ResourceId {
  return resourceIndex(replica).topOf.get(configuredId(resource)) ?? resource;
}

function ofNode(node: NodeName): string {
  return `node ${node}`;
}

function ofResource(resource: ResourceId): string {
  return `resource ${resource}`;
}
