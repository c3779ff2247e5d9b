import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { createRequire } from "node:module";
import type { AddressInfo, Server } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Terminal, openTerminal } from "./ssh-terminal.ts";
import { SshThreads } from "./ssh-threads.ts";

/** Types for the server side of ssh2, which ships none. */
interface Ssh2 {
  readonly Server: new (options: object, onClient: (client: EventEmitter) => void) => Server;
}

const ssh2 = createRequire(import.meta.url)("ssh2") as Ssh2;

const OLD_HOST_KEYS = [
  generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey.export({
    type: "pkcs1",
    format: "pem",
  }),
  dsaKey(),
];

/** Node.js exports DSA keys only in a form that ssh2 does not read, so OpenSSL converts it. */
function dsaKey(): Buffer {
  const { privateKey } = generateKeyPairSync("dsa", { modulusLength: 1024, divisorLength: 160 });
  const input = privateKey.export({ type: "pkcs8", format: "pem" });
  return execFileSync("openssl", ["pkey", "-traditional"], { input, timeout: 10_000 });
}

/** Starts a server that accepts any login. */
async function serve(onClient: (client: EventEmitter) => void, options: object = {}) {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
  const hostKeys = [privateKey.export({ type: "sec1", format: "pem" }).toString()];
  const server = new ssh2.Server({ hostKeys, ...options }, (client) => {
    client.on("error", () => {});
    client.on("authentication", (login: { accept(): void }) => login.accept());
    onClient(client);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const threads = new SshThreads();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => {
    vi.useRealTimers();
    threads.close();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const login = { user: "apc", password: "x", keyFile: null, hostKey: null };
  const open = (): Promise<Terminal> =>
    openTerminal({ host: "127.0.0.1", port, ...login }, { threads, withinMs: 1_000 });
  return { threads, open };
}

function withShell(client: EventEmitter): void {
  client.on("session", (accept: () => EventEmitter) =>
    accept()
      .on("pty", (agree: () => void) => agree())
      .on("shell", (open: () => NodeJS.WritableStream) => open().write("apc>")),
  );
}

/** Closes the terminal, and waits until its thread has started its idle timer. */
async function closeAndWait(terminal: Terminal): Promise<void> {
  const timers = vi.getTimerCount();
  terminal.close();
  while (vi.getTimerCount() <= timers) await nextTurn();
}

test("disconnects if no shell opens in time, to free the PDU's only session", async () => {
  const visits = new EventEmitter();
  const { open } = await serve((client) => {
    client.on("session", () => vi.advanceTimersByTime(1_000)); // never accepts the session
    client.on("close", () => visits.emit("over"));
  });
  const over = once(visits, "over");
  await expect(open()).rejects.toThrow("no shell within 1000 ms");
  await over;
});

test("a fixed group is preferred to a group exchange", async () => {
  const kex = ["diffie-hellman-group-exchange-sha256", "diffie-hellman-group14-sha1"];
  const chosen: string[] = [];
  const { open } = await serve(
    (client) => withShell(client.on("handshake", (agreed) => chosen.push(agreed.kex))),
    { algorithms: { kex } },
  );
  await open();
  expect(chosen).toEqual(["diffie-hellman-group14-sha1"]);
});

// The library's server has no group exchange
test.each([
  { kex: ["diffie-hellman-group14-sha1"] },
  { kex: ["diffie-hellman-group1-sha1"] },
  { serverHostKey: ["ssh-rsa"] },
  { serverHostKey: ["ssh-dss"] },
  { cipher: ["aes128-cbc"] },
  { cipher: ["aes256-cbc"] },
  { cipher: ["3des-cbc"] },
  { cipher: ["aes128-ctr"], hmac: ["hmac-sha1"] },
  { cipher: ["aes128-ctr"], hmac: ["hmac-md5"] },
])("logs in to an old device that offers only %j", async (algorithms) => {
  const { open } = await serve(withShell, { algorithms, hostKeys: OLD_HOST_KEYS });
  const terminal = await open();
  expect(await terminal.read((screen) => screen.endsWith(">"))).toBe("apc>");
  terminal.close();
});

test("each connection has a thread, which starts on demand and ends when idle", async () => {
  const { threads, open } = await serve(withShell);
  expect(threads.count).toBe(0);
  const [first, second] = [await open(), await open()];
  expect(threads.count).toBe(2);
  await closeAndWait(first);
  const third = await open();
  vi.advanceTimersByTime(15_000);
  expect(threads.count, "the idle thread is reused").toBe(2);
  expect(await third.read((screen) => screen.endsWith(">"))).toBe("apc>");
  await closeAndWait(second);
  await closeAndWait(third);
  vi.advanceTimersByTime(15_000);
  expect(threads.count).toBe(0);
});

test("a session ends when its thread does", async () => {
  const { threads, open } = await serve(withShell);
  const terminal = await open();
  threads.close();
  await expect(terminal.read(() => false)).rejects.toThrow("closed the session");
});
