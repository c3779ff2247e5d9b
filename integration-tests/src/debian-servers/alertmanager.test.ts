/**
 * Tests the webhook payload format `alertmanager` against the Alertmanager of each Debian release.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterEvent, EventSeverity } from "@quorate/core";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createWebhookSink } from "../../../services/notifier/src/web/webhook-sink.ts";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { SUITES, debianServer, enableLoopback } from "./packages.ts";

const WAIT = { timeout: 60_000 };
/**
 * Debian's Alertmanager reads its templates from /usr/share, so this script bind-mounts the
 * unpacked copy there, in a private mount namespace.
 */
const START =
  'mount --bind "$0/usr/share" /usr/share && exec "$0/usr/bin/prometheus-alertmanager" "$@"';

interface Alert {
  readonly status: string;
  readonly labels: Readonly<Record<string, string>>;
}

let directory: string;
/** The receiver `pager` gets critical alerts, and the receiver `chat` gets all other alerts. */
let pager: WebhookSink;
let chat: WebhookSink;
let manager: ChildProcess;
let url: string;

async function startManager(root: string): Promise<void> {
  const [port = 0] = await freePorts(1);
  const routes = [{ receiver: "pager", matchers: ['severity="critical"'] }];
  const times = { group_wait: "0s", group_interval: "1s" };
  const route = { receiver: "chat", group_by: ["trouble"], ...times, routes };
  const receivers = Object.entries({ pager, chat }).map(([name, hook]) => {
    return { name, webhook_configs: [{ url: hook.url, send_resolved: true }] };
  });
  const file = join(directory, "alertmanager.yml");
  await writeFile(file, JSON.stringify({ route, receivers }));
  const options = [
    `--config.file=${file}`,
    `--storage.path=${directory}`,
    "--cluster.listen-address=",
    `--web.listen-address=127.0.0.1:${port}`,
    "--log.level=error",
  ];
  const args = ["--map-root-user", "--mount", "sh", "-c", START, root, ...options];
  manager = spawn("unshare", args, { stdio: "inherit" });
  url = `http://127.0.0.1:${port}/api/v2/alerts`;
  await expect.poll(() => openAlerts().catch(() => null), WAIT).toEqual([]);
}

async function openAlerts(): Promise<readonly string[]> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(WAIT.timeout) });
  const alerts = (await answer.json()) as readonly Alert[];
  return alerts.map(({ labels }) => `${labels["alertname"]} ${labels["severity"]}`).toSorted();
}

function notifications(hook: WebhookSink): readonly string[] {
  return hook
    .events()
    .flatMap(({ event }) => (event as unknown as { alerts: readonly Alert[] }).alerts)
    .map(({ status, labels }) => `${status} ${labels["alertname"]}`);
}

async function send(
  type: string,
  severity: EventSeverity,
  more: Partial<ClusterEvent> = {},
): Promise<void> {
  const config = { name: "alerts", kind: "webhook", match: ["*"], url, secretFile: null } as const;
  const context = { cluster: "web", timeoutMs: WAIT.timeout, wallMs: () => Date.now(), env: {} };
  const sink = createWebhookSink({ config: { ...config, form: "alertmanager" }, ...context });
  const about = { index: 7, ordinal: 0, node: "node2", resource: null, atMs: Date.now() };
  const event = { ...about, type, severity, message: type, data: {}, ...more };
  expect(await sink.deliver({ event, id: "7.0" })).toEqual({ kind: "delivered" });
  await sink.close?.();
}

beforeAll(enableLoopback);

describe.each(SUITES)("Alertmanager of %s", (suite) => {
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "quorate-alertmanager-"));
    [pager, chat] = await Promise.all([startWebhookSink(), startWebhookSink()]);
    await startManager(await debianServer("prometheus-alertmanager", suite));
  });
  afterEach(async () => {
    if (manager.exitCode === null && manager.kill("SIGKILL")) await once(manager, "exit");
    await Promise.all([pager.close(), chat.close()]);
    await rm(directory, { recursive: true });
  });

  test.each([0, 200, 3_600_000, -3_600_000])(
    "node.joined resolves node.lost with the DC's clock %i ms ahead",
    async (aheadMs) => {
      await send("node.lost", "error", { atMs: Date.now() + aheadMs });
      await expect.poll(() => notifications(chat), WAIT).toEqual(["firing node.lost"]);
      await send("node.joined", "info", { atMs: Date.now() + aheadMs });
      expect(await openAlerts()).toEqual([]);
      const both = ["firing node.lost", "resolved node.lost"];
      await expect.poll(() => notifications(chat), WAIT).toEqual(both);
      expect(notifications(pager)).toEqual([]);
    },
  );

  test.each([
    { end: "cluster.problem-ended", more: { index: 0, data: { seenBy: "node2" } } },
    { end: "quorum.restored", more: {} },
    { end: "node.joined", more: {} },
  ])("the direct alarms of a node are one critical alert until $end", async ({ end, more }) => {
    const direct = { index: 0, data: { seenBy: "node2" } };
    await send("cluster.problem", "critical", direct);
    await send("node.lost", "error", { ...direct, node: "node1" });
    expect(await openAlerts()).toEqual(["cluster.problem critical"]);
    await send(end, "info", more);
    expect(await openAlerts()).toEqual([]);
  });

  test("failover events that arrive after node.joined reopen no alert", async () => {
    await send("node.lost", "error");
    await send("node.joined", "info");
    const failover = { node: "node1", resource: "web", data: { from: "node2" } };
    await send("group.failover-completed", "warning", failover);
    await send("fencing.succeeded", "warning");
    await send("fencing.started", "warning", { data: { action: "on" } });
    expect(await openAlerts()).toEqual([]);
  });

  test.each([
    { end: "fencing.succeeded", left: ["node.lost error"] },
    { end: "fencing.confirmed", left: ["node.lost error"] },
    { end: "node.joined", left: [] },
  ])("fencing.failed is routed as a critical alert until $end", async ({ end, left }) => {
    await send("node.lost", "error");
    await send("fencing.failed", "critical");
    expect(await openAlerts()).toEqual(["fencing.failed critical", "node.lost error"]);
    await expect.poll(() => notifications(pager), WAIT).toEqual(["firing fencing.failed"]);
    await send(end, "info");
    expect(await openAlerts()).toEqual(left);
  });

  test.each([
    { type: "cluster.problem", end: "cluster.problem-ended" },
    { type: "storage.disk-full", end: "storage.disk-full" },
  ])(
    "$type pages when it becomes critical, and one event resolves both alerts",
    async ({ type, end }) => {
      const disk = { data: { problem: "disk" } };
      await send(type, "warning", disk);
      await send(type, "critical", disk);
      expect(await openAlerts()).toEqual([`${type} critical`, `${type} warning`]);
      await expect.poll(() => notifications(pager), WAIT).toEqual([`firing ${type}`]);
      await send(end, "info", disk);
      expect(await openAlerts()).toEqual([]);
    },
  );
});
