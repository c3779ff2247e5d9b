import { type ChildProcess, spawn } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type {
  ExecutorReply,
  ExecutorReport,
  ExecutorRequest,
  Operation,
  OperationResult,
} from "@quorate/executor";
import {
  type Bus,
  type RpcStream,
  connectBus,
  createRpcClient,
  followStream,
  processStartTime,
  rpcHandler,
  rpcStreamHandler,
  serveRpc,
  silentLogger,
  unaryCall,
} from "@quorate/runtime";
import {
  ExecutorServiceClient,
  MembershipServiceService,
  type WatchResponseProto,
  decodeAddressClients,
  decodeExecutorReply,
  decodeExecutorReport,
  encodeExecutorRequest,
  executorReplyFromProto,
  executorRequestToProto,
  membershipReportToProto,
  operationResultFromProto,
} from "@quorate/wire";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { programFile } from "@quorate/fixtures/program-file";

/**
 * A test agent that starts a daemon in its own session and logs its calls. The action named by
 * `slow_action` takes `slow` seconds.
 */
const AGENT = `#!/bin/sh
alive() { [ -f "$OCF_RESKEY_pidfile" ] && kill -0 "$(cat "$OCF_RESKEY_pidfile")" 2>/dev/null; }
echo "$1" >> "$OCF_RESKEY_pidfile.log"
[ "$1" = "$OCF_RESKEY_slow_action" ] && sleep "$OCF_RESKEY_slow"
eval "$OCF_RESKEY_instead"
case $1 in
  start) alive || { setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! > "$OCF_RESKEY_pidfile"; }; exit 0;;
  stop) alive && kill "$(cat "$OCF_RESKEY_pidfile")"; rm -f "$OCF_RESKEY_pidfile"; exit 0;;
  monitor) alive && exit 0; echo "ocf-exit-reason:not running, password $OCF_RESKEY_password" >&2; exit 7;;
esac
exit 3
`;

/** Blocks an agent until the test calls `Node.release`. */
const AWAIT_RELEASE = 'until [ -e "$OCF_RESKEY_pidfile.go" ]; do sleep 0.05; done';

const AUTHORITY = { term: 1, view: 1 };
/** A generous timeout for expected events, to allow for a busy machine. */
const WITHIN_MS = 60_000;

let root: string;
let nats: NatsServerHandle;
let bus: Bus;
let natsUrl: string;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "quorate-executor-"));
  const [port] = await freePorts(1);
  const binary = await findNatsServer(join(import.meta.dirname, "../../../.cache"));
  nats = await startNatsServer({
    name: "n1",
    cluster: "t",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: join(root, "js"),
    jetStream: false,
    binary,
    dir: join(root, "nats"),
  });
  natsUrl = `nats://127.0.0.1:${port}`;
  bus = await connectBus({ servers: [natsUrl], name: "test", log: silentLogger });
});

afterAll(async () => {
  await bus.close();
  await nats.stop();
  rmSync(root, { recursive: true, force: true });
});

/** A real executor process, with the test acting as its membership service and as the DC. */
class Node {
  readonly dir: string = mkdtempSync(join(root, "node-"));
  readonly reports: ExecutorReport[] = [];
  progress = 0;
  #closeMembership: () => Promise<void> = () => Promise.resolve();
  readonly #watchers = new Set<RpcStream<WatchResponseProto>>();
  #child: ChildProcess | null = null;
  #session = "";
  #sequence = 0;
  #quorum = true;
  readonly #unread: OperationResult[] = [];
  /** The last sequence number per session, to skip results that are resent after a late ack. */
  readonly #sequences = new Map<string, number>();
  #subscription = bus.subscribe("quorate.t.policy.dc", (payload) =>
    this.#onReport(decodeExecutorReport(payload)),
  );

  async start(): Promise<void> {
    mkdirSync(join(this.dir, "run"), { recursive: true });
    mkdirSync(join(this.dir, "agents/test"), { recursive: true });
    writeFileSync(join(this.dir, "agents/test/Daemon"), AGENT);
    chmodSync(join(this.dir, "agents/test/Daemon"), 0o755);
    writeFileSync(join(this.dir, "boot_id"), "boot-1\n");
    const { dir } = this;
    const paths = {
      data: `${dir}/data`,
      run: `${dir}/run`,
      bootId: `${dir}/boot_id`,
      ocfAgents: [`${dir}/agents`],
    };
    const config = {
      cluster: "t",
      node: "n1",
      nodes: [{ name: "n1", address: "127.0.0.1" }],
      paths,
      nats: { servers: [natsUrl] },
    };
    writeFileSync(join(dir, "quorate.yaml"), JSON.stringify(config));
    const membership = {
      definition: MembershipServiceService,
      implementation: {
        watch: rpcStreamHandler<unknown, WatchResponseProto>((_request, stream) => {
          this.#watchers.add(stream);
          // Send periodic updates like the real membership service, because the executor treats
          // missing updates as loss of quorum.
          const signs = setInterval(() => stream.send(this.#view()), 1_000);
          stream.onClose(() => {
            clearInterval(signs);
            this.#watchers.delete(stream);
          });
          stream.send(this.#view());
        }),
        reportProgress: rpcHandler(() => {
          this.progress += 1;
          return {};
        }),
        seed: rpcHandler(() => ({})),
        leave: rpcHandler(() => ({})),
      },
    };
    const rpc = await serveRpc({
      addresses: [`unix:${dir}/run/membership.sock`],
      services: [membership],
      log: silentLogger,
    });
    this.#closeMembership = () => rpc.close(0);
    this.launch();
  }

  launch(): void {
    this.#child = this.#spawn();
  }

  /** Starts a second executor process and resolves with its exit code. */
  async launchSecond(): Promise<number | null> {
    const second = this.#spawn();
    return new Promise((resolve) => second.once("close", (code) => resolve(code)));
  }

  #spawn(): ChildProcess {
    const main = programFile(join(import.meta.dirname, "main.ts"));
    const child = spawn(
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
    child.stdout!.on("data", (chunk: Buffer) => this.log.push(chunk.toString()));
    return child;
  }

  readonly log: string[] = [];

  async kill(signal: "SIGKILL" | "SIGTERM"): Promise<number | null> {
    const child = this.#child!;
    if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
    const exited = new Promise<number | null>((resolve) =>
      child.once("exit", (code) => resolve(code)),
    );
    child.kill(signal);
    return exited;
  }

  async stop(): Promise<void> {
    await this.kill("SIGKILL");
    this.#subscription.unsubscribe();
    await this.#closeMembership();
  }

  setQuorum(connected: boolean): void {
    this.#quorum = connected;
    for (const watcher of this.#watchers) watcher.send(this.#view());
  }

  /** Retries until there is a reply, because a starting process is not on the bus yet. */
  async send(request: ExecutorRequest): Promise<ExecutorReply> {
    const deadline = performance.now() + WITHIN_MS;
    for (;;) {
      try {
        return decodeExecutorReply(
          await bus.request("quorate.t.executor.n1", encodeExecutorRequest(request), WITHIN_MS),
        );
      } catch (error) {
        if (
          performance.now() > deadline ||
          (error as { code?: string }).code !== "QUORATE_DISCONNECTED"
        )
          throw error;
        await sleep(50);
      }
    }
  }

  async claim(authority = AUTHORITY): Promise<Extract<ExecutorReply, { kind: "claimed" }>> {
    const reply = await this.send({ kind: "claim", authority, dc: "dc" });
    if (reply.kind !== "claimed") throw new Error(JSON.stringify(reply));
    [this.#session, this.#sequence] = [reply.session, 0];
    return reply;
  }

  async execute(task: string, options: Partial<Operation> = {}): Promise<ExecutorReply> {
    this.#sequence += 1;
    const request = {
      kind: "execute",
      authority: AUTHORITY,
      session: this.#session,
      sequence: this.#sequence,
      budgetMs: WITHIN_MS,
      operation: this.operation(task, options),
    } as const;
    for (const deadline = performance.now() + WITHIN_MS; ;) {
      const reply = await this.send(request);
      // On a busy machine, the fake membership service's quorum updates may arrive late.
      const isLate = this.#quorum && reply.kind === "refused" && reply.reason === "no-quorum";
      if (!isLate || performance.now() > deadline) return reply;
      await sleep(50);
    }
  }

  operation(task: string, options: Partial<Operation> = {}): Operation {
    const parameters = {
      pidfile: join(this.dir, "pid"),
      password: "hunter22",
      ...options.parameters,
    };
    return {
      transitionKey: `1:${this.#sequence}:0:${this.#session}`,
      resource: "r",
      agent: { class: "ocf", provider: "test", type: "Daemon" },
      task,
      intervalMs: 0,
      timeoutMs: WITHIN_MS,
      targetRc: 0,
      meta: {},
      ...options,
      parameters,
    };
  }

  /** Waits for the next unread result. */
  async result(): Promise<OperationResult> {
    await until(() => this.#unread.length > 0, "a result");
    return this.#unread.shift()!;
  }

  release(): void {
    writeFileSync(join(this.dir, "pid.go"), "");
  }

  pid(): number {
    return Number(readFileSync(join(this.dir, "pid"), "utf8"));
  }

  calls(): string[] {
    const path = join(this.dir, "pid.log");
    return existsSync(path) ? readFileSync(path, "utf8").trim().split("\n") : [];
  }

  #onReport(report: ExecutorReport): void {
    this.reports.push(report);
    const known = this.#sequences.get(report.session) ?? 0;
    const fresh = Math.max(0, report.sequence - known);
    if (fresh > 0) this.#unread.push(...report.results.slice(-fresh));
    this.#sequences.set(report.session, Math.max(known, report.sequence));
    bus.publish(
      "quorate.t.executor.n1",
      encodeExecutorRequest({
        kind: "acknowledge",
        authority: report.authority,
        session: report.session,
        reportSequence: report.sequence,
      }),
    );
  }

  #view(): WatchResponseProto {
    return {
      report: membershipReportToProto({
        node: "n1",
        bootId: "boot-1",
        session: "m",
        sequence: 1,
        connectedQuorum: this.#quorum,
        peers: [],
      }),
    };
  }
}

async function until(holds: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + WITHIN_MS;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(5);
  }
}

describe("an executor process with real agents", () => {
  let node: Node;
  beforeEach(async () => {
    node = new Node();
    await node.start();
  });
  afterEach(async () => {
    node.release();
    await node.stop();
    if (existsSync(join(node.dir, "pid"))) process.kill(node.pid());
  });

  test("starts, monitors and stops a resource, and reports exit reasons without secrets", async () => {
    expect(await node.claim()).toMatchObject({ bootId: "boot-1", history: [], inFlight: [] });
    await node.execute("monitor");
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 7,
      exitReason: "not running, password [redacted]",
    });
    await node.execute("start");
    expect(await node.result()).toMatchObject({ status: "done", rc: 0 });
    await node.execute("monitor", { intervalMs: 50 });
    expect(await node.result()).toMatchObject({ status: "done", rc: 0 });
    await until(
      () => node.calls().filter((call) => call === "monitor").length >= 4,
      "repeated monitors",
    );
    process.kill(node.pid(), "SIGKILL");
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 7,
      operation: { intervalMs: 50 },
    });
    await node.execute("stop");
    expect(await node.result()).toMatchObject({ status: "done", rc: 0 });
    const calls = node.calls().length;
    await sleep(150);
    expect(node.calls()).toHaveLength(calls);
    expect(node.progress).toBeGreaterThan(0);
    expect(node.log.join("")).not.toContain("hunter22");
  });

  test("asks the other nodes for their clients when it is first claimed", async () => {
    const addresses: string[] = [];
    const subscription = bus.subscribe("quorate.t.executor.n1.clients", (payload) => {
      addresses.push(decodeAddressClients(payload).address);
    });
    await node.claim();
    await until(() => addresses.length > 0, "the request");
    subscription.unsubscribe();
    expect(addresses[0]).toBe("00000000");
  });

  test("logs an agent's stderr, and uses its last line if the agent gives no exit reason", async () => {
    const logged = (text: string): Record<string, unknown> | undefined => {
      const lines = node.log
        .join("")
        .split("\n")
        .filter((line) => line.includes(text));
      return lines
        .map((line) => JSON.parse(line) as Record<string, unknown>)
        .find((line) => "stderr" in line);
    };
    await node.claim();
    const failing = 'echo "login hunter22 refused" >&2; printf "\\033[31mno lock\\n" >&2; exit 1';
    await node.execute("start", { parameters: { instead: failing } });
    expect(await node.result()).toMatchObject({ rc: 1, exitReason: "no lock" });
    await until(() => logged("no lock") !== undefined, "the log of the failure");
    expect(logged("no lock")).toMatchObject({
      level: "warn",
      resource: "r",
      task: "start",
      stderr: "login [redacted] refused\nno lock",
    });

    const late = `${AWAIT_RELEASE}; echo "ERROR: nobody was told" >&2`;
    const background = `echo moved >&2; (${late}) & exit 0`;
    await node.execute("start", { parameters: { instead: background } });
    expect(await node.result()).toMatchObject({ rc: 0, exitReason: "" });
    node.release();
    await until(() => logged("nobody was told") !== undefined, "the log of what came late");
    expect(logged("moved")).toMatchObject({ level: "info" });
    expect(logged("nobody was told")).toMatchObject({ level: "error", resource: "r" });

    await node.execute("monitor", {
      intervalMs: 50,
      parameters: { instead: 'echo "all is well" >&2; exit 0' },
    });
    expect(await node.result()).toMatchObject({ rc: 0, exitReason: "" });
    await node.execute("monitor", { resource: "other", parameters: { instead: "exit 7" } });
    await node.result();
    expect(logged("all is well")).toBeUndefined();
  });

  test("stops a resource with the parameters it was started with", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    const pid = node.pid();
    await node.execute("stop", { parameters: { pidfile: join(node.dir, "other") } });
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 0,
      operation: { task: "stop" },
    });
    await until(() => processStartTime(pid) === null, "the end of the daemon");
  });

  test("kills an agent's process group at its timeout", async () => {
    await node.claim();
    await node.execute("stop", {
      timeoutMs: 150,
      parameters: { slow_action: "stop", slow: "731" },
    });
    expect(await node.result()).toMatchObject({
      status: "timeout",
      rc: 1,
      exitReason: expect.stringMatching(/^stop timed out after 150 ms(; hung |$)/),
    });
    expect(
      await node.execute("monitor", { agent: { class: "ocf", provider: "test", type: "Absent" } }),
    ).toMatchObject({ kind: "accepted" });
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 5,
      exitReason: "agent ocf:test:Absent is not installed",
    });
  });

  test("after kill -9, resumes monitoring, and kills an interrupted run and reports it as lost", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    await node.execute("monitor", { intervalMs: 100 });
    await node.result();
    await node.execute("start", {
      resource: "slow",
      parameters: { pidfile: join(node.dir, "slow"), slow_action: "start", slow: "732" },
    });
    await until(() => existsSync(join(node.dir, "slow.log")), "the slow agent");
    const { pid } = { pid: node.pid() };
    const born = processStartTime(pid);
    await node.kill("SIGKILL");
    const before = node.calls().length;
    node.launch();
    const claimed = await node.claim();
    expect(
      claimed.history.map(({ operation, rc }) => [operation.task, operation.intervalMs, rc]),
    ).toContainEqual(["start", 0, 0]);
    expect(await node.result()).toMatchObject({
      status: "lost",
      operation: { resource: "slow", task: "start" },
    });
    await until(() => node.calls().length > before, "the monitor to resume");
    expect(processStartTime(pid)).toBe(born);
    expect(await node.execute("stop")).toMatchObject({ kind: "accepted", sequence: 1 });
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 0,
      operation: { task: "stop" },
    });
  });

  test("a second executor exits with an error and does not kill the running agent", async () => {
    await node.claim();
    await node.execute("start", { parameters: { instead: AWAIT_RELEASE } });
    await until(() => node.calls().length > 0, "the slow agent");
    expect(await node.launchSecond()).toBe(108);
    expect(node.log.join("")).toContain(
      '"code":"QUORATE_EXISTS","message":"cannot start: the executor of n1 is already running',
    );
    node.release();
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 0,
      operation: { task: "start" },
    });
    await node.execute("stop");
    expect(await node.result()).toMatchObject({
      status: "done",
      rc: 0,
      operation: { task: "stop" },
    });
  });

  test("exits cleanly on SIGTERM without stopping resources, and drops the history after a reboot", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    expect(await node.kill("SIGTERM")).toBe(0);
    expect(processStartTime(node.pid())).not.toBeNull();
    writeFileSync(join(node.dir, "boot_id"), "boot-2\n");
    node.launch();
    expect(await node.claim()).toMatchObject({ bootId: "boot-2", history: [] });
    expect(
      await node.send({ kind: "claim", authority: { term: 1, view: 0 }, dc: "x" }),
    ).toMatchObject({ kind: "refused", reason: "stale-authority" });
  });

  test("closes result streams at shutdown without waiting for the clients", async () => {
    await node.claim();
    const client = createRpcClient(ExecutorServiceClient, `unix:${node.dir}/run/executor.sock`);
    const stream = client.watchResults({});
    const isOpen = new Promise((resolve) => void stream.once("metadata", resolve));
    const ended = new Promise<string>((resolve) => {
      stream
        .on("data", () => {})
        .on("error", ({ message }) => resolve(message))
        .on("end", () => resolve("in order"));
    });
    await isOpen;
    expect(await node.kill("SIGTERM")).toBe(0);
    expect(await ended).toBe("in order");
    client.close();
  });

  test("without quorum, refuses the DC but accepts a stop from the local policy-engine", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    node.setQuorum(false);
    await until(() => node.log.join("").includes('"connectedQuorum":false'), "the loss of quorum");
    expect(await node.execute("monitor")).toMatchObject({ kind: "refused", reason: "no-quorum" });
    expect(
      await node.send({ kind: "executeLocal", operation: node.operation("stop") }),
    ).toMatchObject({ kind: "refused", reason: "invalid" });

    const client = createRpcClient(ExecutorServiceClient, `unix:${node.dir}/run/executor.sock`);
    const seen: OperationResult[] = [];
    let open = false;
    const watch = followStream({
      open: () => client.watchResults({}),
      onMessage: ({ result }) => void seen.push(operationResultFromProto(result!)),
      onState: () => (open = true),
      retryMs: 50,
    });
    await until(() => open, "the stream of results");
    const request = executorRequestToProto({
      kind: "executeLocal",
      operation: node.operation("stop"),
    });
    const response = await unaryCall(client, "submit", { request }, WITHIN_MS);
    expect(executorReplyFromProto(response.reply)).toMatchObject({ kind: "accepted" });
    await until(() => seen.length > 0, "the result of the stop");
    expect(seen[0]).toMatchObject({ status: "done", rc: 0, operation: { task: "stop" } });
    watch.close();
    client.close();
  });

  test("announces the end of a repeat after its results, and only on request", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    const client = createRpcClient(ExecutorServiceClient, `unix:${node.dir}/run/executor.sock`);
    const seen = [[], []];
    const streams = [true, false].map((wantsRepeatEnd, at) =>
      client
        .watchResults({ wantsRepeatEnd })
        .on("data", ({ result, isRepeatEnd }) =>
          seen[at].push(isRepeatEnd ? "end" : operationResultFromProto(result).operation.task),
        )
        .on("error", () => {}),
    );
    await Promise.all(streams.map((one) => new Promise((open) => one.once("metadata", open))));
    const request = executorRequestToProto({ kind: "repeatResults" });
    await unaryCall(client, "submit", { request }, WITHIN_MS);
    await unaryCall(client, "submit", { request }, WITHIN_MS);
    await until(() => seen[0].length >= 4 && seen[1].length >= 2, "both repeats");
    expect(seen).toEqual([
      ["start", "end", "start", "end"],
      ["start", "start"],
    ]);
    for (const stream of streams) stream.cancel();
    client.close();
  });

  test("without quorum, restarts a resource in place for the local policy-engine", async () => {
    await node.claim();
    await node.execute("start");
    await node.result();
    node.setQuorum(false);
    await until(() => node.log.join("").includes('"connectedQuorum":false'), "the loss of quorum");
    const client = createRpcClient(ExecutorServiceClient, `unix:${node.dir}/run/executor.sock`);
    const seen: string[] = [];
    let open = false;
    const watch = followStream({
      open: () => client.watchResults({}),
      onMessage: ({ result }) => {
        const { operation, status, rc } = operationResultFromProto(result!);
        seen.push(`${operation.task} ${status} ${rc}`);
      },
      onState: () => (open = true),
      retryMs: 50,
    });
    await until(() => open, "the stream of results");
    for (const [at, task] of ["start", "stop", "start"].entries()) {
      const operation = { ...node.operation(task), transitionKey: `${at}:1:0:restart-s` };
      const request = executorRequestToProto({ kind: "restartLocal", operation });
      await unaryCall(client, "submit", { request }, WITHIN_MS);
      await until(() => seen.length > at, `the result of the ${task}`);
    }
    expect(seen).toEqual(["start cancelled 1", "stop done 0", "start done 0"]);
    watch.close();
    client.close();
  });
});
