/** Against Prometheus' own Alertmanager: what begins, goes on and ends is one alert there. */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findDebianProgram } from "../../../../integration-tests/peers/debian-programs.ts";
import { freePorts } from "../../../../integration-tests/peers/free-ports.ts";
import {
  type WebhookSink,
  startWebhookSink,
} from "../../../../integration-tests/peers/webhook-sink.ts";
import { createWebhookSink } from "./webhook-sink.ts";

const name = "prometheus-alertmanager";
/** Debian's program wants it in this place, so that the package has to be installed. */
const isInstalled = existsSync("/usr/share/prometheus/alertmanager/default.tmpl");
const program = isInstalled ? await findDebianProgram({ package: name, name }) : null;
let directory: string;
let receiver: WebhookSink;
let manager: ChildProcess | null = null;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-alertmanager-"));
  receiver = await startWebhookSink();
});
afterEach(async () => {
  if (manager !== null && manager.exitCode === null) {
    const over = new Promise((resolve) => manager?.once("exit", resolve));
    manager.kill("SIGKILL");
    await over;
  }
  await receiver.close();
  await rm(directory, { recursive: true });
});

/** URL of its API. It tells the receiver at once. */
async function startManager(path: string): Promise<string> {
  const [port = 0] = await freePorts(1);
  const route = { receiver: "all", group_by: ["trouble"], group_wait: "0s", group_interval: "1s" };
  const receivers = [
    { name: "all", webhook_configs: [{ url: receiver.url, send_resolved: true }] },
  ];
  const file = join(directory, "alertmanager.yml");
  await writeFile(file, JSON.stringify({ route, receivers }));
  const own = [`--config.file=${file}`, `--storage.path=${directory}`, "--cluster.listen-address="];
  const listen = `--web.listen-address=127.0.0.1:${port}`;
  manager = spawn(path, [...own, listen], { stdio: "ignore" });
  const url = `http://127.0.0.1:${port}`;
  const isReady = (): Promise<boolean> =>
    fetch(`${url}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  await expect.poll(isReady).toBe(true);
  return `${url}/api/v2/alerts`;
}

interface Told {
  readonly alerts: readonly {
    readonly status: string;
    readonly annotations: { readonly summary: string };
  }[];
}

test.skipIf(program === null)("a lost node is one alert, which ends when it is back", async () => {
  const url = await startManager(program ?? "");
  const config = { name: "alerts", kind: "webhook", match: ["*"], url, secretFile: null } as const;
  const context = { cluster: "web", timeoutMs: 60_000, wallMs: () => Date.now(), env: {} };
  const sink = createWebhookSink({ config: { ...config, form: "alertmanager" }, ...context });
  const told = (): readonly string[] =>
    receiver.events().flatMap(({ event }) =>
      (event as unknown as Told).alerts.map(({ status, annotations }) => {
        return `${status}: ${annotations.summary}`;
      }),
    );
  const happens = async (type: string, message: string): Promise<void> => {
    const place = { index: 7, ordinal: 0, node: "node2", resource: null, atMs: Date.now() };
    const event: ClusterEvent = { ...place, type, severity: "error", message, data: {} };
    expect(await sink.deliver({ event, id: "7.0" })).toEqual({ kind: "delivered" });
  };
  await happens("node.lost", "node2 is lost");
  await expect.poll(told).toEqual(["firing: node2 is lost"]);
  await happens("fencing.succeeded", "node2 is fenced");
  await happens("node.joined", "node2 is back");
  await expect.poll(told).toEqual(["firing: node2 is lost", "resolved: node2 is back"]);
  const open = (await (await fetch(url)).json()) as readonly unknown[];
  expect(open).toEqual([]);
  await sink.close?.();
});
