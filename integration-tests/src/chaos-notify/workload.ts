/**
 * The workload of `npm run chaos:notify`. It raises events on three nodes while injecting faults
 * into the nodes and into recipients of every kind. Every recipient must get every event.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Prng, eventId, reasonOf } from "@quorate/core";
import { PROGRAMS } from "../chaos/nodes.ts";
import { startSupervisor } from "../chaos/supervisor.ts";
import { installation } from "@quorate/fixtures/installation";
import type { Layout } from "../testbed/cluster-addresses-and-paths.ts";
import { connectAsService } from "../testbed/connect-as-service.ts";
import type { Release } from "../testbed/machine.ts";
import { KIND, type TestCluster, startTestCluster } from "../testbed/test-cluster.ts";
import { type Run, type StartedWorkload, type Workload, setting } from "../workloads/runner.ts";
import { injectSchedule } from "../workloads/schedule.ts";
import { type SentEvent, checkArrivals } from "./check-delivered-events.ts";
import { readEventCopy } from "./jetstream-events.ts";
import { type PlannedFault, describeFault } from "./fault.ts";
import { type MailServer, SMTP_PORT, findExim, startMailServer } from "./mail-server.ts";
import { createFaultInjector } from "./fault-injector.ts";
import { planFaults } from "./plan.ts";
import { type NotifyResult, violationsOf, renderResult } from "./result.ts";
import { type WebServer, makeCertificate, startWebServer } from "./web-server.ts";

const NODES = ["node1", "node2", "node3"] as const;
const TYPE = "chaos.note";
const RESOURCES = ["web", "database", "files"] as const;
const MAILBOXES = ["ops@example.org", "night@example.org"] as const;
const RETRY_MS = 250;
/**
 * After the last fault, the run gives up once no event has arrived for this long. This time must
 * exceed the notifier's retry delay. The limit is on inactivity instead of total time, because a
 * busy machine delivers slowly but steadily.
 */
const STANDSTILL_MS_MAX = 90_000;
const POLL_MS = 1_000;

const seed = setting("CHAOS_SEED", 1);
/** How long events are raised and faults are injected. */
const ms = setting("CHAOS_MS", 0);
const events = setting("CHAOS_EVENTS", 0);
/** The numbers of the events that the cluster acknowledged. */
const confirmed = new Set<string>();
/** Set once, by `start`. */
let cluster: TestCluster;

type Plan = readonly PlannedFault[];

export const CHAOS_NOTIFY: Workload<Plan> = {
  name: "chaos:notify",
  command: `npm run chaos:notify -- --seed ${seed} --seconds ${ms / 1_000} --events ${events}`,
  steps: events > 0 && KIND === "namespaces" ? [planFaults({ seed, ms })] : [],
  start,
};

async function start({ say, violate, defer }: Run): Promise<StartedWorkload<Plan>> {
  let servers: Servers;
  cluster = await startTestCluster({
    nodes: NODES.length,
    groups: 0,
    programs: "services",
    logLevel: process.env["QUORATE_CHAOS_LOG_LEVEL"] ?? "info",
    releaseOf: (): Release => ({
      program: (name) => installation.program(name),
      env: { NODE_EXTRA_CA_CERTS: servers.trusted },
    }),
    async sinks(layout) {
      servers = await startServers(layout);
      for (const server of [servers.good, servers.bad, servers.mail]) defer(() => server.close());
      return servers.sinks;
    },
  });
  defer(() => cluster.close());
  cluster.owners.stop();
  return {
    async perform(plan) {
      const result = await runWithFaults(plan, servers, say);
      process.stdout.write(`\n${renderResult(result)}\n`);
      violationsOf(result).forEach(violate);
      return true;
    },
  };
}

interface Servers {
  /**
   * A web server that never gets a fault. Deliveries to this server must not suffer from the faults
   * of other recipients.
   */
  readonly good: WebServer;
  readonly bad: WebServer;
  readonly mail: MailServer;
  /** The file with the certificates that the nodes trust. */
  readonly trusted: string;
  readonly sinks: readonly object[];
}

async function startServers({ dir, hostAddress: address }: Layout): Promise<Servers> {
  mkdirSync(dir, { recursive: true });
  const certificate = makeCertificate(dir, "web", address);
  const wrong = makeCertificate(dir, "stranger", address);
  const good = await startWebServer({ address, certificate, wrong });
  const bad = await startWebServer({ address, certificate, wrong });
  const exim = (await findExim())!; // the launcher has fetched it
  const mail = await startMailServer({ exim, dir: join(dir, "mail"), address });
  const match = [TYPE];
  const smtp = { host: address, port: SMTP_PORT };
  const from = "quorate@example.org";
  const sinks = [
    { name: "good-web", kind: "webhook", url: good.url, match },
    { name: "bad-web", kind: "webhook", url: bad.url, match },
    { name: "mail", kind: "email", smtp, from, to: MAILBOXES, match },
  ];
  return { good, bad, mail, trusted: certificate.file, sinks };
}

async function runWithFaults(plan: Plan, servers: Servers, say: Run["say"]): Promise<NotifyResult> {
  const { good, bad, mail } = servers;
  const programs = PROGRAMS.services;
  const supervisor = startSupervisor({
    cluster,
    programs,
    onEnded: (node, program) => say(`${program} on ${node} exited; restarting it`),
    onPowerOn: (node) => say(`${node}: switched on`),
  });
  const injector = createFaultInjector({ cluster, supervisor, web: bad, mail });
  const faults = injectSchedule(plan, (fault, duration) => {
    say(`${describeFault(fault)}, for ${duration}`);
    return injector.begin(fault);
  });
  const prng = new Prng(seed);
  const raised = Array.from({ length: events }, async (_, at) => {
    const node = prng.below(NODES.length);
    const resource = RESOURCES[prng.below(RESOURCES.length)]!;
    await sleep((at * ms) / events);
    await raise({ number: String(at), resource, node });
  });
  await Promise.all([faults, ...raised]);
  say("all faults have ended, and all events were raised");
  const bus = await connectAsService(cluster, "notifier");
  const check = async (): Promise<NotifyResult> => {
    const copy = await readEventCopy(bus, cluster.layout.cluster, TYPE).catch((error: unknown) => {
      say(`JetStream: ${reasonOf(error)}`);
      return [];
    });
    const sent = sentEvents();
    const recipients = [
      { name: "good-web", arrivals: good.arrivals() },
      { name: "bad-web", arrivals: bad.arrivals() },
      ...MAILBOXES.map((name) => ({ name, arrivals: mail.arrivals(name) })),
      { name: "jetstream", arrivals: copy },
    ];
    return {
      seed,
      faults: plan.length,
      events: sent.length,
      lost: lostEvents(),
      recipients: recipients.map(({ name, arrivals }) => ({
        name,
        finding: checkArrivals(sent, arrivals),
      })),
    };
  };
  let seen = await check();
  let movedMs = performance.now();
  while (isIncomplete(seen) && performance.now() - movedMs < STANDSTILL_MS_MAX) {
    await sleep(POLL_MS);
    const before = arrived(seen);
    seen = await check();
    if (arrived(seen) > before) movedMs = performance.now();
  }
  say(isIncomplete(seen) ? "delivery has stalled" : "all recipients have all events");
  await Promise.all([supervisor.stop(), bus.close()]);
  return seen;
}

function arrived({ recipients }: NotifyResult): number {
  return recipients.reduce((sum, { finding }) => sum + finding.events, 0);
}

function isIncomplete({ lost, recipients }: NotifyResult): boolean {
  return lost.length > 0 || recipients.some(({ finding }) => finding.missing.length > 0);
}

interface Raised {
  readonly number: string;
  readonly resource: string;
  /** The index of the node to try first. */
  readonly node: number;
}

/**
 * Raises an event, and retries until a node acknowledges the event. An attempt that reports an
 * error may still have committed the event.
 */
async function raise({ number, resource, node }: Raised): Promise<void> {
  const alarm = { type: TYPE, severity: "warning", message: `note ${number}` } as const;
  for (let tries = 0; !confirmed.has(number); tries += 1) {
    const client = cluster.client(NODES[(node + tries) % NODES.length]!);
    try {
      await client.raiseAlarm({ ...alarm, resource, data: { number } });
      confirmed.add(number);
    } catch {
      await sleep(RETRY_MS);
    }
  }
}

function sentEvents(): readonly SentEvent[] {
  const events = cluster.events.find({ type: TYPE });
  return events.map((event) => ({
    id: eventId(event),
    resource: event.resource,
    atMs: event.atMs,
  }));
}

function lostEvents(): readonly string[] {
  const known = new Set(cluster.events.find({ type: TYPE }).map(({ data }) => data["number"]));
  return [...confirmed].filter((number) => !known.has(number));
}
