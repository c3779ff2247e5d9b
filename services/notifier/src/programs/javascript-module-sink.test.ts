/** Tests user modules in their worker threads, starting with the example from docs/reference/recipients.md. */
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { type Server, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterEvent } from "@quorate/core";
import type { EventSink } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { ModuleSinkConfig } from "@quorate/setup";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { createModuleSink } from "./javascript-module-sink.ts";

const EVENT: ClusterEvent = {
  index: 7,
  ordinal: 0,
  type: "node.lost",
  severity: "error",
  atMs: 0,
  node: "node2",
  resource: null,
  message: "node2 is lost",
  data: {},
};

let directory: string;
let sink: EventSink | null;
let printed: string[];
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-module-"));
  sink = null;
  printed = [];
});
afterEach(async () => {
  await sink?.close?.();
  await rm(directory, { recursive: true });
});

async function createSink(text: string, more: Partial<ModuleSinkConfig> = {}): Promise<EventSink> {
  const file = join(directory, "own.mjs");
  await writeFile(file, text);
  const log = { info: (_: object, line: string) => void printed.push(line) } as unknown as Logger;
  const given = { name: "own", kind: "module", match: ["*"], file, settings: {}, ...more } as const;
  sink = createModuleSink({ config: given, cluster: "web", timeoutMs: 100_000, log });
  return sink;
}

const deliverTo = (to: EventSink): ReturnType<EventSink["deliver"]> =>
  to.deliver({ event: EVENT, id: "7.0" });

interface Call {
  readonly key: string | undefined;
  readonly id: unknown;
  readonly body: string;
}

async function startGateway(calls: Call[], status: () => number): Promise<Server> {
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (part) => (body += String(part)));
    request.on("end", () => {
      const { authorization: key, "idempotency-key": id } = request.headers;
      calls.push({ key, id, body });
      response.writeHead(status()).end("no such number");
    });
  });
  await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
  return server;
}

test("the example in docs/reference/recipients.md reports delivered, failed and refused events", async () => {
  const page = await readFile(
    join(import.meta.dirname, "../../../../docs/reference/recipients.md"),
    "utf8",
  );
  const text = /```js\n(.*?)```/s.exec(page)?.[1] ?? "";
  const calls: Call[] = [];
  let status = 200;
  const gateway = await startGateway(calls, () => status);
  try {
    const keyFile = join(directory, "key");
    await writeFile(keyFile, "k3y\n");
    const url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}/send`;
    const own = await createSink(text, { settings: { url, keyFile, to: "+49 30 1234567" } });
    expect(await deliverTo(own)).toEqual({ kind: "delivered" });
    const body = "to=%2B49+30+1234567&text=web%3A+node2+is+lost";
    expect(calls).toEqual([{ key: "Bearer k3y", id: "7.0", body }]);
    status = 503;
    expect(await deliverTo(own)).toEqual({ kind: "failed", reason: "the gateway answers 503" });
    status = 400;
    expect(await deliverTo(own)).toEqual({ kind: "refused", reason: "no such number" });
  } finally {
    gateway.closeAllConnections();
    await new Promise((resolve) => void gateway.close(resolve));
  }
});

const FIRST_FAILS = (fault: string): string => `
import { existsSync, writeFileSync } from "node:fs";
export default async ({ settings }) => {
  if (existsSync(settings.mark)) return;
  writeFileSync(settings.mark, "");
  ${fault}
};`;

test("an endless loop ends only the module's thread, which the next attempt restarts", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const settings = { mark: join(directory, "mark") };
  const own = await createSink(FIRST_FAILS("for (;;);"), { settings, timeoutMs: 1_500 });
  const first = deliverTo(own);
  while (!existsSync(settings.mark)) await sleep(10);
  vi.advanceTimersByTime(1_500);
  const reason = expect.stringMatching(/timed out after 1500 ms/);
  expect(await first).toEqual({ kind: "failed", reason });
  expect(await deliverTo(own)).toEqual({ kind: "delivered" });
});

test.each([
  {
    name: "an uncaught exception",
    fault: 'setImmediate(() => { throw new Error("oh") }); await new Promise(() => {});',
    says: /oh/,
  },
  { name: "process.exit()", fault: "process.exit(3);", says: /exited with code 3/ },
  {
    name: "running out of memory",
    fault: "const all = []; for (;;) all.push(new Array(1e5).fill(0.5));",
    says: /memory/,
  },
])(
  "$name ends only the module's thread, which the next attempt restarts",
  async ({ fault, says }) => {
    const settings = { mark: join(directory, "mark") };
    const own = await createSink(FIRST_FAILS(fault), { settings });
    expect(await deliverTo(own)).toMatchObject({
      kind: "failed",
      reason: expect.stringMatching(says),
    });
    expect(await deliverTo(own)).toEqual({ kind: "delivered" });
  },
);

test("reports an invalid module, and loads it as soon as it is fixed", async () => {
  const own = await createSink("export const x = 1;");
  const wrong = { kind: "misconfigured", reason: expect.stringMatching(/default export/) };
  expect(await deliverTo(own)).toEqual(wrong);
  await writeFile(join(directory, "own.mjs"), "export default () => { console.log('hello\\n') };");
  expect(await deliverTo(own)).toEqual({ kind: "delivered" });
  await expect.poll(() => printed).toEqual(["hello"]);
});
