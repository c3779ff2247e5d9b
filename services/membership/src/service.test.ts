/**
 * Five real processes on 127.0.0.x and one real nats-server: crash, pause, restart, forged packets,
 * and loss of the bus.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Beat, type MembershipReport, type PeerReport, testLine } from "@quorate/membership";
import {
  connectBus,
  createRingSeal,
  createRpcClient,
  followStream,
  programVersion,
  silentLogger,
  unaryCall,
} from "@quorate/runtime";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  membershipReportFromProto,
  partToProto,
} from "@quorate/wire";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { programFile } from "@quorate/fixtures/program-file";
import { replayCrash } from "@quorate/fixtures/replay-crash";
import { PACKET_BYTES_MAX, sealBeat } from "./packet.ts";

/** A dead time far above the default, so that a process that waits for a CPU is not suspected. */
const DEAD_MS = 2_500;
/**
 * A crashed node must be suspected within this time, which is less than the 15 s that peers wait
 * after an announced restart. The exact timing is tested with a simulated clock in libs/membership.
 */
const SUSPECTED_MS_MAX = 12_000;
const WITHIN_MS = 60_000;
const NAMES = ["n1", "n2", "n3", "n4", "n5"];
const KEY = "0123456789abcdef0123456789abcdef";

let root: string;
let udpPort: number;
let natsPort: number;
let natsBinary: string;
let nats: NatsServerHandle;
let nodes: Node[];

/** A membership process, and a watcher of its reports. */
class Node {
  readonly name: string;
  readonly dir: string;
  readonly reports: { atMs: number; report: MembershipReport }[] = [];
  readonly client: MembershipServiceClient;
  readonly #watch: { close(): void };
  #child: ChildProcess | null = null;
  log = "";

  constructor(name: string) {
    this.name = name;
    this.dir = join(root, name);
    mkdirSync(join(this.dir, "run"), { recursive: true });
    writeFileSync(join(this.dir, "key"), `${KEY}\n`, { mode: 0o600 });
    writeFileSync(join(this.dir, "boot_id"), `boot-${name}\n`);
    const store = join(this.dir, "data", "policy-engine");
    mkdirSync(store, { recursive: true });
    writeFileSync(join(store, "roster.json"), JSON.stringify({ voters: NAMES }));
    const addresses = Object.fromEntries(
      NAMES.map((each, index) => [each, `127.0.0.${index + 1}`]),
    );
    const config = {
      cluster: "t",
      node: name,
      nodes: NAMES.map((each) => ({ name: each, address: addresses[each] })),
      paths: {
        data: `${this.dir}/data`,
        run: `${this.dir}/run`,
        bootId: `${this.dir}/boot_id`,
        keyFile: `${this.dir}/key`,
      },
      nats: { servers: [`nats://127.0.0.1:${natsPort}`] },
      membership: { deadTimeMs: DEAD_MS, links: [{ name: "udp:lan", port: udpPort, addresses }] },
    };
    writeFileSync(join(this.dir, "quorate.yaml"), JSON.stringify(config));
    this.client = createRpcClient(MembershipServiceClient, `unix:${this.dir}/run/membership.sock`);
    this.#watch = followStream<WatchResponseProto>({
      open: () => this.client.watch({ signIntervalMs: 0, part: 0 }),
      onMessage: ({ report }) =>
        void this.reports.push({
          atMs: performance.now(),
          report: membershipReportFromProto(report),
        }),
      onState: () => {},
      retryMs: 50,
    });
  }

  launch(): void {
    const main = programFile(join(import.meta.dirname, "main.ts"));
    this.#child = spawn(
      process.execPath,
      ["--conditions=@quorate/source", "--disable-warning=ExperimentalWarning", main],
      {
        env: {
          PATH: process.env["PATH"],
          NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
          QUORATE_CONFIG: join(this.dir, "quorate.yaml"),
        },
        stdio: ["ignore", "pipe", "inherit"],
      },
    );
    this.#child.stdout!.on("data", (chunk: Buffer) => (this.log += chunk.toString()));
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  async end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child!;
    if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
    const exited = new Promise<number | null>((resolve) =>
      child.once("exit", (code) => resolve(code)),
    );
    child.kill("SIGCONT");
    child.kill(signal);
    return exited;
  }

  close(): void {
    this.#watch.close();
    this.client.close();
  }

  last(): MembershipReport | null {
    return this.reports.at(-1)?.report ?? null;
  }

  peer(name: string): PeerReport | undefined {
    return this.last()?.peers.find(({ node }) => node === name);
  }

  /**
   * Returns how many ms after `sinceMs` a report on the peer first satisfied `holds`, or null if
   * none did.
   */
  first(name: string, sinceMs: number, holds: (peer: PeerReport) => boolean): number | null {
    const found = this.reports.find(
      ({ atMs, report }) =>
        atMs >= sinceMs && report.peers.some((peer) => peer.node === name && holds(peer)),
    );
    return found === undefined ? null : Math.round(found.atMs - sinceMs);
  }
}

async function until(holds: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + WITHIN_MS;
  while (!holds()) {
    if (performance.now() > deadline)
      throw new Error(
        `not seen within ${WITHIN_MS} ms: ${what}\n${nodes.map(({ name, log }) => `${name}: ${log.slice(-1_500)}`).join("\n")}`,
      );
    await sleep(10);
  }
}

function allMutual(): boolean {
  return mutualFor(nodes);
}

function mutualFor(observers: readonly Node[]): boolean {
  return observers.every(
    (node) =>
      node.last()?.connectedQuorum === true &&
      node
        .last()!
        .peers.every(
          ({ state, mutual, suspectedBy }) =>
            state === "alive" && mutual && suspectedBy.length === 0,
        ),
  );
}

/**
 * Relaunches the node's membership process and waits until all nodes report its new session id. A
 * report from before the relaunch would also show the node as healthy.
 */
async function relaunch(node: Node): Promise<void> {
  const before = node.last()!.session;
  node.launch();
  await until(() => {
    const { session } = node.last()!;
    return (
      session !== before &&
      nodes.every((other) => other === node || other.peer(node.name)?.session === session) &&
      allMutual()
    );
  }, `${node.name} back`);
}

function startNats(): Promise<NatsServerHandle> {
  return startNatsServer({
    name: "n1",
    cluster: "t",
    listen: `127.0.0.1:${natsPort}`,
    clusterListen: null,
    routes: [],
    storeDir: join(root, "js"),
    jetStream: false,
    binary: natsBinary,
    dir: join(root, "nats"),
  });
}

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "quorate-membership-"));
  [udpPort = 0, natsPort = 0] = await freePorts(2);
  natsBinary = await findNatsServer(join(import.meta.dirname, "../../../.cache"));
  nats = await startNats();
  nodes = NAMES.map((name) => new Node(name));
  for (const node of nodes) node.launch();
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end("SIGKILL")));
  for (const node of nodes) node.close();
  await nats.kill();
  rmSync(root, { recursive: true, force: true });
});

describe("five nodes", () => {
  test("all nodes reach each other on both links and have quorum", async () => {
    await until(
      () =>
        allMutual() &&
        nodes.every((node) => node.last()!.peers.every(({ links }) => links.every(({ up }) => up))),
      "everybody on every link",
    );
    expect(nodes[0]!.last()).toMatchObject({ node: "n1", bootId: "boot-n1" });
    expect(nodes[0]!.peer("n2")).toMatchObject({
      bootId: "boot-n2",
      links: [{ link: "udp:lan" }, { link: "nats" }],
    });
  });

  test("each node reports its version", () => {
    const version = programVersion();
    expect(version).toMatch(/^\d+\.\d+\.\d+/);
    expect(nodes.map((node) => node.last()!.version)).toEqual(NAMES.map(() => version));
    expect(nodes[0]!.last()!.peers.map((peer) => peer.version)).toEqual(
      NAMES.slice(1).map(() => version),
    );
  });

  test("a service's progress reaches the peers until it exits, and an unknown one is rejected", async () => {
    expect(nodes[1]!.peer("n1")?.progress).toEqual({
      policyEngineAgeMs: null,
      executorAgeMs: null,
    });
    const part = partToProto("executor");
    const executor = nodes[0]!.client.watch({ signIntervalMs: 0, part });
    executor.on("error", () => undefined); // the stream is cancelled below
    await once(executor, "data");
    await unaryCall(nodes[0]!.client, "reportProgress", { part, diskWaitMs: 0 }, WITHIN_MS);
    const age = (node: Node): number | null | undefined => node.peer("n1")?.progress?.executorAgeMs;
    await until(() => nodes.slice(1).every((node) => typeof age(node) === "number"), "an age");
    executor.cancel();
    await until(() => nodes.slice(1).every((node) => age(node) === null), "no age");
    await expect(
      unaryCall(nodes[0]!.client, "reportProgress", { part: 9 as never, diskWaitMs: 0 }, WITHIN_MS),
    ).rejects.toMatchObject({ code: "QUORATE_WIRE_INVALID" });
    await unaryCall(nodes[0]!.client, "seed", { members: NAMES }, WITHIN_MS);
  });

  test("packets without the key are dropped, counted and logged, and change nothing", async () => {
    const before = nodes[0]!.last()!.peers.map(({ session, bootId }) => [session, bootId]);
    const forged = {
      clusterId: "t",
      from: "n2",
      bootId: "evil",
      session: "evil",
      sequence: 1e9,
      link: "udp:lan",
      echoes: { n1: nodes[0]!.last()!.session },
      hears: [],
      suspects: ["n3"],
      suspectedLives: {},
      progress: { policyEngineAgeMs: null, executorAgeMs: null },
      state: "up",
    } as const;
    const seal = (beat: Beat, key: string): Uint8Array =>
      sealBeat(beat, createRingSeal({ key, former: null }))[0]!;
    const packets = [
      seal(forged, "not the key, but as long"),
      Buffer.from("short"),
      Buffer.alloc(PACKET_BYTES_MAX + 1),
      seal({ ...forged, clusterId: "other" }, KEY),
      seal({ ...forged, link: "nats" }, KEY),
    ];
    const socket = createSocket("udp4");
    for (let n = 0; n < 50; n += 1)
      for (const packet of packets) socket.send(packet, udpPort, "127.0.0.1");
    const dropped = ["udp:lan signature", "udp:lan size", "udp:lan cluster", "udp:lan link"];
    await until(() => dropped.every((name) => nodes[0]!.log.includes(`"${name}":`)), "the counts");
    socket.close();
    await sleep(300);
    expect(nodes[0]!.last()!.peers.map(({ session, bootId }) => [session, bootId])).toEqual(before);
    expect(allMutual()).toBe(true);
  });

  test("UDP keeps all nodes alive while NATS is down, and the NATS link recovers", async () => {
    const sinceMs = performance.now();
    await nats.kill();
    await until(
      () => nodes.every((node) => node.last()!.peers.every(({ links }) => links[1]?.up === false)),
      "nats link down",
    );
    expect(
      nodes.flatMap((node) =>
        NAMES.map((peer) => node.first(peer, sinceMs, ({ state }) => state !== "alive")),
      ),
    ).toEqual(Array<null>(25).fill(null));
    nats = await startNats();
    await until(
      () =>
        nodes.every((node) => node.last()!.peers.every(({ links }) => links.every(({ up }) => up))),
      "nats link up",
    );
  });

  test("a second process on a node exits without displacing the first", async () => {
    const { session } = nodes[0]!.last()!;
    const second = spawn(
      process.execPath,
      ["--conditions=@quorate/source", programFile(join(import.meta.dirname, "main.ts"))],
      {
        env: {
          PATH: process.env["PATH"],
          NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
          QUORATE_CONFIG: join(nodes[0]!.dir, "quorate.yaml"),
        },
        stdio: ["ignore", "pipe", "ignore"],
      },
    );
    let said = "";
    second.stdout.on("data", (chunk: Buffer) => (said += chunk.toString()));
    expect(await new Promise((resolve) => second.once("close", resolve))).toBe(108);
    expect(said).toContain("QUORATE_EXISTS");
    expect(nodes[1]!.peer("n1")?.session).toBe(session);
  });

  test("a paused process is suspected, suspects nobody on resuming, and rejoins", async () => {
    const stopped = nodes[2]!;
    stopped.signal("SIGSTOP");
    const stoppedMs = performance.now();
    await until(
      () => nodes.every((node) => node === stopped || node.peer("n3")?.majoritySuspects === true),
      "suspicion of n3",
    );
    await sleep(Math.max(0, DEAD_MS + 1_000 - (performance.now() - stoppedMs)));
    const wokenMs = performance.now();
    stopped.signal("SIGCONT");
    await until(
      () =>
        nodes.every(
          (node) =>
            node === stopped ||
            (node.peer("n3")?.mutual === true && node.peer("n3")?.suspectedBy.length === 0),
        ),
      "n3 back",
    );
    console.log(`woken: all have it back within ${Math.round(performance.now() - wokenMs)} ms`);
    await sleep(DEAD_MS + 500);
    expect(
      NAMES.map((peer) =>
        stopped.first(peer, stoppedMs, ({ suspectedBy }) => suspectedBy.includes("n3")),
      ),
    ).toEqual([null, null, null, null, null]);
    await until(allMutual, "everybody");
  });

  test("a peer's test line gets a receipt, and that of another sender none", async () => {
    const send = async (from: string, token: string): Promise<void> => {
      const socket = createSocket("udp4");
      await once(socket.bind({ address: from }), "listening");
      const datagram = `11,700,9000000,-;${testLine(token)}\n`;
      await new Promise((resolve) => socket.send(datagram, udpPort, "127.0.0.1", resolve));
      socket.close();
    };
    await send("127.0.0.99", "f".repeat(16));
    await send("127.0.0.2", "a".repeat(16));
    await until(() => nodes[1]!.last()!.testReceipts !== undefined, "the receipt");
    const receipts = nodes.flatMap(({ reports }) => reports.at(-1)!.report.testReceipts ?? []);
    expect(receipts).toEqual([{ node: "n1", token: "a".repeat(16) }]);
  });

  test("a recorded panic is reported to the peers that it reaches, until the node is back", async () => {
    await nodes[1]!.end("SIGKILL");
    await replayCrash({ crash: "panic", from: "127.0.0.2", to: ["127.0.0.1"], port: udpPort });
    await replayCrash({ crash: "panic", from: "127.0.0.99", to: ["127.0.0.3"], port: udpPort });
    const [reached, , other] = nodes;
    const isSuspected = (node: Node): boolean => node.peer("n2")?.state === "suspected";
    await until(() => isSuspected(reached!) && isSuspected(other!), "the suspicions");
    expect([reached!.peer("n2")!.crash?.headline, other!.peer("n2")!.crash]).toEqual([
      "Kernel panic - not syncing: sysrq triggered crash",
      undefined,
    ]);
    await relaunch(nodes[1]!);
    expect(reached!.peer("n2")!.crash).toBeUndefined();
  });

  test("kill -9: all suspect the node after the dead time, and replayed heartbeats change nothing", async () => {
    const bus = await connectBus({ servers: [nats.url], name: "listener", log: silentLogger });
    const recorded: Uint8Array[] = [];
    const subscription = bus.subscribe("quorate.t.beat", (payload) => void recorded.push(payload));
    await until(() => recorded.length > 20, "beats on the bus");
    const survivors = nodes.filter(({ name }) => name !== "n2");
    const sinceMs = performance.now();
    await nodes[1]!.end("SIGKILL");
    await until(
      () => survivors.every((node) => node.peer("n2")?.suspectedBy.length === 4),
      "four suspicions",
    );
    subscription.unsubscribe();
    const suspected = survivors.map(
      (node) => node.first("n2", sinceMs, ({ state }) => state === "suspected") ?? Number.NaN,
    );
    const majority = survivors.map(
      (node) => node.first("n2", sinceMs, ({ majoritySuspects }) => majoritySuspects) ?? Number.NaN,
    );
    console.log(
      `kill -9: suspected after ${suspected.join(", ")} ms; by a majority after ${majority.join(", ")} ms (dead time ${DEAD_MS})`,
    );
    expect(Math.max(...suspected, ...majority)).toBeLessThan(SUSPECTED_MS_MAX);
    const early = survivors.map((node) =>
      node.first(
        "n2",
        sinceMs,
        ({ state, links }) =>
          state === "suspected" &&
          links.some(({ silentMs }) => silentMs !== null && silentMs < DEAD_MS - 1),
      ),
    );
    expect(early, "suspected before it was silent for the dead time").toEqual([
      null,
      null,
      null,
      null,
    ]);

    const replayedMs = performance.now();
    for (const payload of recorded) bus.publish("quorate.t.beat", payload);
    await sleep(300);
    for (const node of survivors)
      expect(node.first("n2", replayedMs, ({ state }) => state !== "suspected")).toBeNull();
    await bus.close();

    await relaunch(nodes[1]!);
  });

  test("after an announced restart, peers wait longer than the dead time", async () => {
    const others = nodes.slice(0, 4);
    const sinceMs = performance.now();
    expect(await nodes[4]!.end("SIGTERM")).toBe(0);
    await sleep(DEAD_MS + 1_000);
    expect(
      others.map((node) => node.first("n5", sinceMs, ({ suspectedBy }) => suspectedBy.length > 0)),
    ).toEqual([null, null, null, null]);
    await relaunch(nodes[4]!);
  });

  test("a leave is announced to all peers, but stopping the process is not a leave", async () => {
    await unaryCall(nodes[4]!.client, "leave", {}, WITHIN_MS);
    await until(
      () => nodes.slice(0, 4).every((node) => node.peer("n5")?.state === "leaving"),
      "leaving",
    );
    expect(await nodes[4]!.end("SIGTERM")).toBe(0);
    await relaunch(nodes[4]!);
    const sinceMs = performance.now();
    expect(await nodes[4]!.end("SIGTERM")).toBe(0);
    expect(nodes[0]!.first("n5", sinceMs, ({ state }) => state === "leaving")).toBeNull();
    await relaunch(nodes[4]!);
  });
});

test("on a worker thread, sends heartbeats while the main thread is busy, and closes", async () => {
  const others = nodes.slice(1);
  await nodes[0]!.end("SIGKILL");
  await until(
    () => others.every((node) => node.peer("n1")?.majoritySuspects === true),
    "suspicion of n1",
  );
  const script = `
    import { createSignalMemory, loadConfig, silentLogger } from ${JSON.stringify(join(import.meta.dirname, "../../../libs/runtime/src/index.ts"))};
    import { startMembershipWorker } from ${JSON.stringify(join(import.meta.dirname, "worker.ts"))};
    const config = loadConfig({ file: process.env.QUORATE_CONFIG, env: {} });
    const membership = startMembershipWorker({ config, log: silentLogger, signs: createSignalMemory() });
    await membership.start();
    console.log("started");
    await new Promise((resolve) => process.stdin.once("data", resolve).once("end", resolve));
    for (const until = performance.now() + ${DEAD_MS + 1_500}; performance.now() < until;);
    console.log("busy no more");
    await new Promise((resolve) => process.stdin.once("data", resolve).once("end", resolve));
    process.stdin.destroy();
    await membership.close();
    console.log("closed");`;
  // Use a script file, because a worker thread would inherit --input-type and reject it.
  const program = join(root, "hosted.mjs");
  writeFileSync(program, script);
  const child = spawn(
    process.execPath,
    ["--conditions=@quorate/source", "--disable-warning=ExperimentalWarning", program],
    {
      env: {
        PATH: process.env["PATH"],
        NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
        QUORATE_CONFIG: join(nodes[0]!.dir, "quorate.yaml"),
      },
      stdio: ["pipe", "pipe", "inherit"],
    },
  );
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  const exited = new Promise<number | null>((resolve) =>
    child.once("exit", (code) => resolve(code)),
  );
  await until(() => output.includes("started"), "the thread started");
  await until(() => mutualFor(others), "n1 reachable and no longer suspected");
  const sinceMs = performance.now();
  child.stdin.write("work\n");
  await until(() => output.includes("busy no more"), "the end of the work");
  const suspected = others.map((node) =>
    node.first("n1", sinceMs, ({ state }) => state !== "alive"),
  );
  const lost = others.map((node) =>
    node.first("n1", sinceMs, ({ majoritySuspects }) => majoritySuspects),
  );
  child.stdin.write("close\n"); // close only now, because closing stops the heartbeats
  expect(await exited).toBe(0);
  expect(output).toContain("closed");
  if (suspected.some((ms) => ms !== null))
    console.log(
      `on this busy machine single nodes did not hear it for a while: ${suspected.join(", ")} ms`,
    );
  expect(lost, "ms after which a majority suspected it").toEqual([null, null, null, null]);
});
