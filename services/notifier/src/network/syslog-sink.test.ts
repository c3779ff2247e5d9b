/** Tests against rsyslog and against misbehaving servers. */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import { hostname, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import { silentLogger } from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { freePorts } from "@quorate/fixtures/free-ports";
import { ProgramRunner } from "../programs/program-runner.ts";
import { syslogMessage } from "./syslog-message.ts";
import { createSyslogSink } from "./syslog-sink.ts";

const rsyslogd = await findDebianProgram({ package: "rsyslog", name: "rsyslogd" });

const EVENT: ClusterEvent = {
  index: 812,
  ordinal: 1,
  type: "node.lost",
  severity: "error",
  atMs: Date.parse("2027-01-04T02:30:26.492Z"),
  node: "node2",
  resource: null,
  message: "node2 is lost:\nsilent on l'été",
  data: {},
};

let dir: string;
let daemon: ChildProcess | null = null;
let port = 0;
let runs: ProgramRunner;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-syslog-"));
  runs = new ProgramRunner(silentLogger);
  if (rsyslogd === null) return;
  [port = 0] = await freePorts(1);
  const form = "%pri-text%|%timestamp:::date-rfc3339%|%hostname%|%app-name%|%msgid%";
  const lines = [
    'global(workDirectory="' + dir + '")',
    'module(load="imudp") module(load="imtcp") module(load="imuxsock" SysSock.Use="off")',
    `input(type="imudp" address="127.0.0.1" port="${port}")`,
    `input(type="imtcp" address="127.0.0.1" port="${port}")`,
    `input(type="imuxsock" Socket="${dir}/log")`,
    `template(name="all" type="string" string="${form}|%structured-data%|%msg%\\n")`,
    `action(type="omfile" file="${dir}/all" template="all")`,
  ];
  writeFileSync(join(dir, "conf"), `${lines.join("\n")}\n`);
  const home = join(dirname(rsyslogd), "..");
  const modules = ["/usr/lib/x86_64-linux-gnu/rsyslog", "/usr/lib/aarch64-linux-gnu/rsyslog"]
    .flatMap((folder) => [join(home, folder), folder])
    .filter((folder) => existsSync(folder));
  const args = ["-n", "-f", join(dir, "conf"), "-i", join(dir, "pid"), "-M", modules[0] ?? ""];
  daemon = spawn(rsyslogd, args, { stdio: "inherit" });
  await vi.waitFor(() => expect(existsSync(join(dir, "log"))).toBe(true), 60_000);
});
afterAll(async () => {
  runs.close();
  if (daemon !== null) {
    const gone = new Promise((resolve) => daemon?.once("exit", resolve));
    daemon.kill();
    await gone;
  }
  rmSync(dir, { recursive: true, force: true });
});

function deliver(address: string, event = EVENT, timeoutMs = 60_000): Promise<DeliveryOutcome> {
  const config = { name: "s", kind: "syslog", match: ["*"], address, facility: "local3" } as const;
  const programs = { node: "a", runs, environment: () => ({ PATH: "/usr/bin:/bin" }) };
  return createSyslogSink({ config, cluster: "web", timeoutMs, programs }).deliver({
    event,
    id: "812.1",
  });
}

const received = (): readonly string[] => readFileSync(join(dir, "all"), "utf8").trim().split("\n");

// Skipped without programs from Debian's archive
test.skipIf(rsyslogd === null).each(["udp", "tcp"])(
  "rsyslog parses all fields over %s",
  async (protocol) => {
    const message = `${protocol}: node2 is lost:\nsilent on l'été`;
    const address = `${protocol}://127.0.0.1:${port}`;
    expect(await deliver(address, { ...EVENT, message })).toEqual({ kind: "delivered" });
    const text = `${protocol}: node2 is lost: silent on l'été`;
    await vi.waitFor(() => expect(received().at(-1)).toContain(text), 60_000);
    const about = `[quorate@32473 id="812.1" cluster="web" node="node2"]`;
    const [, time = "", ...rest] = received().at(-1)!.split("|");
    expect(received().at(-1)).toMatch(/^local3\.err/);
    expect(Date.parse(time)).toBe(EVENT.atMs);
    expect(rest).toEqual([hostname(), "quorate", "node.lost", about, `\ufeff${text}`]);
  },
);

test.skipIf(rsyslogd === null)("delivers to the local daemon through its socket", async () => {
  expect(await deliver(join(dir, "log"))).toEqual({ kind: "delivered" });
  const text = "node.lost: node2 is lost: silent on l'été";
  await vi.waitFor(() => expect(received().at(-1)).toContain(text), 60_000);
  expect(received().at(-1)).toMatch(/^local3\.err.*\|quorate\|/);
});

let server: Server | null = null;
const sockets: Socket[] = [];
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await new Promise((resolve) => (server === null ? resolve(null) : server.close(resolve)));
  server = null;
});
const serve = async (take: (socket: Socket) => void): Promise<string> => {
  server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket.on("error", () => {}));
    take(socket);
  });
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  return `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

test("fails if the server resets the connection before reading the event", async () => {
  const address = await serve((socket) => socket.resetAndDestroy());
  expect(await deliver(address)).toMatchObject({ kind: "failed" });
});

test("times out if the server never closes the connection", async () => {
  const address = await serve(() => {});
  const reason = `${address}: timed out after 300 ms`;
  expect(await deliver(address, EVENT, 300)).toEqual({ kind: "failed", reason });
});

test("fails if no server is listening", async () => {
  const [free = 0] = await freePorts(1);
  expect(await deliver(`tcp://127.0.0.1:${free}`)).toMatchObject({ kind: "failed" });
  const outcome = await deliver(join(dir, "no-socket"));
  expect(outcome).toMatchObject({ kind: "failed", reason: expect.stringContaining("with code 1") });
});

test("escapes invalid characters and truncates at a character boundary", () => {
  const origin = { cluster: 'a"b]c\\d', host: "", facility: "daemon" } as const;
  const odd = { ...EVENT, type: "resource.über-all", message: "é".repeat(8_000), node: null };
  const message = syslogMessage(odd, origin);
  const head = `<27>1 2027-01-04T02:30:26.492Z - quorate - resource._ber-all `;
  const about = String.raw`[quorate@32473 id="812.1" cluster="a\"b\]c\\d"] `;
  expect(message.toString().startsWith(`${head}${about}\ufefféé`)).toBe(true);
  expect(message.length).toBeGreaterThan(8_185);
  expect(message.length).toBeLessThanOrEqual(8_192);
  expect(message.toString()).not.toContain("\ufffd");
});

test.each([
  { message: "l'été", want: "efbbbf6c27c3a974c3a9" },
  { message: "lost", want: "6c6f7374" },
])("RFC 5424, 6.4: only UTF-8 beyond ASCII starts with a BOM: $message", ({ message, want }) => {
  const origin = { cluster: "web", host: "a", facility: "daemon" } as const;
  const bytes = syslogMessage({ ...EVENT, message }, origin);
  expect(bytes.subarray(bytes.indexOf("] ") + 2).toString("hex")).toBe(want);
});
