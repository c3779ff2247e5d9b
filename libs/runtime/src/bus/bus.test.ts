import { mkdtempSync, rmSync } from "node:fs";
import { type Server, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { silentLogger } from "../logger.ts";
import { type Bus, type BusStatus, connectBus } from "./bus.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-bus-"));
const text = (payload: Uint8Array): string => Buffer.from(payload).toString();
const bytes = (value: string): Uint8Array => Buffer.from(value);
const open: { close(): Promise<void> | void }[] = [];
const servers = new Map<string, NatsServerHandle>();
let binary = "";
let ports: number[] = [];
let addresses: string[] = [];

/** Starts one server of a three-server mesh. */
async function startServer(index: number): Promise<NatsServerHandle> {
  const name = `s${index}`;
  const handle = await startNatsServer({
    binary,
    dir: join(dir, name),
    name,
    cluster: "t",
    listen: `127.0.0.1:${ports[index]}`,
    clusterListen: `127.0.0.1:${ports[index + 3]}`,
    routes: ports.slice(3, 6).map((port) => `127.0.0.1:${port}`),
    storeDir: join(dir, name),
    jetStream: false,
  });
  servers.set(name, handle);
  return handle;
}

async function bus(list: readonly string[], name = "test"): Promise<Bus> {
  const made = await connectBus({ servers: list, name, log: silentLogger });
  open.push(made);
  return made;
}

/** Resolves with the elapsed milliseconds once the bus reports a matching status. */
function statusOf(on: Bus, fits: (status: BusStatus) => boolean): Promise<number> {
  const startedAt = performance.now();
  return new Promise((resolve) =>
    on.onStatus((status) => fits(status) && resolve(performance.now() - startedAt)),
  );
}

async function connectedBus(list: readonly string[], name?: string): Promise<Bus> {
  const made = await bus(list, name);
  await statusOf(made, (status) => status.connected);
  return made;
}

/** Waits until a message published on any server reaches all of them. */
async function awaitRoutes(): Promise<void> {
  const clients = await Promise.all(addresses.map((address) => connectedBus([address])));
  const paths = new Set<string>();
  for (const [to, client] of clients.entries())
    client.subscribe("route", (from) => void paths.add(`${text(from)} ${to}`));
  while (paths.size < clients.length ** 2) {
    for (const [from, client] of clients.entries()) client.publish("route", bytes(String(from)));
    await sleep(20);
  }
}

beforeAll(async () => {
  binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  ports = await freePorts(7);
  addresses = ports.slice(0, 3).map((port) => `nats://127.0.0.1:${port}`);
  await Promise.all([startServer(0), startServer(1), startServer(2)]);
  await awaitRoutes();
});

afterEach(async () => {
  for (const each of open.splice(0)) await each.close();
});

afterAll(async () => {
  for (const server of servers.values()) await server.kill();
  rmSync(dir, { recursive: true, force: true });
});

test("publish reaches every subscriber on the mesh, with its subject, and wildcards work", async () => {
  const [a, b] = [
    await connectedBus([addresses[0] ?? ""]),
    await connectedBus([addresses[1] ?? ""]),
  ];
  const seen: string[] = [];
  const both = new Promise<void>((resolve) => {
    b.subscribe("quorate.t.raft.*", (payload, { subject, reply }) => {
      seen.push(`${subject} ${text(payload)} ${reply === null}`);
      if (seen.length === 2) resolve();
    });
  });
  // Subscriptions propagate in order, so once this last subscription works, all earlier ones do
  // too.
  let isKnown = false;
  b.subscribe("known", () => void (isKnown = true));
  while (!isKnown) {
    a.publish("known", bytes(""));
    await sleep(20);
  }
  a.publish("quorate.t.raft.node1", bytes("one"));
  a.publish("quorate.t.raft.node2", bytes("two"));
  await both;
  expect(seen).toEqual(["quorate.t.raft.node1 one true", "quorate.t.raft.node2 two true"]);
});

test("a request is answered, has no responder, or times out; unsubscribing stops delivery", async () => {
  const on = await connectedBus([addresses[0] ?? ""]);
  const echo = on.subscribe("echo", (payload, { reply }) => reply?.(bytes(`${text(payload)}!`)));
  on.subscribe("mute", () => {});
  expect(text(await on.request("echo", bytes("hi"), 60_000))).toBe("hi!");
  await expect(on.request("nobody", bytes(""), 60_000)).rejects.toMatchObject({
    code: "QUORATE_DISCONNECTED",
  });
  await expect(on.request("mute", bytes(""), 50)).rejects.toMatchObject({
    code: "QUORATE_TIMEOUT",
  });
  echo.unsubscribe();
  await expect(on.request("echo", bytes("hi"), 60_000)).rejects.toMatchObject({
    code: "QUORATE_DISCONNECTED",
  });
});

test("a pending request fails when its server dies, without waiting for its timeout", async () => {
  const on = await connectedBus([addresses[0] ?? ""]);
  const arrived = new Promise((resolve) => on.subscribe("mute", resolve));
  const outcome = on.request("mute", bytes(""), 3_600_000).catch((error) => error.code);
  await arrived;
  await servers.get("s0").kill();
  expect(await outcome).toBe("QUORATE_DISCONNECTED");
  await startServer(0);
  await awaitRoutes();
});

test("a handler that throws keeps receiving messages", async () => {
  const on = await connectedBus([addresses[0] ?? ""]);
  const received: string[] = [];
  const third = new Promise<void>((resolve) => {
    on.subscribe("thrower", (payload) => {
      received.push(text(payload));
      if (received.length === 3) resolve();
      throw new Error("handler");
    });
  });
  for (const word of ["a", "b", "c"]) on.publish("thrower", bytes(word));
  await third;
  expect(received).toEqual(["a", "b", "c"]);
});

test("without a server it counts dropped messages and rejects requests, then connects when one starts", async () => {
  const port = ports[6] ?? 0;
  const on = await bus([`nats://127.0.0.1:${port}`]); // must resolve without a server
  const received = new Promise<string>((resolve) =>
    on.subscribe("late", (payload) => resolve(text(payload))),
  );
  on.publish("late", bytes("lost"));
  expect([on.connected(), on.dropped()]).toEqual([false, 1]);
  await expect(on.request("late", bytes(""), 60_000)).rejects.toMatchObject({
    code: "QUORATE_DISCONNECTED",
  });
  await expect(on.flush()).rejects.toMatchObject({ code: "QUORATE_DISCONNECTED" });
  const connected = statusOf(on, (status) => status.connected);
  const late = await startNatsServer({
    binary,
    dir: join(dir, "late"),
    name: "late",
    cluster: "t",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: join(dir, "late"),
    jetStream: false,
  });
  open.push({ close: () => late.kill() });
  await connected;
  on.publish("late", bytes("kept"));
  expect(await received).toBe("kept");
  expect(on.dropped()).toBe(1);
});

test("close delivers what was published", async () => {
  const [from, to] = [
    await connectedBus([addresses[0] ?? ""]),
    await connectedBus([addresses[0] ?? ""]),
  ];
  const received = new Promise<string>((resolve) =>
    to.subscribe("last", (payload) => resolve(text(payload))),
  );
  await to.flush();
  from.publish("last", bytes("word"));
  await from.close();
  expect(await received).toBe("word");
});

test("skips a server that accepts the connection but stays silent", async () => {
  const mute: Server = createServer((socket) => socket.on("error", () => {}));
  await new Promise<void>((resolve) => mute.listen(0, "127.0.0.1", resolve));
  const { port } = mute.address() as { port: number };
  open.push({ close: () => void mute.close() });
  const on = await bus([`nats://127.0.0.1:${port}`, addresses[1] ?? ""]);
  process.stdout.write(
    `bus: connected ${(await statusOf(on, (status) => status.connected)).toFixed(0)} ms beside a server that says nothing\n`,
  );
  expect(on.connected()).toBe(true);
});

// Retried, because the number of messages lost while switching back depends on machine load.
test(
  "fails over when the local server dies, and switches back without losing a reply",
  { retry: 3 },
  async () => {
    const on = await connectedBus(addresses, "mover");
    const other = await connectedBus([addresses[2] ?? ""]);
    other.subscribe("slow", (payload, { reply }) => void setTimeout(() => reply?.(payload), 1_000));
    let received = 0;
    on.subscribe("moved", () => void (received += 1));
    const lost = statusOf(on, (status) => !status.connected);
    const next = statusOf(on, (status) => status.server === addresses[1]);
    await servers.get("s0")?.kill();
    await lost;
    const tookMs = await next;
    await expect
      .poll(
        () => {
          other.publish("moved", bytes(""));
          return received;
        },
        { interval: 20 },
      )
      .toBeGreaterThan(0);

    const home = statusOf(on, (status) => status.server === addresses[0]);
    const counted = new Map<number, number>();
    on.subscribe(
      "count",
      (payload) =>
        void counted.set(Number(text(payload)), (counted.get(Number(text(payload))) ?? 0) + 1),
    );
    let sent = 0;
    const counting = setInterval(() => other.publish("count", bytes(String((sent += 1)))), 5);
    await expect.poll(() => counted.size).toBeGreaterThan(100);
    // The number of messages that were sent before the subscription had propagated
    const unsubscribed = Math.min(...counted.keys()) - 1;
    await startServer(0);
    const answers: Promise<Uint8Array>[] = [];
    const ask = (): void => {
      const answer = on.request("slow", bytes("x"), 60_000);
      answer.catch(() => {}); // failures are asserted below
      answers.push(answer);
    };
    const asking = setInterval(ask, 100);
    const homeMs = await home;
    clearInterval(asking);
    await sleep(200);
    clearInterval(counting);
    other.publish("count", bytes(String((sent += 1))));
    await expect.poll(() => counted.has(sent)).toBe(true);
    const repeated = [...counted.values()].filter((times) => times > 1).length;
    const missing = sent - unsubscribed - counted.size;
    expect(repeated).toBeLessThanOrEqual(2);
    expect(missing).toBeLessThanOrEqual(4);
    expect((await Promise.all(answers)).map(text).every((answer) => answer === "x")).toBe(true);
    received = 0;
    await expect
      .poll(
        () => {
          other.publish("moved", bytes(""));
          return received;
        },
        { interval: 20 },
      )
      .toBeGreaterThan(0);
    process.stdout.write(
      `bus: next server after ${tookMs.toFixed(0)} ms, home after ${homeMs.toFixed(0)} ms, ${answers.length} requests on the way, ${missing} of ${sent} messages lost, ${repeated} seen twice\n`,
    );
  },
);

test("changing the server list moves requester and responder without losing or repeating a request", async () => {
  const [first = "", second = "", third = ""] = addresses;
  const [answering, asking] = [await connectedBus([first]), await connectedBus([first])];
  const received = new Map<string, number>();
  answering.subscribe("work", (payload, { reply }) => {
    received.set(text(payload), (received.get(text(payload)) ?? 0) + 1);
    setTimeout(() => reply?.(payload), 700); // by then the responder has switched servers
  });
  await answering.flush();
  const answers: Promise<string>[] = [];
  const ticker = setInterval(() => {
    const answer = asking.request("work", bytes(String(answers.length)), 60_000).then(text);
    answer.catch(() => {}); // failures are asserted below
    answers.push(answer);
  }, 2);
  await expect.poll(() => received.size).toBeGreaterThan(20);
  const moved = [
    statusOf(answering, ({ server }) => server === third),
    statusOf(asking, ({ server }) => server === second),
  ];
  // `answering` keeps its old server in the list; `asking` does not.
  answering.useServers([third, first]);
  asking.useServers([second]);
  await Promise.all(moved);
  // A slow new server delivers its copies of the requests after the old connection has closed
  const { pid } = servers.get("s2");
  process.kill(pid, "SIGSTOP");
  await sleep(600);
  process.kill(pid, "SIGCONT");
  await sleep(200);
  clearInterval(ticker);
  expect(await Promise.all(answers)).toEqual(answers.map((_, index) => String(index)));
  expect([answers.length > 20, received.size, Math.max(...received.values())]).toEqual([
    true,
    answers.length,
    1,
  ]);
});

test("keeps using a server that was removed from the list while no other answers", async () => {
  const on = await connectedBus([addresses[0] ?? ""]);
  const seen: BusStatus[] = [];
  on.onStatus((status) => seen.push(status));
  on.useServers([`nats://127.0.0.1:${ports[6]}`]);
  await sleep(300);
  expect([on.connected(), seen.filter(({ connected }) => !connected)]).toEqual([true, []]);
  on.useServers([addresses[0] ?? ""]);
  await on.flush();
});

test("fails over from a local server that hangs", async () => {
  const on = await connectedBus(addresses, "hung");
  expect(on.connected()).toBe(true);
  const next = statusOf(on, (status) => status.connected && status.server !== addresses[0]);
  const pid = servers.get("s0")?.pid ?? 0;
  process.kill(pid, "SIGSTOP");
  try {
    process.stdout.write(`bus: left a server that hangs after ${(await next).toFixed(0)} ms\n`);
  } finally {
    process.kill(pid, "SIGCONT");
  }
});

test("a timeout of 35 days lets the request finish", async () => {
  const own = await connectedBus(addresses);
  own.subscribe("slow", (payload, { reply }) => void sleep(50).then(() => reply?.(payload)));
  expect(text(await own.request("slow", bytes("hi"), 3_000_000_000))).toBe("hi");
});
