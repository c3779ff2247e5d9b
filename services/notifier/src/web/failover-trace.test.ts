/** Tests the trace that an OpenTelemetry collector receives for a failover. */
import type { ClusterEvent } from "@quorate/core";
import type { WebhookSinkConfig } from "@quorate/setup";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { createWebhookSink } from "./webhook-sink.ts";

const ENDED_MS = 1_800_000_000_000;

const event = (type: string, change: Partial<ClusterEvent> = {}): ClusterEvent => ({
  index: 9,
  ordinal: 0,
  founding: "f",
  incident: "5.0",
  type,
  severity: "info",
  atMs: ENDED_MS,
  node: "n1",
  resource: "web",
  message: "",
  data: {},
  ...change,
});
const started = (index: number, resource: string, group: string): ClusterEvent =>
  event("resource.started", { index, resource, group, data: { execMs: "50" } });
const data = { from: "n2", to: "n1", cause: "c", elapsedMs: "400", silentMs: "648" };
const COMPLETED = event("group.failover-completed", {
  data: { ...data, fencingMs: "110", startMs: "290" },
});

interface Trace {
  readonly resourceSpans: readonly [
    {
      readonly scopeSpans: readonly [
        {
          readonly spans: readonly {
            readonly traceId: string;
            readonly spanId: string;
            readonly parentSpanId?: string;
            readonly name: string;
            readonly startTimeUnixNano: string;
            readonly endTimeUnixNano: string;
          }[];
        },
      ];
    },
  ];
}

let collector: WebhookSink;
beforeEach(async () => void (collector = await startWebhookSink()));
afterEach(() => collector.close());

async function deliver(events: readonly ClusterEvent[]) {
  const given = { name: "traces", kind: "webhook", form: "otlp", match: ["*"], secretFile: null };
  const sink = createWebhookSink({
    config: { ...given, url: collector.url } as unknown as WebhookSinkConfig,
    cluster: "c",
    timeoutMs: 60_000,
    wallMs: () => ENDED_MS,
    env: {},
  });
  for (const one of events) {
    expect(await sink.deliver({ event: one, id: "1" })).toEqual({ kind: "delivered" });
  }
  await sink.close?.();
  return collector.events().map((received) => {
    const [{ scopeSpans }] = (received.event as unknown as Trace).resourceSpans;
    return scopeSpans[0].spans;
  });
}

test("covers the time from the last heartbeat to the last start", async () => {
  const before = [event("node.lost"), started(7, "ip", "web"), started(8, "db", "other")];
  const traces = await deliver([...before, COMPLETED]);
  expect(traces).toHaveLength(1);
  const spans = traces[0] ?? [];
  const millis = (nanoseconds: string): number =>
    Number(BigInt(nanoseconds) / 1_000_000n) - ENDED_MS;
  const nameOf = (id: string | undefined) => spans.find(({ spanId }) => spanId === id)?.name;
  const shown = spans.map((span) => {
    const { startTimeUnixNano: from, endTimeUnixNano: to } = span;
    return [span.name, millis(from), millis(to), nameOf(span.parentSpanId)];
  });
  expect(shown).toEqual([
    ["failover of web", -1_048, 0, undefined],
    ["silence of n2", -1_048, -400, "failover of web"],
    ["fencing of n2", -400, -290, "failover of web"],
    ["start", -290, 0, "failover of web"],
    ["start ip", -50, 0, "start"],
  ]);
  expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(5);
  for (const { traceId, spanId } of spans) {
    expect(`${traceId} ${spanId}`).toMatch(/^[0-9a-f]{32} [0-9a-f]{16}$/);
  }
});

test("uses one trace id per incident, on every delivery", async () => {
  const other = { ...COMPLETED, index: 11, resource: "db" };
  const [first, again, second] = await deliver([COMPLETED, COMPLETED, other]);
  expect(again).toEqual(first);
  expect(second?.[0]?.traceId).toBe(first?.[0]?.traceId);
  expect(second?.[0]?.spanId).not.toBe(first?.[0]?.spanId);
  const later = await deliver([{ ...COMPLETED, incident: "90.0" }]);
  expect(later.at(-1)?.[0]?.traceId).not.toBe(first?.[0]?.traceId);
});

test("sends a test notification as a span", async () => {
  const [spans] = await deliver([event("notifier.test")]);
  expect(spans?.map(({ name }) => name)).toEqual(["test"]);
});
