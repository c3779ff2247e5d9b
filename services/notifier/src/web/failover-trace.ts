/**
 * Builds an OpenTelemetry trace for each failover, from the lost node's last heartbeat to the last
 * resource start. All groups affected by one node loss share a trace. Source: OTLP 1.x, JSON.
 */
import { createHash } from "node:crypto";
import { type ClusterEvent, eventId, incidentId } from "@quorate/core";
import type { Content } from "./webhook-content.ts";

export interface FailoverTraces {
  /**
   * Returns the HTTP request that carries the trace. Returns null unless the event completes a
   * failover or is a test notification.
   */
  contentOf(event: ClusterEvent): Content | null;
}

interface Span {
  readonly name: string;
  /** Names of the parent spans, outermost first. */
  readonly within: readonly string[];
  readonly startMs: number;
  readonly endMs: number;
  readonly facts: Readonly<Record<string, string>>;
}

/**
 * Maximum number of resource start events that are remembered until their failover's trace is
 * built. A notifier restart loses these events, which only makes the trace less detailed.
 */
const STARTS_MAX = 1_000;
const STARTS: ReadonlySet<string> = new Set(["resource.started", "resource.promoted"]);
const INTERNAL = 1;

export function createFailoverTraces(cluster: string): FailoverTraces {
  const starts = new Map<string, ClusterEvent>();
  return {
    contentOf(event) {
      if (event.type === "notifier.test") return traceOf(cluster, event, [testSpan(event)]);
      if (STARTS.has(event.type) && event.incident !== undefined) {
        starts.set(eventId(event), event);
        const [oldest] = starts.keys();
        if (starts.size > STARTS_MAX && oldest !== undefined) starts.delete(oldest);
      }
      if (event.type !== "group.failover-completed") return null;
      const own = [...starts.values()].filter(
        ({ incident, group, resource }) =>
          incident === event.incident && (group ?? resource) === event.resource,
      );
      return traceOf(cluster, event, failoverSpans(event, own));
    },
  };
}

function failoverSpans(event: ClusterEvent, starts: readonly ClusterEvent[]): readonly Span[] {
  const { atMs, resource, data } = event;
  const name = `failover of ${resource}`;
  const msOf = (fact: string): number => Number(data[fact]) || 0;
  const lostMs = atMs - msOf("elapsedMs");
  const fencedMs = lostMs + msOf("fencingMs");
  const silentMs = lostMs - msOf("silentMs");
  const phase = (part: string, startMs: number, endMs: number): Span => {
    return { name: part, within: [name], startMs, endMs, facts: {} };
  };
  const { from = "", to = "", cause = "" } = data;
  const facts = { "quorate.from": from, "quorate.to": to, "quorate.cause": cause };
  return [
    { name, within: [], startMs: silentMs, endMs: atMs, facts },
    phase(`silence of ${from}`, silentMs, lostMs),
    phase(`fencing of ${from}`, lostMs, fencedMs),
    phase("start", fencedMs, atMs),
    ...starts.map((one): Span => {
      const verb = one.type === "resource.started" ? "start" : "promote";
      const execMs = Number(one.data["execMs"]) || 0;
      return {
        name: `${verb} ${one.resource}`,
        within: [name, "start"],
        startMs: one.atMs - execMs,
        endMs: one.atMs,
        facts: { "quorate.node": one.node ?? "" },
      };
    }),
  ];
}

function testSpan({ atMs, message }: ClusterEvent): Span {
  return { name: "test", within: [], startMs: atMs, endMs: atMs, facts: { message } };
}

function traceOf(cluster: string, event: ClusterEvent, spans: readonly Span[]): Content {
  // Ids are deterministic, so that a collector can deduplicate repeated deliveries.
  const trace = `${cluster}\n${incidentId(event) ?? eventId(event)}`;
  const traceId = idOf(trace, 32);
  const spanId = (path: readonly string[]): string => idOf([trace, ...path].join("\n"), 16);
  const attributes = { "service.name": "quorate", "quorate.cluster": cluster };
  const written = spans.map(({ name, within, startMs, endMs, facts }) => ({
    traceId,
    spanId: spanId([...within, name]),
    ...(within.length === 0 ? {} : { parentSpanId: spanId(within) }),
    name,
    kind: INTERNAL,
    startTimeUnixNano: nanoseconds(startMs),
    endTimeUnixNano: nanoseconds(endMs),
    attributes: attributeList(facts),
  }));
  const scopeSpans = [{ scope: { name: "quorate" }, spans: written }];
  const resource = { attributes: attributeList(attributes) };
  return {
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans }] }),
  };
}

function attributeList(facts: Readonly<Record<string, string>>) {
  return Object.entries(facts).map(([key, stringValue]) => ({ key, value: { stringValue } }));
}

function idOf(text: string, digits: number): string {
  return createHash("sha256").update(text).digest("hex").slice(0, digits);
}

/** Returns a string, because nanosecond timestamps are too large for JSON numbers. */
function nanoseconds(atMs: number): string {
  return `${BigInt(Math.round(atMs)) * 1_000_000n}`;
}
