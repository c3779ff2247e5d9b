import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { busSubjects } from "@quorate/core";
import { type Bus, type BusHandler, silentLogger } from "@quorate/runtime";
import { encodeAddressClients } from "@quorate/wire";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type SharedClients, shareClients } from "./share-floating-ip-tcp-clients.ts";

const ADDRESS = "0a000005";
const LIMIT_MS = 10_000;
const connected = (port: string): string =>
  `   0: 0500000A:0D06 0900000A:${port} 01 00000000:00000000\n`;

let dir: string;
/** The fake kernel TCP table of each node. */
let tables: Record<string, string>;
let nodes: SharedClients[];
let reads = 0;
const handlers: BusHandler[] = [];
let messages = 0;
let isBusUp = true;

/** A fake bus that delivers each message to all nodes. */
const bus = {
  publish(subject: string, payload: Uint8Array) {
    messages += 1;
    if (!isBusUp) return;
    for (const handler of handlers) handler(payload, { subject } as never);
  },
  subscribe(_subject: string, handler: BusHandler) {
    handlers.push(handler);
    return { unsubscribe: () => handlers.splice(handlers.indexOf(handler), 1) };
  },
} as unknown as Bus;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "hrtime"] });
  dir = mkdtempSync(join(tmpdir(), "quorate-clients-"));
  tables = { a: "", b: "" };
  messages = 0;
  reads = 0;
  isBusUp = true;
  nodes = [];
  start("a");
  start("b");
  writeFileSync(join(dir, "a", `here-${ADDRESS}`), "");
});
afterEach(() => {
  for (const node of nodes) node.close();
  vi.useRealTimers();
  rmSync(dir, { recursive: true, force: true });
});

function start(node: string): SharedClients {
  const shared = shareClients({
    folder: join(dir, node),
    node,
    bus,
    subjects: busSubjects("c"),
    log: silentLogger,
    readTables: () => {
      reads += 1;
      return Promise.resolve(tables[node] ?? "");
    },
  });
  nodes.push(shared);
  return shared;
}

/** Waits one event loop turn, so that file I/O can progress. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Advances time by `count` polls of one second each. */
async function seconds(count: number): Promise<void> {
  for (let second = 0; second < count; second += 1) {
    await vi.advanceTimersByTimeAsync(1_000);
    await turn();
  }
}

async function expectKnown(text: string | null, node = "b"): Promise<void> {
  const known = (): string | null => {
    try {
      return readFileSync(join(dir, node, ADDRESS), "utf8");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
      throw error;
    }
  };
  for (const limit = Date.now() + LIMIT_MS; known() !== text && Date.now() < limit;) await turn();
  expect(known()).toBe(text);
}

test("publishes a new or closed connection at the next poll", async () => {
  tables.a = connected("C350");
  await seconds(1);
  expect(messages).toBe(1);
  await expectKnown("0a000009 50000 3334\n");
  tables.a = "";
  await seconds(1);
  await expectKnown(null);
});

test("an idle address costs one poll a second and no message", async () => {
  await seconds(30);
  expect({ reads, messages }).toEqual({ reads: 30, messages: 0 });
});

test("an unchanged list is published only every ten seconds", async () => {
  tables.a = connected("C350");
  await seconds(25);
  expect(messages).toBe(3);
});

test("a flood of new connections does not displace a lasting one", async () => {
  tables.a = connected("C350");
  await seconds(1);
  const ports = Array.from({ length: 2_000 }, (_, at) => 0x1000 + at);
  tables.a = ports.map((port) => connected(port.toString(16).toUpperCase())).join("") + tables.a;
  await seconds(1);
  const kept = [50_000, ...ports.slice(0, -1)];
  await expectKnown(kept.map((port) => `0a000009 ${port} 3334\n`).join(""));
});

test("a node that joins gets the list without waiting for a poll", async () => {
  tables.a = connected("C350");
  await seconds(3);
  start("c").requestLists();
  await expectKnown("0a000009 50000 3334\n", "c");
});

test("a request that is lost is repeated, a limited number of times", async () => {
  tables.a = connected("C350");
  await seconds(1);
  isBusUp = false;
  start("c").requestLists();
  isBusUp = true;
  await seconds(1);
  await expectKnown("0a000009 50000 3334\n", "c");
  tables.a = "";
  await seconds(5);
  messages = 0;
  await seconds(20);
  expect(messages).toBe(0);
});

test("requests the lists again only after being disconnected", () => {
  const node = start("c");
  node.requestLists();
  node.requestLists();
  expect(messages).toBe(1);
  node.markStale();
  node.requestLists();
  expect(messages).toBe(2);
});

test("many requests get one answer at once and one at the next poll", async () => {
  tables.a = connected("C350");
  await seconds(1);
  const request = encodeAddressClients({ address: "00000000", clients: [] });
  messages = 0;
  for (let count = 0; count < 16; count += 1) bus.publish("request", request);
  expect(messages).toBe(16 + 1);
  await seconds(3);
  expect(messages).toBe(16 + 2);
});

test("ignores requests after releasing the address", async () => {
  tables.a = connected("C350");
  await seconds(1);
  rmSync(join(dir, "a", `here-${ADDRESS}`));
  messages = 0;
  start("c").requestLists();
  expect(messages).toBe(1);
});

test("does not clear the list from a node that has a stale address marker", async () => {
  writeFileSync(join(dir, "b", `here-${ADDRESS}`), "");
  tables.a = connected("C350");
  await seconds(15);
  await expectKnown("0a000009 50000 3334\n");
});
