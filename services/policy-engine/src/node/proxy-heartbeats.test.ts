/**
 * Runs three real membership processes and a nats-server. The test process sends proxy heartbeats
 * on behalf of n1. No node may suspect n1 while n1's membership process hangs or restarts. Peers
 * tolerate that for a fixed time only, so all processes share a clock that the test advances.
 */
import type { ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EngineInput } from "@quorate/policy-engine";
import type { MembershipReport } from "@quorate/membership";
import {
  type Bus,
  LivenessLink,
  connectBus,
  createRingSeal,
  createRpcClient,
  followStream,
  loadConfig,
  silentLogger,
  socketAnswers,
} from "@quorate/runtime";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  membershipReportFromProto,
} from "@quorate/wire";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { programFile } from "@quorate/fixtures/program-file";
import { type SteppedClock, createSteppedClock } from "@quorate/fixtures/stepped-clock";
import { createLocalServices } from "./local-services.ts";
import { startProxyHeartbeats } from "./proxy-heartbeats.ts";

const KEY = "0123456789abcdef0123456789abcdef";
const NAMES = ["n1", "n2", "n3"];
const DEAD_MS = 1_500;
/** Longer than the dead time, and shorter than the 5 s for which peers accept proxy heartbeats. */
const OUTAGE_MS = 3_000;
const WITHIN_MS = 60_000;
const REAL_TIME = { timeout: 240_000 };
const MAIN = programFile(join(import.meta.dirname, "../../../membership/src/main.ts"));

let root: string;
let clock: SteppedClock;
let nats: NatsServerHandle;
let bus: Bus;
let nodes: Node[];
const closers: (() => void)[] = [];

class Node {
  readonly name: string;
  readonly configFile: string;
  readonly reports: MembershipReport[] = [];
  readonly #socket: string;
  #child: ChildProcess | null = null;
  #isStopped = false;

  constructor(name: string, ports: { readonly udp: number; readonly nats: number }) {
    const dir = join(root, name);
    this.name = name;
    this.configFile = join(dir, "quorate.yaml");
    this.#socket = join(dir, "run", "membership.sock");
    const store = join(dir, "data", "policy-engine");
    for (const folder of [store, join(dir, "run")]) mkdirSync(folder, { recursive: true });
    // No policy-engine runs here, so the test writes the list of voters
    writeFileSync(join(store, "roster.json"), JSON.stringify({ voters: NAMES }));
    writeFileSync(join(dir, "key"), `${KEY}\n`, { mode: 0o600 });
    writeFileSync(join(dir, "boot_id"), `boot-${name}\n`);
    const addresses = Object.fromEntries(NAMES.map((each, at) => [each, `127.0.0.${at + 1}`]));
    const config = {
      cluster: "t",
      node: name,
      nodes: NAMES.map((each) => ({ name: each, address: addresses[each] })),
      paths: {
        data: `${dir}/data`,
        run: `${dir}/run`,
        bootId: `${dir}/boot_id`,
        keyFile: `${dir}/key`,
      },
      nats: { servers: [`nats://127.0.0.1:${ports.nats}`] },
      membership: { deadTimeMs: DEAD_MS, links: [{ name: "udp:lan", port: ports.udp, addresses }] },
    };
    writeFileSync(this.configFile, JSON.stringify(config));
    const client = createRpcClient(MembershipServiceClient, `unix:${this.#socket}`);
    const watch = followStream<WatchResponseProto>({
      open: () => client.watch({ signIntervalMs: 0, part: 0 }),
      onMessage: ({ report }) => void this.reports.push(membershipReportFromProto(report)),
      onState: () => {},
      retryMs: 50,
    });
    closers.push(
      () => watch.close(),
      () => client.close(),
    );
  }

  get last(): MembershipReport | undefined {
    return this.reports.at(-1);
  }

  /** Empty while the process is stopped or has ended. */
  get running(): ChildProcess[] {
    return this.#child === null || this.#isStopped ? [] : [this.#child];
  }

  /** Resolves when the service has started. The clock stands still meanwhile. */
  async launch(): Promise<void> {
    const args = ["--conditions=@quorate/source", "--disable-warning=ExperimentalWarning", MAIN];
    const env = {
      PATH: process.env["PATH"],
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
      QUORATE_CONFIG: this.configFile,
    };
    this.#child = clock.spawnNode(args, env);
    await vi.waitUntil(() => socketAnswers(this.#socket), REAL_TIME);
  }

  signal(signal: NodeJS.Signals): void {
    this.#isStopped = signal === "SIGSTOP";
    this.#child?.kill(signal);
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const exited = new Promise((resolve) => void child.once("exit", resolve));
    child.kill(signal);
    await exited;
  }
}

/** Advances the clock until the condition holds. */
async function until(holds: () => boolean, what: string): Promise<void> {
  const deadline = clock.nowMs() + WITHIN_MS;
  while (!holds()) {
    if (clock.nowMs() > deadline) throw new Error(`not seen within ${WITHIN_MS} ms: ${what}`);
    await vi.waitFor(() => bus.flush(), REAL_TIME); // the clock also waits for the nats-server
    await clock.step(nodes.flatMap(({ running }) => running));
  }
}

function pass(ms: number): Promise<void> {
  const endMs = clock.nowMs() + ms;
  return until(() => clock.nowMs() >= endMs, "the end of the wait");
}

function isWhole({ last }: Pick<Node, "last">): boolean {
  return (
    last !== undefined &&
    last.peers.every(({ mutual, suspectedBy }) => mutual && suspectedBy.length === 0)
  );
}

/**
 * Returns the suspicions and quorum losses that any node has reported. `marks` has the number of
 * earlier reports to skip for each node.
 */
function complaints(marks: readonly number[]): string[] {
  return nodes.flatMap(({ name, reports }, index) =>
    reports
      .slice(marks[index])
      .flatMap(({ peers, connectedQuorum }) => [
        ...(connectedQuorum ? [] : [`${name} has no quorum`]),
        ...peers.flatMap(({ node, suspectedBy }) =>
          suspectedBy.map((by) => `${by} suspects ${node}`),
        ),
      ]),
  );
}

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "quorate-stand-in-"));
  clock = createSteppedClock(root);
  const [udp = 0, port = 0] = await freePorts(2);
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const listen = `127.0.0.1:${port}`;
  nats = await startNatsServer({
    name: "n1",
    cluster: "t",
    listen,
    clusterListen: null,
    routes: [],
    storeDir: join(root, "js"),
    jetStream: false,
    binary,
    dir: join(root, "nats"),
  });
  nodes = NAMES.map((name) => new Node(name, { udp, nats: port }));
  bus = await connectBus({ servers: [nats.url], name: "policy-engine.n1", log: silentLogger });
  const config = loadConfig({ file: nodes[0]!.configFile, env: {} });
  const seal = createRingSeal({ key: KEY, former: null });
  const liveness = new LivenessLink({
    service: "policyEngine",
    ...config.paths,
    log: silentLogger,
  });
  const proxy = startProxyHeartbeats({
    config,
    bus,
    seal,
    clock,
    log: silentLogger,
    liveness,
  });
  // Proxy heartbeats are built from the last membership report, so wait for a complete report.
  let heard: MembershipReport | undefined;
  const post = (input: EngineInput): void => {
    if (input.kind === "membership") heard = input.report;
  };
  const localServices = createLocalServices({
    config,
    log: silentLogger,
    proxy: proxy,
    liveness,
    onReport: () => {},
    diskWaitMs: () => 0,
    isIdle: () => false,
    post,
  });
  localServices.start();
  localServices.seed(NAMES);
  closers.push(() => localServices.close());
  await Promise.all(nodes.map((node) => node.launch()));
  await until(() => nodes.every(isWhole) && isWhole({ last: heard }), "everybody");
});

afterAll(async () => {
  for (const close of closers) close();
  for (const node of nodes) node.signal("SIGCONT");
  await Promise.all(nodes.map((node) => node.end("SIGKILL")));
  await bus.close();
  await nats.kill();
  rmSync(root, { recursive: true, force: true });
});

test("no node is suspected while a membership process hangs past the dead time", async () => {
  const marks = nodes.map(({ reports }) => reports.length);
  nodes[0]!.signal("SIGSTOP");
  await pass(OUTAGE_MS);
  nodes[0]!.signal("SIGCONT");
  await until(() => nodes[0]!.reports.length > marks[0]! + 1 && nodes.every(isWhole), "n1 back");
  expect(complaints(marks)).toEqual([]);
});

test("no node is suspected during a planned restart, not even by the new process", async () => {
  const marks = nodes.map(({ reports }) => reports.length);
  const before = nodes[0]!.last!.session;
  await nodes[0]!.end("SIGTERM");
  await pass(OUTAGE_MS);
  expect(complaints(marks)).toEqual([]);
  await nodes[0]!.launch();
  const isNew = ({ last }: Node): boolean =>
    last?.node === "n1" ? last.session !== before : last?.peers[0]?.session !== before;
  await until(() => nodes.every((node) => isNew(node) && isWhole(node)), "a new process of n1");
  expect(complaints(marks)).toEqual([]);
});
