/** Tests that alerts arrive although the DC reaches neither the recipient nor the other buses. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type NatsConnection, connect } from "@nats-io/transport-node";
import { busSubjects } from "@quorate/core";
import { natsLogin, tlsFilesOf } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { NATS_PORT, ROUTE_PORT } from "./testbed/cluster-addresses-and-paths.ts";
import { measured } from "./testbed/test-cluster.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const FLOOD = 2_000;

let cluster: TestCluster;
let pager: WebhookSink;
let subscriber: NatsConnection | undefined;

describe.skipIf(KIND !== "namespaces")("a notifier that is cut off", () => {
  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: 3,
      groups: 1,
      logLevel: "info",
      sinks: async ({ hostAddress: address }) => {
        pager = await startWebhookSink({ address });
        return [{ name: "pager", kind: "webhook", match: ["test.*"], url: pager.url }];
      },
    });
  });
  afterAll(async () => {
    await subscriber?.close();
    await cluster?.close();
    await pager?.close();
  });

  test("another node delivers to the webhook and to the subscribers", async () => {
    const dc = (await cluster.status()).dc!;
    const healthy = cluster.layout.nodes.find(({ name }) => name !== dc)!;
    const heard = await subscribe(healthy.address);
    await raise("before");
    await cluster.until("the first event", async () => paged().length > 0 && heard.length > 0);
    await block(dc, "add", `dport ${pagerPort()}`);
    await block(dc, "add", `dport ${ROUTE_PORT}`);
    await block(dc, "add", `sport ${ROUTE_PORT}`);
    const cutMs = Date.now();
    // The DC's fallback routes take a moment, and an alarm whose call times out may be committed
    await cluster.until("a commit", () =>
      raise("cut").then(
        () => true,
        () => false,
      ),
    );
    const arrival = async (name: string, got: () => readonly string[]): Promise<void> => {
      await cluster.until(name, async () => got().includes("cut"), STEP_TIMEOUT_MS);
      measured(`since the cut: ${name} has the event`, Date.now() - cutMs);
    };
    await Promise.all([arrival("the webhook", paged), arrival("the subscriber", () => heard)]);
    expect(paged().filter((message) => message === "before")).toHaveLength(1);
    const { stdout } = await cluster.cli(healthy.name, "notify", "test", "pager");
    expect(stdout).toMatch(/^pager +delivered after/);
    await block(dc, "del", `dport ${pagerPort()}`);
    await block(dc, "del", `dport ${ROUTE_PORT}`);
    await block(dc, "del", `sport ${ROUTE_PORT}`);
  });

  test(
    "a recipient that no node reaches is a condition, and gets an error before its backlog",
    { timeout: 6 * STEP_TIMEOUT_MS },
    async () => {
      const nodes = [...cluster.machines.keys()];
      for (const node of nodes) await block(node, "add", `dport ${pagerPort()}`);
      const before = paged().length;
      for (let done = 0; done < FLOOD; done += 20)
        await Promise.all(Array.from({ length: 20 }, (_, at) => raise(`${done + at}`, "info")));
      const about = { type: "test.fault", node: "node2", data: {} };
      await cluster.client("node1").raiseAlarm({ ...about, severity: "error", message: "urgent" });
      const isReported = async (): Promise<boolean> =>
        (await cluster.cli("node1", "health")).stdout.includes("cannot deliver alerts to pager");
      await expect.poll(isReported, { timeout: 2 * STEP_TIMEOUT_MS, interval: 5_000 }).toBe(true);
      for (const node of nodes) await block(node, "del", `dport ${pagerPort()}`);
      const arrived = (): readonly string[] => paged().slice(before);
      await cluster.until("all", async () => new Set(arrived()).size > FLOOD, 2 * STEP_TIMEOUT_MS);
      expect(arrived().indexOf("urgent")).toBeLessThan(10);
      await expect.poll(isReported, { timeout: STEP_TIMEOUT_MS, interval: 2_000 }).toBe(false);
    },
  );
});

const pagerPort = (): string => new URL(pager.url).port;

function paged(): readonly string[] {
  return pager.events().map(({ event }) => (event as { data: { message: string } }).data.message);
}

function raise(message: string, severity: "info" | "warning" = "warning"): Promise<void> {
  return cluster.client("node1").raiseAlarm({ type: "test.note", severity, message, data: {} });
}

/** Adds or deletes a rule that leaves the node without a route for these TCP packets. */
async function block(node: string, verb: "add" | "del", match: string): Promise<void> {
  const done = await cluster.machine(node).run(`ip rule ${verb} ipproto tcp ${match} unreachable`);
  expect(done, done.stderr).toMatchObject({ code: 0 });
}

/** Returns a list to which the messages of the events on this node's bus are appended. */
async function subscribe(address: string): Promise<readonly string[]> {
  const { dir } = cluster.machine("node1").place;
  const key = readFileSync(join(dir, "cluster.key"), "utf8");
  const { user, password: pass } = natsLogin(key, "observer");
  const tls = { caFile: tlsFilesOf({ data: join(dir, "data") }).caFile };
  const servers = `tls://${address}:${NATS_PORT}`;
  subscriber = await connect({ servers, user, pass, tls, ignoreClusterUpdates: true });
  const heard: string[] = [];
  subscriber.subscribe(busSubjects(cluster.layout.cluster).events("test.note"), {
    callback: (_, event) =>
      void heard.push(event.json<{ data: { message: string } }>().data.message),
  });
  await subscriber.flush();
  return heard;
}
