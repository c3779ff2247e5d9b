/**
 * Tests Debian's fence agents and plug-ins against third-party device simulators. Each is driven
 * with the requests that the DC sends, and the power state is checked on the device itself.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  type FenceAction,
  type FenceReply,
  canConfirm,
  createFencingCore,
} from "@quorate/fencing-gateway";
import { silentLogger, systemClock } from "@quorate/runtime";
import { afterAll, expect, test } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { freePorts } from "@quorate/fixtures/free-ports";
import { startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { startSnmpd } from "@quorate/fixtures/snmpd";
import { startSshd } from "@quorate/fixtures/sshd";
import { createAdapters } from "../adapters.ts";
import { createGateway } from "../gateway.ts";

const DEPLOY = join(import.meta.dirname, "../../../../deploy");
const PEERS = join(import.meta.dirname, "../../../../libs/fixtures/src");
/**
 * Timeout for one fence request. It is generous, because agents start a Python interpreter for
 * every action.
 */
const ORDER_MS = 120_000;
const LOGIN = { user: "admin", password: "topsecret" };

/**
 * Finds a program in an unpacked Debian package. Installed packages are ignored, so that the tests
 * behave the same where nothing is installed.
 */
const find = (name: string, from: string): Promise<string | null> =>
  findDebianProgram({ package: from, name }, []);
const agents = await find("fence_apc", "fence-agents");
const glue = await find("external/ipmi", "cluster-glue");
const ipmitool = await find("ipmitool", "ipmitool");
const ipmiSim = await find("ipmi_sim", "openipmi");
const snmpd = await find("snmpd", "snmpd");
const snmpget = await find("snmpget", "snmp");
const sshd = await find("sshd", "openssh-server");

const agentDirectories = [
  ...(agents === null ? [] : [dirname(agents)]),
  ...(glue === null ? [] : [dirname(dirname(glue))]),
  join(DEPLOY, "power"),
];
const adapters = createAdapters({ agentDirectories });
const gateway = createGateway({
  core: createFencingCore({ node: "node1", stored: { authority: null, ledger: [] } }),
  store: { write: () => Promise.resolve() },
  adapters,
  log: silentLogger,
  clock: systemClock,
});
const root = mkdtempSync(join(tmpdir(), "quorate-field-"));
afterAll(async () => {
  await gateway.stop();
  await adapters.close();
  rmSync(root, { recursive: true, force: true });
});

/**
 * A device that powers node2. `parameters` has its address and login; all other parameters come
 * from the example in the docs.
 */
interface Device {
  readonly parameters: Readonly<Record<string, string>>;
  hasPower(): boolean;
  close(): Promise<void>;
}

/**
 * Returns the example parameters for the agent from docs/reference/fence-devices.md, which administrators
 * will copy.
 */
function exampleOf(agent: string): Readonly<Record<string, string>> {
  const page = readFileSync(join(DEPLOY, "..", "docs", "reference", "fence-devices.md"), "utf8");
  const row = page.split("\n").find((line) => line.startsWith(`| \`${agent}\` |`)) ?? "";
  const [, example = ""] = /`([^`]*=[^`]*)` \|$/.exec(row) ?? [];
  return Object.fromEntries(
    [...example.matchAll(/(\S+?)=(\S+)/g)].map(([, name = "", value = ""]) => [name, value]),
  );
}

interface Place {
  readonly dir: string;
  readonly port: number;
}

async function bmc({ dir, port }: Place): Promise<Omit<Device, "parameters">> {
  return startIpmiSim({ program: ipmiSim!, dir, port, ...LOGIN });
}

async function outletTable({ dir, port }: Place): Promise<Device> {
  const [control, status] = ["12.3.3.1.1.4.2", "12.3.5.1.1.4.2"] as const;
  const pdu = await startSnmpd({
    program: snmpd!,
    dir,
    port,
    sysObjectId: "1.3.6.1.4.1.318.1.3.4.5",
    rows: { [control]: 1, [status]: 1, "12.3.5.1.1.2.2": "node2" },
    effects: { [control]: status },
  });
  const tools = ["get", "set", "walk"].map((verb) => [
    `snmp${verb}_path`,
    join(dirname(snmpget!), `snmp${verb}`),
  ]);
  const place = { ip: "127.0.0.1", ipport: String(port), community: "private" };
  return {
    parameters: { ...place, ...Object.fromEntries(tools) },
    hasPower: () => pdu.value(status) === "1",
    close: () => pdu.close(),
  };
}

async function menu(kind: string, { dir, port }: Place): Promise<Device> {
  const table = join(dir, "..", `${kind}-outlets`);
  writeFileSync(table, "1 node1 ON\n2 node2 ON\n");
  const cache = `NODE_COMPILE_CACHE=${process.env["NODE_COMPILE_CACHE"] ?? ""}`;
  const program = `${cache} ${process.execPath} --disable-warning=ExperimentalWarning`;
  const command = `${program} ${join(PEERS, "fake-pdu-text-menu.ts")} ${kind} ${table}`;
  const server = await startSshd({ program: sshd!, dir, port, command, ownUsers: true });
  const login = { username: server.user, identity_file: server.keyFile };
  // The simulated PDU starts Node.js for each SSH session, so on a busy machine it is slower than a
  // real PDU.
  const timeouts = { login_timeout: "60", shell_timeout: "60", power_timeout: "60" };
  return {
    parameters: {
      ...login,
      ...timeouts,
      ip: "127.0.0.1",
      ipport: String(port),
      ssh_options: "-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null",
    },
    hasPower: () => readFileSync(table, "utf8").includes("node2 ON"),
    close: () => server.close(),
  };
}

interface Case {
  readonly agent: string;
  readonly name: string;
  readonly needs: readonly (string | null)[];
  readonly start: (place: Place) => Promise<Device>;
}

const CASES: readonly Case[] = [
  {
    agent: "fence_ipmilan",
    name: "a BMC",
    needs: [agents, ipmitool, ipmiSim],
    async start(place) {
      const login = { username: LOGIN.user, password: LOGIN.password };
      const address = { ip: "127.0.0.1", ipport: String(place.port), cipher: "3" };
      const tool = { ipmitool_path: ipmitool!, power_wait: "0" };
      return { ...(await bmc(place)), parameters: { ...login, ...address, ...tool } };
    },
  },
  {
    agent: "external/ipmi",
    name: "a BMC",
    needs: [glue, ipmitool, ipmiSim],
    async start(place) {
      // The plug-in has no parameter for the BMC's UDP port, so wrap ipmitool in a script that adds
      // it.
      const tool = join(root, "ipmitool");
      writeFileSync(tool, `#!/bin/sh\nexec ${ipmitool} -p ${place.port} "$@"\n`, { mode: 0o755 });
      const login = { ipaddr: "127.0.0.1", userid: LOGIN.user, passwd: LOGIN.password };
      return { ...(await bmc(place)), parameters: { ...login, ipmitool: tool } };
    },
  },
  {
    agent: "fence_apc_snmp",
    name: "the outlets of snmpd",
    needs: [agents, snmpd, snmpget],
    start: outletTable,
  },
  {
    agent: "fence_apc",
    name: "the menu of a PDU",
    needs: [agents, sshd],
    start: (place) => menu("apc", place),
  },
  {
    agent: "fence_apc",
    name: "the command line of a PDU",
    needs: [agents, sshd],
    start: (place) => menu("apc-cli", place),
  },
  {
    agent: "fence_dummy",
    name: "a file",
    needs: [agents],
    start({ dir }) {
      const file = `${dir}-status`;
      writeFileSync(file, "on");
      return Promise.resolve({
        parameters: { status_file: file, pcmk_host_list: "node2" },
        hasPower: () => readFileSync(file, "utf8") === "on",
        close: () => Promise.resolve(),
      });
    },
  },
  {
    agent: "external/pvfs2-stonith-plugin",
    name: "a PDU by SNMP",
    needs: [],
    async start() {
      const pdu = await startPduEmulator({ outlets: [{ number: 2, name: "node2" }] });
      const parameters = `ip=127.0.0.1 udpport=${pdu.port} community=private`;
      const lines = [`device pdu apc-pdu-snmp ${parameters}`, "node node2 pdu 2"];
      writeFileSync(join(root, "power.conf"), lines.join("\n"), { mode: 0o600 });
      return {
        parameters: { fs_conf_dir: root },
        hasPower: () => pdu.state()[2] === true,
        close: () => pdu.close(),
      };
    },
  },
];

for (const { agent, name, needs, start } of CASES) {
  // Skipped without programs from Debian's archive
  test.skipIf(needs.includes(null))(
    `${agent}, ${name}: status, off, on, reboot`,
    { timeout: 5 * ORDER_MS },
    async () => {
      const [port = 0] = await freePorts(1);
      const dir = join(root, `${agent.replace("/", "-")}-${port}`);
      const device = await start({ dir, port });
      const parameters = { ...exampleOf(agent), ...device.parameters };
      const ask = (action: FenceAction): Promise<FenceReply> =>
        gateway.ask({
          authority: { term: 1, view: 1 },
          fenceId: `${dir} ${action} ${performance.now()}`,
          action,
          target: "node2",
          targetBootId: null,
          devices: [{ id: "device", agent, parameters }],
          timeoutMs: ORDER_MS,
        });
      const saysPower = canConfirm({ id: "device", agent, parameters });
      try {
        const before = await ask("status");
        expect(before).toMatchObject(saysPower ? { powered: true } : { outcome: "failed" });
        expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
        expect(device.hasPower()).toBe(false);
        if (saysPower) expect(await ask("status")).toMatchObject({ powered: false });
        expect(await ask("on")).toMatchObject({ outcome: "succeeded" });
        expect(device.hasPower()).toBe(true);
        expect(await ask("reboot")).toMatchObject({ outcome: "succeeded" });
        // The gateway replies as soon as the power is off, and restores the power in the
        // background.
        if (saysPower) expect(device.hasPower()).toBe(false);
        await expect.poll(() => device.hasPower(), { timeout: ORDER_MS }).toBe(true);
        await gateway.settle(ORDER_MS);
      } finally {
        await device.close();
      }
    },
  );
}

// Skipped without programs from Debian's archive
test.skipIf([glue, ipmitool, ipmiSim].includes(null)).each([
  { priv: "", maySwitch: true },
  { priv: "OPERATOR", maySwitch: true },
  { priv: "USER", maySwitch: false },
])(
  "a check of external/ipmi with priv=$priv predicts the fencing",
  { timeout: 2 * ORDER_MS },
  async ({ priv, maySwitch }) => {
    const [port = 0] = await freePorts(1);
    const agent = "external/ipmi";
    const { start } = CASES.find((one) => one.agent === agent)!;
    const device = await start({ dir: join(root, `priv-${port}`), port });
    const parameters = { ...exampleOf(agent), ...device.parameters, priv };
    const request = {
      authority: { term: 1, view: 1 },
      target: "node2",
      targetBootId: null,
      devices: [{ id: "device", agent, parameters }],
      timeoutMs: ORDER_MS,
    };
    try {
      const check = { ...request, fenceId: `check ${priv}`, checksPermission: true } as const;
      const reply = await gateway.ask({ ...check, action: "status" });
      expect(reply).toMatchObject({ outcome: "succeeded", powered: true, maySwitch });
      const off = { action: "off", actionName: "off", target: "node2", plug: "node2" } as const;
      await adapters.run({ ...off, device: request.devices[0]!, timeoutMs: ORDER_MS });
      expect(device.hasPower()).toBe(!maySwitch);
    } finally {
      await device.close();
    }
  },
);
