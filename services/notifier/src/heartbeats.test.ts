import type { Alarm, DeliveryInput } from "@quorate/notifier";
import { silentLogger, systemClock } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { sendHeartbeats } from "./heartbeats.ts";
import { createWebhookSink } from "./web/webhook-sink.ts";

test("failing heartbeats are reported once, and so is their recovery", async () => {
  const server = await startWebhookSink();
  const common = { name: "alive", match: [] };
  const config = { ...common, kind: "webhook", url: server.url, secretFile: null } as const;
  const sink = createWebhookSink({ config, cluster: "web", timeoutMs: 10_000, wallMs: Date.now });
  const recipient = { kind: "heartbeat", route: { ...common, severityMin: "info" }, sink } as const;
  const over = new AbortController();
  onTestFinished(async () => {
    over.abort();
    await sink.close?.();
    await server.close();
  });
  const raised: string[] = [];
  const raise = async ({ type }: Alarm): Promise<void> => void raised.push(type);
  const failing: boolean[] = [];
  const post = (input: DeliveryInput): void => {
    if (input.kind === "pinged" && input.isFailing !== failing.at(-1))
      failing.push(input.isFailing);
  };
  const parts = {
    node: "n1",
    post,
    clock: systemClock,
    log: silentLogger,
    raise,
    end: over.signal,
  };
  server.setFault({ kind: "status", status: 404 });
  void sendHeartbeats({ ...recipient, heartbeatMs: 5 }, { ...parts, failing: new Set() });
  await expect.poll(() => server.requests(), { timeout: 30_000 }).toBeGreaterThan(6);
  expect(raised).toEqual(["notifier.delivery-failing"]);
  server.setFault({ kind: "none" });
  await expect.poll(() => server.events().length, { timeout: 30_000 }).toBeGreaterThan(2);
  expect(raised).toEqual(["notifier.delivery-failing", "notifier.delivery-recovered"]);
  expect(failing).toEqual([false, true, false]);
});
