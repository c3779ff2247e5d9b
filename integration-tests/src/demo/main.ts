/**
 * The demo: a five-node cluster starts, loses node2, fences node2, and starts node2's resource
 * group on the spare node.
 */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { readToolOptions } from "../../../scripts/parse-dev-script-options.ts";
import { PVFS2_PORT, groupAgents, makeDirectoryDisks, makeLoopDisks } from "../testbed/agents.ts";
import { type Cleanups, runCleanups } from "../testbed/cleanups.ts";
import { clusterCib } from "../testbed/cluster-cib.ts";
import { type Cluster, makeNetwork, makeTestbed } from "../testbed/cluster.ts";
import { installation } from "@quorate/fixtures/installation";
import { type Layout, makeLayout } from "../testbed/cluster-addresses-and-paths.ts";
import { switchPower } from "../testbed/switch-power.ts";
import { startDemoConsole } from "./demo-console.ts";
import { type SeenEvent, failoverMs, failoverSteps, renderSteps } from "./failover-report.ts";
import { startStorageClient } from "./storage-client.ts";

const values = readToolOptions({
  kind: { type: "string", default: "loopback" },
  keep: { type: "boolean", default: false },
  console: { type: "boolean", default: false },
  "keep-files": { type: "boolean", default: false },
  "nats-server": { type: "string" },
  times: { type: "string" },
  verbose: { type: "boolean", default: false },
});
const kind = values.kind === "namespaces" ? "namespaces" : "loopback";
const GROUPS = 4;
/** This directory need not exist, because the demo only uses our own agents. */
const OCF_ROOT = "/usr/lib/ocf";
const VICTIM = "node2";
const GROUP = "server1";
/** The default that `quorate init` writes in a container. */
const PAUSE_TOLERANCE = "10s";
const SECRET = "demo-webhook-secret";
/**
 * The timeout for one step, generous enough for busy machines. Steps end as soon as they are done,
 * so a long timeout does not slow down the demo.
 */
const STEP_TIMEOUT_MS = 180_000;
const startedMs = performance.now();
const cleanups: Cleanups = [];
let ending = false;

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
  process.on(signal, () => void finish(`stopped by ${signal}`, 130));
process.on(
  "uncaughtException",
  (error) => void finish(`failed: ${error.stack ?? error.message}`, 1),
);
process.on(
  "unhandledRejection",
  (error) =>
    void finish(
      `failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
      1,
    ),
);
await main();

async function main(): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-demo-"));
  cleanups.push(() =>
    values["keep-files"]
      ? say(`Files are kept in ${dir}`)
      : rmSync(dir, { recursive: true, force: true }),
  );
  say(
    kind === "namespaces"
      ? "Nodes are network, process and mount namespaces, with real addresses and mounts."
      : "Nodes are groups of processes on 127.0.0.0/8; address and disk are agents that need no privilege.",
  );
  const natsServer = values["nats-server"] ?? (await findNatsServer(installation.cacheDir));
  const network =
    kind === "namespaces"
      ? "10.77.0"
      : `127.${64 + (process.pid % 128)}.${(process.pid >> 7) % 250}`;
  const layout = makeLayout({ cluster: "pvfs2-ha", dir, network, nodes: 5, groups: GROUPS });
  await makeNetwork(layout, kind);
  const sinks = await startSinks(layout);
  const cluster = await bringUp({ layout, natsServer, sinks });
  if (values.console) return keepRunning(cluster, await startDemoConsole(cluster, cleanups));
  const facts = await failOver(cluster);
  await showDeliveries(sinks, facts.crashedMs);
  if (values.keep) await keepRunning(cluster);
  await finish(`The whole demo took ${seconds()} s.`, facts.failover === null ? 1 : 0);
}

async function startSinks(layout: Layout): Promise<{ mail: MailSink; webhook: WebhookSink }> {
  const mail = await startMailSink({ address: layout.hostAddress });
  const webhook = await startWebhookSink({ address: layout.hostAddress, secret: SECRET });
  cleanups.push(
    () => mail.close(),
    () => webhook.close(),
  );
  return { mail, webhook };
}

async function bringUp({
  layout,
  natsServer,
  sinks,
}: {
  layout: Layout;
  natsServer: string;
  sinks: { mail: MailSink; webhook: WebhookSink };
}): Promise<Cluster> {
  const disks = kind === "namespaces" ? await makeLoopDisks(layout) : makeDirectoryDisks(layout);
  cleanups.push(() => disks.release());
  const secretFile = join(layout.dir, "webhook.secret");
  mkdirSync(layout.dir, { recursive: true });
  writeFileSync(secretFile, SECRET, { mode: 0o600 });
  const cluster = await makeTestbed({
    layout,
    kind,
    programs: { nodeBinary: process.execPath, natsServer, layout: "node" },
    settings: {
      ocfRoot: OCF_ROOT,
      ocfAgents: [join(installation.root, "deploy", "ocf"), join(OCF_ROOT, "resource.d")],
      fenceAgents: ["/usr/sbin"],
      initialDeadTimeMs: 60_000,
      logLevel: values.verbose ? "debug" : "info",
      firstLeader: "node1",
      sinks: [
        {
          name: "mail",
          kind: "email",
          match: ["node.lost", "fencing.*", "group.*"],
          smtp: { host: layout.hostAddress, port: sinks.mail.port },
          from: "quorate@pvfs2-ha.example",
          to: ["admin@example.org"],
        },
        {
          name: "hook",
          kind: "webhook",
          match: ["node.lost", "fencing.*", "group.*"],
          url: sinks.webhook.url,
          secretFile,
        },
      ],
    },
    initialCib: (pdu) =>
      clusterCib({
        layout,
        groups: GROUPS,
        agents: groupAgents(layout, { kind, disks }),
        pdu,
        properties: { "pause-tolerance": PAUSE_TOLERANCE },
      }),
  });
  cleanups.push(() => cluster.stop());
  say("Switching on node1 to node5 ...");
  await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  let shown = "";
  await cluster.until(
    "all four groups to run",
    async () => {
      const status = await cluster.client("node1").status();
      const groups = status.resources
        .filter(({ kind: what }) => what === "group")
        .flatMap(({ children }) => children);
      const running = groups.filter(({ role }) => role === "Started").length;
      const line = `DC ${status.dc ?? "none yet"}, ${status.nodes.filter(({ online }) => online).length} of 5 nodes online, ${running} of ${3 * GROUPS} resources run`;
      if (line !== shown) say(line);
      shown = line;
      return running === 3 * GROUPS;
    },
    STEP_TIMEOUT_MS,
  );
  await cluster.until(
    "a quiet cluster",
    async () => (await fenceDevicesRun(cluster)) || null,
    STEP_TIMEOUT_MS,
  );
  await showStatus(cluster, "node1");
  return cluster;
}

async function fenceDevicesRun(cluster: Cluster): Promise<boolean> {
  const status = await cluster.client("node1").status();
  return (
    status.resources
      .filter(({ kind: what }) => what === "clone")
      .flatMap(({ children }) => children)
      .filter(({ role }) => role === "Started").length === 5
  );
}

async function failOver(cluster: Cluster): Promise<{ crashedMs: number; failover: number | null }> {
  const events: SeenEvent[] = [];
  const stream = cluster.client("node1").followEvents({
    live: true,
    onEvent: (event) => void events.push({ event, seenMs: Date.now() }),
    onError: () => {},
  });
  const client = startStorageClient(cluster.layout.virtualAddresses[1]!, PVFS2_PORT);
  cleanups.push(
    () => client.stop(),
    () => stream.close(),
  );
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  const { dc } = await cluster.client("node1").status();
  say(`pause-tolerance is ${PAUSE_TOLERANCE}, but a node without power is not waited for.`);
  say(
    `${VICTIM} loses its power now${dc === VICTIM ? " (it is the DC: an election is part of the failover)" : ""}.`,
  );
  const crashedMs = Date.now();
  await switchPower(cluster, VICTIM, false);
  const done = (): boolean =>
    events.some(
      ({ event, seenMs }) =>
        seenMs >= crashedMs &&
        event.type === "group.failover-completed" &&
        event.resource === GROUP,
    );
  const observer = "node1";
  await cluster.until(`${GROUP} to run again`, () => Promise.resolve(done()), STEP_TIMEOUT_MS);
  // The start of the group's last resource completes only when the server answers, so count only
  // the replies that the client gets after that start
  const startedAtMs =
    events.findLast(
      ({ event }) =>
        event.type === "resource.started" && (event.resource ?? "").startsWith(`${GROUP}_`),
    )?.seenMs ?? crashedMs;
  await cluster.until(
    "the client's next answer",
    () => Promise.resolve(client.recoveredAfter(crashedMs, startedAtMs) !== null),
    10_000,
  );
  const steps = failoverSteps({
    victim: VICTIM,
    group: GROUP,
    crashedMs,
    events,
    clientFailedMs: client.firstFailureAfter(crashedMs),
    clientRecoveredMs: client.recoveredAfter(crashedMs, startedAtMs),
  });
  process.stdout.write(
    `\nThe failover, step by step (ms since the crash):\n\n${renderSteps(steps)}\n\n`,
  );
  if (values.times !== undefined)
    writeFileSync(values.times, `${JSON.stringify({ failoverMs: failoverMs(steps), steps })}\n`);
  await showStatus(cluster, observer);
  const why = await cluster.client(observer).why({ resource: GROUP });
  process.stdout.write(`\n$ quorate why ${GROUP}\n${why.lines.join("\n")}\n`);
  return { crashedMs, failover: failoverMs(steps) };
}

async function showDeliveries(
  { mail, webhook }: { mail: MailSink; webhook: WebhookSink },
  crashedMs: number,
): Promise<void> {
  const limit = performance.now() + 10_000;
  const complete = (): boolean =>
    mail.mails().some(({ headers }) => (headers["subject"] ?? "").includes("again")) &&
    webhook.events().some(({ event }) => textOf(event?.["type"]).includes("failover-completed"));
  while (!complete() && performance.now() < limit)
    await new Promise((resolve) => setTimeout(resolve, 50));
  process.stdout.write(`\nMail that arrived (ms since the crash):\n`);
  for (const one of mail.mails().filter(({ atMs }) => atMs >= crashedMs))
    process.stdout.write(
      `  ${String(one.atMs - crashedMs).padStart(6)} ms  to ${one.to.join(", ")}: ${one.headers["subject"] ?? ""}\n`,
    );
  process.stdout.write(`Webhook calls that arrived (CloudEvents, signature checked):\n`);
  for (const one of webhook.events().filter(({ atMs }) => atMs >= crashedMs))
    process.stdout.write(
      `  ${String(one.atMs - crashedMs).padStart(6)} ms  ${textOf(one.event?.["type"])} ${textOf(one.event?.["subject"])} (${one.verified ? "signature fits" : "NOT SIGNED"})\n`,
    );
  if (!complete()) process.stdout.write("  NOT EVERYTHING ARRIVED within 10 s\n");
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** Prints the output of `quorate status -1`. */
async function showStatus(cluster: Cluster, node: string): Promise<void> {
  const socket = `unix:${join(cluster.machine(node).place.dir, "run", "policy-engine.sock")}`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    installation.program("quorate"),
    "--connect",
    socket,
    "status",
    "-1",
  ]);
  process.stdout.write(`\n$ quorate status -1\n${stdout}`);
}

async function keepRunning(cluster: Cluster, consoleLink?: string): Promise<void> {
  // The configuration names the node's socket, and also the directories of its agents
  const config = join(cluster.machine("node1").place.dir, "quorate.yaml");
  process.stdout.write(`
The cluster goes on running; Ctrl-C ends it and removes everything. In another shell:
  export QUORATE_CONFIG=${config}
  ${installation.command} status --watch
  ${installation.command} events --follow
Logs: ${cluster.layout.dir}/node*/log
`);
  if (consoleLink !== undefined)
    process.stdout.write(
      `\nOpen the console, and press "Cut power" on a node:\n  ${consoleLink}\n`,
    );
  await new Promise(() => {}); // wait for a signal
}

function say(text: string): void {
  process.stdout.write(`[${seconds().padStart(5)} s] ${text}\n`);
}

function seconds(): string {
  return ((performance.now() - startedMs) / 1000).toFixed(1);
}

/** Removes all processes, mounts, loop devices and files, prints `message` and exits. */
async function finish(message: string, code: number): Promise<void> {
  if (ending) return;
  ending = true;
  const dead = setTimeout(() => process.exit(1), 15_000);
  await runCleanups(cleanups);
  clearTimeout(dead);
  process.stdout.write(`\n${message}\n`);
  process.exit(code);
}
