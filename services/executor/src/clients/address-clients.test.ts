import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { busSubjects } from "@quorate/core";
import { type Bus, type BusHandler, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type SharedClients, shareClients } from "./address-clients.ts";

const ADDRESS = "0a000005";
const LIMIT_MS = 10_000;
const connected = (port: string): string =>
  `   0: 0500000A:0D06 0900000A:${port} 01 00000000:00000000\n`;

let dir: string;
/** What the kernels of two nodes have. */
let tables: Record<"a" | "b", string>;
let nodes: readonly SharedClients[];
const handlers: BusHandler[] = [];
let messages = 0;

/** Each message reaches both nodes. */
const bus = {
  publish(subject: string, payload: Uint8Array) {
    messages += 1;
    for (const handler of handlers) handler(payload, { subject } as never);
  },
  subscribe(_subject: string, handler: BusHandler) {
    handlers.push(handler);
    return { unsubscribe: () => handlers.splice(handlers.indexOf(handler), 1) };
  },
} as unknown as Bus;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  dir = mkdtempSync(join(tmpdir(), "quorate-clients-"));
  tables = { a: "", b: "" };
  messages = 0;
  nodes = (["a", "b"] as const).map((node) =>
    shareClients({
      folder: join(dir, node),
      node,
      bus,
      subjects: busSubjects("c"),
      log: silentLogger,
      readTables: () => Promise.resolve(tables[node]),
    }),
  );
  writeFileSync(join(dir, "a", `here-${ADDRESS}`), "");
});
afterEach(() => {
  for (const node of nodes) node.close();
  vi.useRealTimers();
  rmSync(dir, { recursive: true, force: true });
});

/** A turn of the loop in which files are read and written. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Looks follow each other by a second. */
async function seconds(count: number): Promise<void> {
  for (let second = 0; second < count; second += 1) {
    await vi.advanceTimersByTimeAsync(1_001);
    await turn();
  }
}

async function expectKnown(text: string | null): Promise<void> {
  const known = (): string | null => {
    const file = join(dir, "b", ADDRESS);
    return existsSync(file) ? readFileSync(file, "utf8") : null;
  };
  for (const limit = Date.now() + LIMIT_MS; known() !== text && Date.now() < limit;) await turn();
  expect(known()).toBe(text);
}

test("the other node knows who is connected, and not who came for a moment", async () => {
  tables.a = connected("C350");
  await seconds(1);
  expect(messages).toBe(0);
  await seconds(1);
  await expectKnown("0a000009 50000 3334\n");
  tables.a += connected("C351");
  await seconds(1);
  tables.a = connected("C350");
  await seconds(2);
  expect(messages).toBe(1);
  tables.a = "";
  await seconds(2);
  await expectKnown(null);
});

test("a node that had the address in a former life takes nobody off the list", async () => {
  writeFileSync(join(dir, "b", `here-${ADDRESS}`), "");
  tables.a = connected("C350");
  await seconds(15);
  await expectKnown("0a000009 50000 3334\n");
});
