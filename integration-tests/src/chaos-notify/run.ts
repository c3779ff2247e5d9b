/**
 * One run of `npm run chaos:notify`. main.ts starts this program in its own namespaces. It raises
 * events on three nodes while injecting faults into the nodes and into recipients of every kind.
 * Exits with 1 if a recipient did not get the right events.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Prng, eventId, reasonOf } from "@quorate/core";
import type { Bus } from "@quorate/runtime";
import { PROGRAMS } from "../chaos/options.ts";
import { fit, seconds } from "../chaos/result.ts";
import { startSupervisor } from "../chaos/supervisor.ts";
import { installation } from "@quorate/fixtures/installation";
import type { Layout } from "../testbed/cluster-addresses-and-paths.ts";
import { connectAsService } from "../testbed/connect-as-service.ts";
import type { Release } from "../testbed/machine.ts";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { type Arrival, type SentEvent, checkArrivals } from "./check-delivered-events.ts";
import { readEventCopy } from "./jetstream-events.ts";
import { describeFault } from "./fault.ts";
import { type MailServer, SMTP_PORT, startMailServer } from "./mail-server.ts";
import type { NotifyChaosOptions } from "./options.ts";
import { createFaultInjector } from "./fault-injector.ts";
import { planFaults } from "./plan.ts";
import { type NotifyResult, violationsOf, renderResult } from "./result.ts";
import { type WebServer, makeCertificate, startWebServer } from "./web-server.ts";

const COLUMNS = 80;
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

const options = JSON.parse(process.argv[2] ?? "") as NotifyChaosOptions;
const startedMs = performance.now();
let servers: Servers;
const cluster = await startTestCluster({
  nodes: NODES.length,
  groups: 0,
  programs: "services",
  logLevel: options.logLevel,
  releaseOf: (): Release => ({
    program: (name) => installation.program(name),
    env: { NODE_EXTRA_CA_CERTS: servers.trusted },
  }),
  async sinks(layout) {
    servers = await startServers(layout);
    return servers.sinks;
  },
});
cluster.owners.stop();
/** The numbers of the events that the cluster acknowledged. */
const confirmed = new Set<string>();
let result: NotifyResult;
try {
  result = await runWithFaults(servers!);
} finally {
  await cluster.close();
  await Promise.all([servers!.good.close(), servers!.bad.close(), servers!.mail.close()]);
}
process.stdout.write(`\n${renderResult(result)}\n`);
const flaws = violationsOf(result);
for (const flaw of flaws) process.stdout.write(`WRONG: ${flaw}\n`);
process.exit(flaws.length === 0 ? 0 : 1);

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
  const mail = await startMailServer({ exim: options.exim, dir: join(dir, "mail"), address });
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

async function runWithFaults({ good, bad, mail }: Servers): Promise<NotifyResult> {
  const { seed, ms, events } = options;
  const plan = planFaults({ seed, ms });
  const programs = PROGRAMS.services;
  const supervisor = startSupervisor({
    cluster,
    programs,
    onEnded: (node, program) => say(`${program} on ${node} exited; restarting it`),
    onPowerOn: (node) => say(`${node}: switched on`),
  });
  const injector = createFaultInjector({ cluster, supervisor, web: bad, mail });
  const faults = plan.map(async ({ atMs, forMs, fault }) => {
    await sleep(atMs);
    say(`${describeFault(fault)}, for ${seconds(forMs)} s`);
    const end = await injector.begin(fault);
    await sleep(forMs);
    await end();
  });
  const prng = new Prng(seed);
  const raised = Array.from({ length: events }, async (_, at) => {
    const node = prng.below(NODES.length);
    const resource = RESOURCES[prng.below(RESOURCES.length)]!;
    await sleep((at * ms) / events);
    await raise({ number: String(at), resource, node });
  });
  await Promise.all([...faults, ...raised]);
  say("all faults have ended, and all events were raised");
  const bus = await connectAsService(cluster, "notifier");
  const check = async (): Promise<NotifyResult> => {
    const copy = await readCopy(bus);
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

async function readCopy(bus: Bus): Promise<readonly Arrival[]> {
  try {
    return await readEventCopy(bus, cluster.layout.cluster, TYPE);
  } catch (error) {
    say(`JetStream: ${reasonOf(error)}`);
    return [];
  }
}

/** Prints a line of at most 80 columns, prefixed with the elapsed time. */
function say(text: string): void {
  const time = seconds(performance.now() - startedMs).padStart(7);
  process.stdout.write(`${fit(`${time} ${text}`, COLUMNS)}\n`);
}
