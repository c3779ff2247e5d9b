/** Selects and summarizes the events of one incident. Pure. */
import type { ClusterEvent } from "@quorate/client";
import type { Condition } from "./condition.ts";
import { OPERATION_TYPES, silentSinceMs } from "./timeline.ts";

export interface IncidentSummary {
  readonly id: string;
  readonly atMs: number;
  readonly title: string;
  readonly cause: string;
  /** The last step that the events prove. */
  readonly outcome: Condition;
  /** The resources that failed or failed over. */
  readonly resources: readonly string[];
}

/** The events that `summarize` needs. */
export const SUMMARY_TYPES: readonly string[] = [
  "node.lost",
  "fencing.*",
  "resource.failed",
  "resource.started",
  "group.failover-completed",
];

const OUTCOMES: Readonly<Record<string, Condition>> = {
  "node.lost": { label: "Not fenced", tone: "critical" },
  "fencing.started": { label: "Fencing started", tone: "busy" },
  "fencing.failed": { label: "Fencing failed", tone: "critical" },
  "fencing.contradicted": { label: "Fenced, but still running", tone: "critical" },
  "fencing.succeeded": { label: "Fenced", tone: "off" },
  "fencing.confirmed": { label: "Confirmed off", tone: "off" },
  "resource.failed": { label: "Resource failed", tone: "critical" },
  "group.failover-completed": { label: "Failed over", tone: "ok" },
};

/** `events` are the incident's own events, oldest first. There must be at least one. */
export function summarize(id: string, events: readonly ClusterEvent[]): IncidentSummary {
  const first = events[0]!;
  const affected = events.filter(({ type }) => /^resource\.failed$|^group\./.test(type));
  return {
    id,
    atMs: first.atMs,
    title: titleOf(events),
    cause: first.message,
    outcome: outcomeOf(events),
    resources: [...new Set(affected.flatMap(({ resource }) => resource ?? []))],
  };
}

function titleOf(events: readonly ClusterEvent[]): string {
  const { type, node, resource } = events[0]!;
  const lost = [...new Set(events.flatMap((one) => (one.type === "node.lost" ? one.node : [])))];
  if (type === "node.lost") return `${lost.join(", ")} ${lost.length > 1 ? "were" : "was"} lost`;
  if (type === "resource.failed") return `${resource} failed on ${node}`;
  return type.startsWith("fencing.") ? `Fencing of ${node}` : `Recovery of ${resource}`;
}

/** Tracks each node and resource separately, so that one success does not hide another's failure. */
function outcomeOf(events: readonly ClusterEvent[]): Condition {
  const latest = new Map<string, Condition>();
  for (const { type, node, resource } of events) {
    const subject = resource ?? `node ${node}`;
    const outcome = OUTCOMES[type];
    if (outcome !== undefined) latest.set(subject, outcome);
    else if (type === "resource.started" && latest.has(subject))
      latest.set(subject, { label: "Restarted", tone: "ok" });
  }
  const [worst] = ["critical", "busy", "ok", "off"].flatMap(
    (tone) => [...latest.values()].findLast((outcome) => outcome.tone === tone) ?? [],
  );
  return worst ?? { label: "Unknown", tone: "warning" };
}

/**
 * Returns the incident's own events, and those that the cluster does not tag with its id: the
 * suspicion and the election before it, and other operations of its transitions, such as the
 * promotion of a clone. `all` is in log order.
 */
export function incidentEvents(id: string, all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const isOwn = ({ incident }: ClusterEvent): boolean => incident === id;
  const first = all.findIndex(isOwn);
  const last = all.findLastIndex((event) => isOwn(event) && event.type in OUTCOMES);
  const settled = all.findIndex(({ type }, at) => at > last && type === "transition.completed");
  const lost = all.filter((event) => isOwn(event) && event.type === "node.lost");
  const preludes = new Set(lost.flatMap((loss) => preludeOf(loss, all)));
  return all.filter((event, at) => {
    if (isOwn(event) || preludes.has(event)) return true;
    const isDuring = at > first && (settled < 0 || at < settled) && event.incident === undefined;
    return isDuring && (OPERATION_TYPES.includes(event.type) || event.type === "dc.elected");
  });
}

/** Returns the suspicion that led to the loss, and the election that replaced the node as DC. */
function preludeOf(loss: ClusterEvent, all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const before = all.slice(0, all.indexOf(loss));
  const liveness = before.findLast(
    ({ type, node }) => node === loss.node && /^node\.(?:suspect|resumed|up|lost)$/.test(type),
  );
  const elections = before.filter(
    ({ type, data, atMs }) =>
      type === "dc.elected" && data["previous"] === loss.node && atMs >= silentSinceMs(loss),
  );
  return [...(liveness?.type === "node.suspect" ? [liveness] : []), ...elections];
}
