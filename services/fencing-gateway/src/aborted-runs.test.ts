/** Aborts a run on each kind of device. The devices hang, so only the abort can end a run. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { groupAlive } from "@quorate/runtime";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { startMenuServer } from "@quorate/fixtures/pdu-ssh-server";
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { createAdapters } from "./adapters.ts";
import { ABORTED } from "./device-adapter.ts";

const NEVER_MS = 600_000;
const WAIT = { timeout: 30_000 };
const LOGIN = { ip: "127.0.0.1", username: "apc", password: "apc" };

const directory = mkdtempSync(join(tmpdir(), "quorate-abort-"));
mkdirSync(join(directory, "external"));
const adapters = createAdapters({ agentDirectories: [directory] });
afterAll(async () => {
  await adapters.close();
  rmSync(directory, { recursive: true });
});

interface Started {
  readonly result: Promise<DeviceResult>;
  abort(): Promise<DeviceResult>;
}

function start(agent: string, action: FenceAction, parameters: Record<string, string>): Started {
  const controller = new AbortController();
  const device = { id: "pdu", agent, parameters };
  const run = { device, action, actionName: action, target: "node2", plug: "2" };
  const result = adapters.run({ ...run, timeoutMs: NEVER_MS }, controller.signal);
  const abort = (): Promise<DeviceResult> => {
    controller.abort();
    return result;
  };
  return { result, abort };
}

/** Installs a script that spawns a child and hangs. Returns the path of its pid file. */
function installHanging(name: string): string {
  const file = join(directory, name);
  const script = `#!/bin/sh\nsleep 600 &\necho $$ > ${file}.new\nmv ${file}.new ${file}.pid\nwait\n`;
  writeFileSync(file, script, { mode: 0o755 });
  return `${file}.pid`;
}

test.each([
  { program: "fence_hanging", agent: "fence_hanging" },
  { program: "external/hanging", agent: "external/hanging" },
  { program: "ssh-password", agent: "apc-pdu-ssh" },
  { program: "snmp-password", agent: "apc-pdu-snmp" },
])(
  "$program: the whole process group has exited before the result is returned",
  async ({ program, agent }) => {
    const pidFile = installHanging(program);
    const run = start(agent, "monitor", { ...LOGIN, passwd_script: join(directory, program) });
    const group = await vi.waitFor(() => Number(readFileSync(pidFile, "utf8")), WAIT);
    expect(await run.abort()).toEqual(ABORTED);
    expect(groupAlive(group)).toBe(false);
  },
);

test("an agent is not started when the run is aborted first", async () => {
  const pidFile = installHanging("fence_late");
  expect(await start("fence_late", "status", {}).abort()).toEqual(ABORTED);
  expect(existsSync(pidFile)).toBe(false);
});

test.each([
  { agent: "apc-pdu-ssh", kind: "apc" },
  { agent: "baytech-rpc", kind: "baytech" },
] as const)("$agent: the login is released before the result is returned", async (device) => {
  let sessions = 0;
  const server = await startMenuServer({
    kind: device.kind,
    user: LOGIN.username,
    password: LOGIN.password,
    outlets: () => [{ number: "2", name: "node2", isOn: true }],
    turn: () => {},
    faultOf: (session) => {
      sessions = session;
      return session === 1 ? "mute" : "none";
    },
  });
  onTestFinished(() => server.close());
  const parameters = { ...LOGIN, ipport: String(server.port) };
  const run = start(device.agent, "status", parameters);
  await vi.waitFor(() => expect(sessions).toBe(1), WAIT);
  expect(await run.abort()).toEqual(ABORTED);
  expect(server.openConnections()).toBe(0);
  const next = start(device.agent, "status", parameters);
  expect(await next.result).toMatchObject({ kind: "done", powered: true });
});

test("SSH: a server that sends no banner and never closes does not block the abort", async () => {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const ipport = String((server.address() as AddressInfo).port);
  const run = start("apc-pdu-ssh", "status", { ...LOGIN, ipport });
  const [socket] = (await once(server, "connection")) as [Socket];
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  await once(socket, "data");
  expect(await run.abort()).toEqual(ABORTED);
});

test.each(["apc-pdu-snmp", "apc-pdu-hybrid"])(
  "%s: aborts a run on a silent device",
  async (agent) => {
    const silent = createSocket("udp4").bind(0, "127.0.0.1");
    await once(silent, "listening");
    onTestFinished(() => void silent.close());
    const udpport = String(silent.address().port);
    const run = start(agent, "status", { ip: "127.0.0.1", udpport, community: "private" });
    await once(silent, "message");
    expect(await run.abort()).toEqual(ABORTED);
  },
);

test("SNMP: an aborted command is not sent, and the next run works", async () => {
  const pdu = await startPduEmulator({ outlets: [{ number: 2, name: "node2" }] });
  onTestFinished(() => pdu.close());
  const parameters = { ip: pdu.address, udpport: String(pdu.port), community: "private" };
  expect(await start("apc-pdu-snmp", "off", parameters).abort()).toEqual(ABORTED);
  const next = start("apc-pdu-snmp", "status", parameters);
  expect(await next.result).toMatchObject({ kind: "done", powered: true });
});
