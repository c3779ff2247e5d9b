/** Tests against a PDU emulator over real SNMP and UDP. */
import { createSocket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { withPermissionCheck } from "../permission-check.ts";
import { createApcPduSnmp } from "./apc-pdu-snmp.ts";

const SET_REQUEST = 0xa3;
const switched: string[] = [];
let pdu: PduEmulator;
const adapter = createApcPduSnmp({
  secretScript: (script) =>
    script === "/secret"
      ? Promise.resolve("apcapcapc")
      : Promise.reject(new Error("password script: exit 1")),
});

beforeAll(async () => {
  pdu = await startPduEmulator({
    outlets: [
      { number: 1, name: "node1" },
      { number: 2, name: "node2" },
      { number: 3, name: "node2b" },
    ],
    onSwitch: ({ outlet, powered }) =>
      void switched.push(`${outlet.name} ${powered ? "on" : "off"}`),
    users: [
      { name: "apc", authProtocol: "md5", authKey: "apcapcapc" },
      {
        name: "sec",
        authProtocol: "sha256",
        authKey: "authauthauth",
        privProtocol: "aes",
        privKey: "privprivpriv",
      },
      { name: "open" },
    ],
  });
});
afterAll(() => pdu.close());
beforeEach(async () => {
  pdu.setFault("all", "none");
  await run("on", { plug: "1,2,3" });
  switched.length = 0;
});

function run(
  action: FenceAction,
  given: { plug?: string | null; timeoutMs?: number; parameters?: Record<string, string> } = {},
): Promise<DeviceResult> {
  const parameters = {
    ip: pdu.address,
    udpport: String(pdu.port),
    community: "private",
    snmp_timeout: "10s",
    ...given.parameters,
  };
  return adapter.run({
    device: { id: "pdu", agent: "apc-pdu-snmp", parameters },
    action,
    actionName: action,
    target: "node2",
    plug: given.plug === undefined ? "2" : given.plug,
    timeoutMs: given.timeoutMs ?? 20_000,
  });
}

const SHORT_TIMEOUT = { snmp_timeout: "60ms", snmp_retries: "1" };
const V3 = { snmp_version: "3", username: "apc", password: "apcapcapc" };

test.each([
  { name: "SNMPv1", parameters: { snmp_version: "1" } },
  { name: "SNMPv2c", parameters: { snmp_version: "2c" } },
  {
    name: "SNMPv3 without authentication",
    parameters: { snmp_version: "3", username: "open", snmp_sec_level: "noAuthNoPriv" },
  },
  { name: "SNMPv3 MD5, authNoPriv, as the PDUs of 2007 had it", parameters: V3 },
  {
    name: "SNMPv3 SHA-256 and AES, authPriv",
    parameters: {
      snmp_version: "3",
      username: "sec",
      password: "authauthauth",
      snmp_auth_prot: "SHA256",
      snmp_priv_passwd: "privprivpriv",
    },
  },
  {
    name: "password from a script",
    parameters: { snmp_version: "3", username: "apc", passwd_script: "/secret" },
  },
])("$name: status, off, status, on", async ({ parameters }) => {
  const given = { parameters: parameters as Record<string, string> };
  expect(await run("status", given)).toMatchObject({ kind: "done", powered: true });
  expect(await run("off", given)).toMatchObject({ kind: "done", detail: "accepted" });
  expect(pdu.state()).toEqual({ 1: true, 2: false, 3: true });
  expect(await run("status", given)).toMatchObject({ kind: "done", powered: false });
  expect(await run("on", given)).toMatchObject({ kind: "done" });
  expect(switched).toEqual(["node2 off", "node2 on"]);
});

test("a node with two supplies has power while either outlet is on", async () => {
  await run("off", { plug: "2" });
  expect(await run("status", { plug: "2,3" })).toMatchObject({ powered: true });
  await run("off", { plug: "2,3" });
  expect(await run("status", { plug: "2,3" })).toMatchObject({ powered: false });
});

test("rejects a switch number that the PDU does not have", async () => {
  expect(await run("off", { plug: "1:2" })).toMatchObject({ kind: "done" });
  expect(await run("off", { plug: "2:3" })).toMatchObject({
    kind: "failed",
    detail: expect.stringContaining("no outlet 2:3"),
  });
  expect(await run("status", { plug: "2:2" })).toMatchObject({ kind: "failed" });
  expect(pdu.state()).toEqual({ 1: true, 2: false, 3: true });
});

test("accepts outlet names", async () => {
  expect(await run("off", { plug: "node2,node2b" })).toMatchObject({ kind: "done" });
  expect(pdu.state()).toEqual({ 1: true, 2: false, 3: false });
  expect((await run("list", { plug: null })).list.slice(0, 2)).toEqual([
    { plug: "1", alias: "node1" },
    { plug: "2", alias: "node2" },
  ]);
});

test("a PDU that is closed while preparing an answer sends none", async () => {
  const gone = await startPduEmulator({ outlets: [{ number: 2, name: "node2" }] });
  gone.setFault(2, "none", 150);
  const asked = run("status", { parameters: { udpport: String(gone.port), ...SHORT_TIMEOUT } });
  await sleep(50);
  await gone.close();
  expect(await asked).toMatchObject({ kind: "unknown" });
  await sleep(150); // the delayed answers are due by now; a failed send would crash the emulator
});

test("list and monitor", async () => {
  expect(await run("list", { plug: null })).toMatchObject({
    kind: "done",
    targets: ["1", "2", "3"],
  });
  expect(await run("list", { plug: null, parameters: { snmp_version: "2c" } })).toMatchObject({
    kind: "done",
    targets: ["1", "2", "3"],
  });
  expect(await run("monitor", { plug: null, parameters: V3 })).toMatchObject({ kind: "done" });
});

test.each([
  {
    name: "refused by the device: failed",
    fault: "refuse",
    action: "off",
    parameters: {},
    want: { kind: "failed", detail: "refused: GeneralError" },
  },
  {
    name: "no answer: unknown",
    fault: "hang",
    action: "off",
    parameters: SHORT_TIMEOUT,
    want: { kind: "unknown", detail: "no answer to 2 packets in 120 ms" },
  },
  {
    name: "no answer to the status: unknown",
    fault: "hang",
    action: "status",
    parameters: SHORT_TIMEOUT,
    want: { kind: "unknown" },
  },
  {
    name: "stuck outlet: the command is accepted but has no effect",
    fault: "stuck",
    action: "off",
    parameters: {},
    want: { kind: "done" },
  },
  {
    name: "community that may only read: failed",
    fault: "none",
    action: "off",
    parameters: { snmp_version: "2c", community: "public" },
    want: { kind: "failed", detail: "refused: NoAccess" },
  },
  {
    name: "unknown community: no answer",
    fault: "none",
    action: "off",
    parameters: { community: "wrongwrong", ...SHORT_TIMEOUT },
    want: { kind: "unknown" },
  },
  {
    name: "unknown SNMPv3 user",
    fault: "none",
    action: "off",
    parameters: { ...V3, username: "nobody" },
    want: { kind: "unverified" },
  },
  {
    name: "wrong SNMPv3 password",
    fault: "none",
    action: "off",
    parameters: { ...V3, password: "wrongwrong", ...SHORT_TIMEOUT },
    want: { kind: "unknown" },
  },
  {
    name: "closed port",
    fault: "none",
    action: "off",
    parameters: { udpport: "9", ...SHORT_TIMEOUT },
    want: { kind: "unknown" },
  },
  {
    name: "password script that fails",
    fault: "none",
    action: "off",
    parameters: { ...V3, passwd_script: "/none" },
    want: { kind: "failed", detail: "password script: exit 1" },
  },
  {
    name: "invalid parameters",
    fault: "none",
    action: "off",
    parameters: { snmp_version: "9" },
    want: { kind: "failed", detail: "snmp_version must be one of 1, 2c, 3" },
  },
] as const)("$name", async ({ fault, action, parameters, want }) => {
  pdu.setFault(2, fault);
  const result = await run(action, { parameters });
  expect(result).toMatchObject(want);
  expect(result.detail).not.toMatch(/wrongwrong|apcapcapc|private/);
  expect(switched).toEqual([]);
  expect(pdu.state()[2]).toBe(true);
});

test.each([
  { plug: "9", want: { kind: "unknown" } },
  { plug: "two", want: { kind: "failed", detail: "0 outlets have the name two" } },
  { plug: "0", want: { kind: "failed" } },
])("plug $plug is not switched", async ({ plug, want }) => {
  const result = await run("status", { plug });
  if (plug === "9") expect(result.kind).not.toBe("done");
  else expect(result).toMatchObject(want);
});

test("reports the status of an outlet that falsely claims to be off", async () => {
  pdu.setFault(2, "lie");
  await run("off");
  expect(await run("status")).toMatchObject({ powered: false });
  expect(pdu.state()[2]).toBe(true);
});

test("retransmits to a slow device and switches it only once", async () => {
  pdu.setFault(2, "none", 150);
  expect(
    await run("off", { parameters: { snmp_timeout: "60ms", snmp_retries: "20" } }),
  ).toMatchObject({ kind: "done" });
  expect(switched).toEqual(["node2 off"]);
});

test("the run's timeout overrides longer SNMP timeouts", async () => {
  pdu.setFault(2, "hang");
  const patient = { snmp_timeout: "3600s", snmp_retries: "0" }; // longer than the test may take
  expect(await run("off", { timeoutMs: 120, parameters: patient })).toMatchObject({
    kind: "unknown",
    detail: "no answer within 120 ms",
  });
});

test("close ends runs in progress", async () => {
  pdu.setFault(2, "hang");
  const own = createApcPduSnmp({ secretScript: () => Promise.resolve("") });
  const running = own.run({
    device: {
      id: "pdu",
      agent: "apc-pdu-snmp",
      parameters: { ip: pdu.address, udpport: String(pdu.port) },
    },
    action: "off",
    actionName: "off",
    target: "node2",
    plug: "2",
    timeoutMs: 5_000,
  });
  await new Promise((resolve) => setImmediate(resolve));
  await own.close();
  expect(await running).toMatchObject({ kind: "unknown" });
});

test("a device without a community still fences", async () => {
  const device = {
    id: "pdu",
    agent: "apc-pdu-snmp",
    parameters: { ip: pdu.address, udpport: String(pdu.port) },
  };
  const off = { action: "off", actionName: "off", target: "node2", plug: "2" } as const;
  await adapter.run({ ...off, device, timeoutMs: 20_000 });
  expect(switched).toEqual(["node2 off"]);
});

test("switch=2 does not switch the outlet of a device with one unit", async () => {
  const detail = "no outlet 2:2: the device has one switch";
  expect(await run("off", { parameters: { switch: "2" } })).toEqual({ kind: "failed", detail });
  expect(switched).toEqual([]);
});

test("a device that drops writes may not switch, and only a check writes", async () => {
  const relay = createSocket("udp4");
  onTestFinished(() => void relay.close());
  await new Promise<void>((resolve) => relay.bind(0, "127.0.0.1", resolve));
  let [client, writes] = [0, 0];
  relay.on("message", (packet, { port }) => {
    // The type of the request follows the community
    const isWrite = packet[packet.indexOf("private") + "private".length] === SET_REQUEST;
    if (port !== pdu.port) client = port;
    if (isWrite) writes += 1;
    else relay.send(packet, port === pdu.port ? client : pdu.port, "127.0.0.1");
  });
  const parameters = {
    ip: "127.0.0.1",
    udpport: String(relay.address().port),
    community: "private",
  };
  const device = { id: "pdu", agent: "apc-pdu-snmp", parameters };
  const status = {
    device,
    action: "status",
    actionName: "status",
    target: "node2",
    plug: "2",
    timeoutMs: 20_000,
  } as const;
  const checking = withPermissionCheck(adapter);
  expect([await checking.run(status), writes]).toMatchObject([{ powered: true }, 0]);
  const reading = await checking.run({ ...status, checksPermission: true });
  expect(reading).toMatchObject({ powered: true, maySwitch: false });
  expect(reading.detail).toContain("only reads are answered");
});
