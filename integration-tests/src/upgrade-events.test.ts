/**
 * During a rolling upgrade from the last release, every recipient must get every event exactly
 * once. Run it with `npm run test:upgrade`, which first builds that release.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventId, reasonOf } from "@quorate/core";
import { type Bus, connectBus, programVersion, silentLogger } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { type Arrival, checkArrivals } from "./chaos-notify/check-delivered-events.ts";
import { readEventCopy } from "./chaos-notify/jetstream-events.ts";
import { type Layout, NATS_PORT } from "./testbed/cluster-addresses-and-paths.ts";
import {
  NEW_RELEASE,
  OLD,
  RESTART_ORDER,
  oldRelease,
  restartService,
} from "./testbed/rolling-upgrade.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

/** The version of the last release. */
const OLD_VERSION = process.env["QUORATE_OLD_VERSION"] ?? "";
const NODES = ["node1", "node2", "node3"];
const TYPE = "test.note";
const EVENT_EVERY_MS = 100;
const RETRY_MS = 100;
const TEAM = ["ada@example.org", "bob@example.org"];

let cluster: TestCluster;
let webhook: WebhookSink;
let mail: MailSink;
let bus: Bus;
const old = new Set(NODES);

describe.runIf(OLD !== "")("event recipients during a rolling upgrade", () => {
  beforeAll(async () => {
    const released = oldRelease({ QUORATE_PATHS_OCF_AGENTS: join(OLD, "deploy", "ocf") });
    // systemd/bus/last-release.test.ts upgrades an encrypted cluster
    cluster = await startTestCluster({
      secure: false,
      nodes: NODES.length,
      groups: 0,
      programs: "services",
      logLevel: "info",
      releaseOf: (node) => (old.has(node) ? released : NEW_RELEASE),
      sinks,
    });
    const servers = cluster.layout.nodes.map(({ address }) => `nats://${address}:${NATS_PORT}`);
    bus = await connectBus({ servers, name: "test", log: silentLogger });
  }, 5 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await bus?.close();
    await cluster?.close();
    await webhook?.close();
    await mail?.close();
  });

  test("each gets every event once", { timeout: 20 * STEP_TIMEOUT_MS }, async () => {
    const source = startSource();
    for (const node of NODES) {
      old.delete(node); // the node's processes now start with the new version
      await restart(node);
      if (old.size === NODES.length - 1) await expectMixedVersions();
    }
    expect(await cluster.cli("node1", "upgrade", "finish")).toMatchObject({ code: 0 });
    for (const node of NODES) await restart(node);
    const raised = await source.stop();
    const stoppedMs = Date.now();
    process.stdout.write(`    ${raised} events\n`);
    expect(raised).toBeGreaterThan(100);
    const incomplete = async (): Promise<readonly string[]> =>
      (await arrivals()).flatMap(([name, got]) => {
        const { length } = checkArrivals(sent(), got).missing;
        return length === 0 ? [] : [`${name} lacks ${length} events`];
      });
    // Mail is slower than the source, so its backlog depends on how long the restarts took
    for (let backlog = await incomplete(); backlog.length > 0; backlog = await incomplete())
      await expect
        .poll(incomplete, { timeout: STEP_TIMEOUT_MS, interval: 500 })
        .not.toEqual(backlog);
    process.stdout.write(`    delivered ${Date.now() - stoppedMs} ms after the last\n`);
    const flaws = (await arrivals()).map(([name, got]) => {
      const { duplicates, early, unknown } = checkArrivals(sent(), got);
      return { name, duplicates, early, unknown };
    });
    expect(flaws).toEqual(
      flaws.map(({ name }) => ({ name, duplicates: 0, early: [], unknown: [] })),
    );
  });
});

async function sinks({ hostAddress: address }: Layout): Promise<readonly object[]> {
  webhook = await startWebhookSink({ address });
  mail = await startMailSink({ address });
  const smtp = { host: address, port: mail.port };
  const from = "quorate@example.org";
  const match = [TYPE];
  return [
    { name: "web", kind: "webhook", url: webhook.url, match },
    { name: "team", kind: "email", smtp, from, to: TEAM, match },
    { name: "boss", kind: "email", smtp, from, to: ["boss@example.org"], match },
  ];
}

/**
 * Restarts a node's services as in docs/operations.md. The notifier is stopped first: the restart
 * may leave the cluster without a DC, and the notifier could then not record a completed delivery.
 */
async function restart(node: string): Promise<void> {
  await cluster.machine(node).stopProgram("notifier");
  for (const program of RESTART_ORDER) await restartService(cluster, node, program);
}

/** Checks the status while only node1 is upgraded. */
async function expectMixedVersions(): Promise<void> {
  const line = `Versions: ${programVersion()} on node1; ${OLD_VERSION} on node2, node3\n`;
  const status = async (): Promise<string> => (await cluster.cli("node1", "status", "-1")).stdout;
  await expect.poll(status, { timeout: STEP_TIMEOUT_MS, interval: 500 }).toContain(line);
  const { stdout } = await cluster.cli("node1", "status", "--output-as", "json");
  expect(JSON.parse(stdout)).toMatchObject({ node: "node1", version: programVersion() });
}

/** Raises events continuously, on each node in turn. */
function startSource(): { stop(): Promise<number> } {
  let isOver = false;
  let raised = 0;
  const run = async (): Promise<void> => {
    for (let tries = 0; !isOver; tries += 1) {
      const client = cluster.client(NODES[tries % NODES.length]!);
      const alarm = { type: TYPE, severity: "warning", message: `note ${tries}` } as const;
      await client.raiseAlarm({ ...alarm, data: {} }).then(
        () => (raised += 1),
        (error: unknown) => {
          process.stdout.write(`    not raised: ${reasonOf(error)}\n`);
          return sleep(RETRY_MS);
        },
      );
      await sleep(EVENT_EVERY_MS);
    }
  };
  const done = run();
  return {
    async stop() {
      isOver = true;
      await done;
      return raised;
    },
  };
}

const sent = () =>
  cluster.events
    .find({ type: TYPE })
    .map((event) => ({ id: eventId(event), resource: event.resource, atMs: event.atMs }));

async function arrivals(): Promise<readonly (readonly [string, readonly Arrival[]])[]> {
  const mailsTo = (mailbox: string): readonly Arrival[] =>
    mail
      .mails()
      .filter(({ to }) => to.includes(mailbox))
      .map(({ headers, atMs }) => ({ id: idOfMail(headers["message-id"]), atMs }));
  return [
    ["web", webhook.events().map(({ event, atMs }) => ({ id: String(event?.["id"]), atMs }))],
    ...[...TEAM, "boss@example.org"].map((name) => [name, mailsTo(name)] as const),
    ["jetstream", await readEventCopy(bus, cluster.layout.cluster, TYPE)],
  ];
}

/**
 * Extracts the event id from a Message-ID. All releases use the format
 * `<quorate.test.812.1@example.org>`.
 */
function idOfMail(messageId = ""): string {
  return /^<quorate\.test\.(.*)@/.exec(messageId)?.[1] ?? "";
}
