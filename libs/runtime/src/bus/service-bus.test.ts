/** Checks that exactly the configured bus settings are passed to the connection. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { parseConfig } from "../config/config.ts";
import { silentLogger as log } from "../logger.ts";
import type { Bus, BusOptions } from "./bus.ts";
import { writePreviousBus } from "./previous-bus-settings.ts";

type Given = BusOptions & Required<Pick<BusOptions, "forServer">> & Pick<Bus, "close">;
const used: (readonly string[])[] = [];
vi.doMock("./bus.ts", () => ({
  connectBus: (options: BusOptions) => {
    const close = (): Promise<void> => Promise.resolve();
    const useServers = (list: readonly string[]): void => void used.push(list);
    return Promise.resolve({ ...options, close, useServers });
  },
}));
// Test files share the module cache, and must not see this mock.
vi.resetModules();
const { connectServiceBus } = await import("./service-bus.ts");
afterAll(() => {
  vi.doUnmock("./bus.ts");
  vi.resetModules();
});

const folder = mkdtempSync(join(tmpdir(), "quorate-service-bus-"));
const passwordFile = join(folder, "password");
writeFileSync(passwordFile, "secret \n");
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const paths = parseConfig({
  file: "quorate.yaml",
  text: `{ cluster: web, node: n1, nodes: [{ name: n1, address: 127.0.0.1 }],
    paths: { data: ${folder}, keyFile: ${join(folder, "cluster.key")} },
    nats: { servers: ["nats://127.0.0.1:4222"] } }`,
  env: {},
}).paths;
const servers = ["nats://127.0.0.1:4222", "nats://127.0.0.2:4222"];
const open = { servers, user: "", passwordFile: null };
const tls = { caFile: "ca.pem", certFile: "node.pem", keyFile: "node.key" };

test.each([
  { name: "no login", nats: open, want: {} },
  { name: "a user alone", nats: { ...open, user: "quorate" }, want: { user: "quorate" } },
  {
    name: "user and password",
    nats: { ...open, user: "quorate", passwordFile },
    want: { user: "quorate", password: "secret " },
  },
  { name: "certificates", nats: { ...open, tls }, want: { tls } },
])("$name", async ({ nats, want }) => {
  const options = await connectServiceBus({
    service: "executor",
    config: { node: "n1", nats, secure: false, paths },
    log,
  });
  const methods = { close: expect.any(Function), useServers: expect.any(Function) };
  expect(options).toStrictEqual({ servers, name: "executor.n1", log, ...want, ...methods });
});

test("during adoption, each server is tried with both the previous and the new settings", async () => {
  writeFileSync(paths.keyFile, "0123456789abcdef0123456789abcdef\n", { mode: 0o600 });
  await writePreviousBus(paths, { servers, user: "quorate", passwordFile, tls: undefined });
  const now = ["tls://127.0.0.1:4222", "tls://127.0.0.2:4222", "tls://10.0.0.3:4222"];
  const config = { node: "n1", nats: { ...open, servers: now }, secure: true, paths };
  const options = (await connectServiceBus({
    service: "executor",
    config,
    log,
  })) as unknown as Given;
  expect(options.servers).toEqual([servers[0], now[0], servers[1], now[1], now[2]]);
  const former = { inbox: "quorate", tls: undefined };
  expect(options.forServer(0)).toMatchObject(former);
  expect(options.forServer(0).logins!()).toEqual([{ user: "quorate", password: "secret " }]);
  expect([1, 4].map((index) => options.forServer(index))).toEqual([{}, {}]);
  expect(options.inbox).toBe("executor");
  await writePreviousBus(paths, null);
  await vi.waitFor(() => expect(used).toEqual([now]), { timeout: 60_000 });
  await options.close();
});

test("a missing password file is an error, not a login without a password", async () => {
  const nats = { ...open, passwordFile: join(folder, "none") };
  const config = { node: "n1", nats, secure: false, paths };
  const connecting = connectServiceBus({ service: "executor", config, log });
  await expect(connecting).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
});
