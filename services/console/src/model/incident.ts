/** Summarizes the events of one incident. Pure. */
import type { ClusterEvent } from "@quorate/client";
import type { Condition } from "./condition.ts";
import { QUORUM_RESTORED, isStopWithoutQuorum, periodOf } from "./quorum-outages.ts";

export interface IncidentSummary {
  readonly id: string;
  readonly atMs: number;
  readonly title: string;
  readonly cause: string;
  /** The last step that the events prove. */
  readonly outcome: Condition;
  /** The resources that failed, failed over, were promoted or stayed down. */
  readonly resources: readonly string[];
  /** Lists the events in a terminal. */
  readonly command: string;
}

const OUTCOMES: Readonly<Record<string, Condition>> = {
  "node.lost": { label: "Not fenced", tone: "critical" },
  "fencing.started": { label: "Fencing started", tone: "busy" },
  "fencing.failed": { label: "Fencing failed", tone: "critical" },
  "fencing.contradicted": { label: "Fenced, but still running", tone: "critical" },
  "fencing.succeeded": { label: "Fenced", tone: "off" },
  "fencing.confirmed": { label: "Confirmed off", tone: "off" },
  "group.failover-completed": { label: "Failed over", tone: "ok" },
};

/** A fencing that the node's own reboot has made needless has no result event. */
const ENDED_BY_JOIN = new Set([OUTCOMES["node.lost"], OUTCOMES["fencing.started"]]);

const FAILED_AGAIN: Condition = { label: "Failed again", tone: "warning" };

/** `events` come from `incidentEvents`, and must not be empty. */
export function summarize(id: string, events: readonly ClusterEvent[]): IncidentSummary {
  const own = events.filter(({ incident }) => incident === id);
  const first = own[0]!;
  if (own.some(({ type }) => type === QUORUM_RESTORED)) return summarizeOutage(id, events);
  const affected = events.filter(({ type }) =>
    /^resource\.(?:failed|promoted)$|^group\.|^cluster\.problem$/.test(type),
  );
  return {
    id,
    atMs: first.atMs,
    title: titleOf(own),
    cause: first.message,
    outcome: outcomeOf(id, events),
    resources: [...new Set(affected.flatMap(({ resource }) => resource ?? []))],
    command: `quorate events --incident ${id}`,
  };
}

/** Whatever has started after a period without quorum was down during it. */
function summarizeOutage(id: string, events: readonly ClusterEvent[]): IncidentSummary {
  const reports = events.filter(({ type }) => type === QUORUM_RESTORED);
  const atMs = Math.min(...reports.map((one) => periodOf(one).startMs));
  const nodes = [...new Set(reports.flatMap(({ node }) => node ?? []))].toSorted().join(", ");
  const changed = events.filter(({ type }) => /^resource\.(?:stopped|started|failed)$/.test(type));
  const losses = events.filter(({ type }) => type === "node.lost");
  const recovery = outcomeOf(id, events);
  const isSettled = losses.length === 0 || ["ok", "off"].includes(recovery.tone);
  return {
    id,
    atMs,
    title: `${nodes} had no quorum${losses.length === 0 ? "" : `, and ${titleOf(losses)}`}`,
    cause: [...reports, ...losses].map(({ message }) => message).join(". "),
    outcome: isSettled ? outcomeOfStops(changed) : recovery,
    resources: [...new Set(changed.flatMap(({ group, resource }) => group ?? resource ?? []))],
    command: `quorate events --since ${new Date(atMs).toISOString().replace(/\.\d+/, "")}`,
  };
}

function outcomeOfStops(changed: readonly ClusterEvent[]): Condition {
  const isRestarted = (stop: ClusterEvent): boolean =>
    changed.some(
      ({ type, resource, atMs }) =>
        type === "resource.started" && resource === stop.resource && atMs > stop.atMs,
    );
  const down = changed.filter(isStopWithoutQuorum).find((stop) => !isRestarted(stop));
  if (down !== undefined) return { label: `${down.resource} was not restarted`, tone: "critical" };
  return { label: changed.length > 0 ? "Services were down" : "Quorum restored", tone: "warning" };
}

function titleOf(events: readonly ClusterEvent[]): string {
  const { type, node, resource } = events[0]!;
  const lost = [...new Set(events.flatMap((one) => (one.type === "node.lost" ? one.node : [])))];
  if (type === "node.lost") return `${lost.join(", ")} ${lost.length > 1 ? "were" : "was"} lost`;
  if (type === "resource.failed") return `${resource} failed on ${node}`;
  return type.startsWith("fencing.") ? `Fencing of ${node}` : `Recovery of ${resource}`;
}

/** Tracks each node and resource separately, so that a success hides no other failure. */
function outcomeOf(id: string, events: readonly ClusterEvent[]): Condition {
  const latest = new Map<string, Condition>();
  const unrecovered = new Map<string, ClusterEvent>();
  for (const event of events) {
    const { type, node, resource } = event;
    const subject = `${node} ${resource}`;
    const outcome = OUTCOMES[type];
    if (outcome !== undefined) latest.set(subject, outcome);
    if (type === "resource.failed") {
      unrecovered.set(subject, event);
      latest.set(subject, failureOutcome(id, event));
    }
    if (type === "resource.promoted") latest.set(subject, { label: "Promoted", tone: "ok" });
    if (type === "node.joined" && ENDED_BY_JOIN.has(latest.get(subject)))
      latest.set(subject, { label: "Rejoined", tone: "off" });
    // A restart in place says nothing about a clone's failures on other nodes
    const candidates = [...unrecovered].filter(([, failure]) => recovers(event, failure));
    const isInPlace = candidates.some(([key]) => key === subject);
    for (const [key, failure] of candidates.filter(([one]) => !isInPlace || one === subject)) {
      unrecovered.delete(key);
      latest.set(key, recoveryOutcome(id, failure, event));
    }
  }
  const outcomes = [...latest.values(), ...outageOutcomes(events)];
  const [worst] = ["critical", "warning", "busy", "ok", "off"].flatMap(
    (tone) => outcomes.findLast((outcome) => outcome.tone === tone) ?? [],
  );
  return worst ?? { label: "Unknown", tone: "warning" };
}

function failureOutcome(id: string, { incident, data }: ClusterEvent): Condition {
  if (incident !== id) return FAILED_AGAIN;
  if (data["task"] === "start") return { label: "Start failed", tone: "critical" };
  // The event of the restart may also have expired, which happens earlier than for the failure
  return { label: "No recovery recorded", tone: "warning" };
}

function recoveryOutcome(id: string, failure: ClusterEvent, { node }: ClusterEvent): Condition {
  if (failure.incident !== id) return FAILED_AGAIN;
  if (node === failure.node) return { label: "Restarted", tone: "ok" };
  if (failure.data["task"] === "start")
    return { label: "Moved after a failed start", tone: "warning" };
  return { label: "Moved", tone: "ok" };
}

/** An outage that ends without a failover may have ended because the resource was disabled. */
function outageOutcomes(events: readonly ClusterEvent[]): readonly Condition[] {
  return events.flatMap(({ type, resource, data }, at): Condition[] => {
    if (type !== "cluster.problem") return [];
    const later = events.slice(at).filter((one) => one.resource === resource);
    if (later.some((one) => one.type === "group.failover-completed")) return [];
    const hasEnded = later.some(
      (one) => one.type === "cluster.problem-ended" && one.data["problem"] === data["problem"],
    );
    const state = data["problem"] === "resource-unpromoted" ? "not promoted" : "down";
    if (hasEnded) return [{ label: `${resource} was ${state}`, tone: "warning" }];
    return [{ label: `${resource} is ${state}`, tone: "critical" }];
  });
}

function recovers({ type, resource }: ClusterEvent, failure: ClusterEvent): boolean {
  const needed = failure.data["task"] === "promote" ? "resource.promoted" : "resource.started";
  return type === needed && resource === failure.resource;
}
