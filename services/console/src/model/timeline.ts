/** Lays out an incident's events as one lane for each node. Pure. */
import type { ClusterEvent } from "@quorate/client";
import { eventPosition } from "@quorate/core";
import { silentMsOf } from "@quorate/health";

export interface Timeline {
  readonly startMs: number;
  readonly endMs: number;
  /** In the order in which the nodes became involved. */
  readonly lanes: readonly { readonly node: string; readonly spans: readonly Span[] }[];
}

export interface Span {
  /** The position of the event that ends the span, or that begins it if it is still open. */
  readonly event: string;
  readonly node: string;
  readonly kind: "silence" | "suspicion" | "election" | "fencing" | "start" | "stop" | "failure";
  readonly label: string;
  readonly startMs: number;
  /** Null until the result is known. */
  readonly endMs: number | null;
  /** For a fencing attempt, one line for each device. For a loss, the kernel's last lines. */
  readonly details: readonly string[];
}

const OPERATIONS: Readonly<Record<string, readonly [Span["kind"], string]>> = {
  "resource.started": ["start", "Start"],
  "resource.promoted": ["start", "Promote"],
  "resource.migrated": ["start", "Migrate"],
  "resource.stopped": ["stop", "Stop"],
  "resource.demoted": ["stop", "Demote"],
};
export const OPERATION_TYPES: readonly string[] = Object.keys(OPERATIONS);

/** `events` are in log order. There must be at least one. */
export function timelineOf(events: readonly ClusterEvent[]): Timeline {
  const spans = events
    .flatMap((event) => spanOf(event, events) ?? [])
    .toSorted((a, b) => a.startMs - b.startMs);
  const startMs = spans[0]?.startMs ?? events[0]!.atMs;
  return {
    startMs,
    endMs: spans.reduce((latest, span) => Math.max(latest, span.endMs ?? span.startMs), startMs),
    lanes: [...Map.groupBy(spans, ({ node }) => node)].map(([node, own]) => ({ node, spans: own })),
  };
}

/** Returns the time of a lost node's last heartbeat, or that of the loss if it was not silent. */
export function silentSinceMs(loss: ClusterEvent, all: readonly ClusterEvent[]): number {
  const { atMs, node, incident } = loss;
  const failover = all.find((one) => one.incident === incident && one.data["from"] === node);
  return atMs - Number(failover?.data["silentMs"] || silentMsOf(loss));
}

function spanOf(event: ClusterEvent, all: readonly ClusterEvent[]): Span | null {
  const { type, node, resource, atMs, data } = event;
  const startMs = atMs - (Number(data["execMs"]) || 0);
  const span = { event: eventPosition(event), node: node ?? "", startMs, endMs: atMs, details: [] };
  const operation = OPERATIONS[type];
  if (operation !== undefined)
    return { ...span, kind: operation[0], label: `${operation[1]} ${resource}` };
  switch (type) {
    case "node.lost": {
      const sinceMs = silentSinceMs(event, all);
      const label = sinceMs < atMs ? "Silent, then declared lost" : "Declared lost";
      const details = data["kernelLog"]?.split("\n") ?? [];
      return { ...span, kind: "silence", label, startMs: sinceMs, details };
    }
    case "node.suspect": {
      const loss = all.find((other) => other.type === "node.lost" && other.node === node);
      return { ...span, kind: "suspicion", label: "Suspected", endMs: loss?.atMs ?? null };
    }
    case "quorum.restored":
      return {
        ...span,
        kind: "failure",
        label: "Without quorum",
        startMs: atMs - Number(data["durationMs"]),
      };
    case "dc.elected":
      return { ...span, node: data["dc"] ?? span.node, kind: "election", label: "Elected as DC" };
    case "fencing.started":
      return { ...span, ...fencingSpan(event, all) };
    case "fencing.confirmed":
      return { ...span, kind: "fencing", label: `Confirmed off by ${data["by"]}` };
    case "fencing.contradicted":
      return { ...span, kind: "failure", label: "Found running after its fencing" };
    case "resource.failed": {
      const details = data["exitReason"] ? [data["exitReason"]] : [];
      return { ...span, kind: "failure", label: `Failed: ${data["task"]} ${resource}`, details };
    }
    default:
      return null;
  }
}

function fencingSpan(
  start: ClusterEvent,
  all: readonly ClusterEvent[],
): Omit<Span, "node" | "startMs"> {
  const { fenceId, gateway, devices = "" } = start.data;
  const attempts = all.filter(({ type, node }) => type === start.type && node === start.node);
  const later = all.slice(all.indexOf(start));
  const result = later.find(({ type, data }) => type !== start.type && data["fenceId"] === fenceId);
  // A fencing that has become needless has no result
  const end =
    result ??
    later.find(
      ({ type, node }) =>
        node === start.node && ["node.joined", "fencing.confirmed"].includes(type),
    );
  const number = attempts.length > 1 ? ` (attempt ${attempts.indexOf(start) + 1})` : "";
  const via = `${gateway ? ` via ${gateway}` : ""}${number}`;
  const common = {
    event: eventPosition(result ?? start),
    endMs: end?.atMs ?? null,
    details: (result?.data["detail"] ?? devices).split(" | ").filter((line) => line !== ""),
  };
  if (result === undefined) return { ...common, kind: "fencing", label: `Fencing${via}` };
  if (result.type === "fencing.succeeded")
    return { ...common, kind: "fencing", label: `Fenced${via}` };
  const outcome = result.data["outcome"] === "unknown" ? "unconfirmed" : "failed";
  return { ...common, kind: "failure", label: `Fencing ${outcome}${via}` };
}
