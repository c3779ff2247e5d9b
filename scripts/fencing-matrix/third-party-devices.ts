/** Starts an emulated device for a measurement with a third-party agent or plug-in from Debian. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { freePorts } from "@quorate/fixtures/free-ports";
import { startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { type MeasuredDevice, type Setting, secretFor } from "./device-fault-cases.ts";
import { LOGIN, PLUG, bySsh, byUdp, startPdu } from "./transports.ts";

export const THIRD_PARTY_AGENTS = [
  "fence_apc_snmp",
  "fence_apc",
  "fence_ipmilan",
  "external/ipmi",
  "external/pvfs2-stonith-plugin",
] as const;
export type ThirdPartyAgent = (typeof THIRD_PARTY_AGENTS)[number];

const NODE = "node2";
const PLACE = { ip: "127.0.0.1" };

/** The paths of the external programs. */
interface Programs {
  readonly ipmitool: string;
  readonly ipmiSim: string;
  readonly snmpget: string;
  /** The directories that contain the agents. */
  readonly agentDirectories: readonly string[];
}

let programs: Promise<Programs | null> | undefined;

/** Returns null if a program is unavailable, and names its package on stderr. */
export function findThirdPartyPrograms(): Promise<Programs | null> {
  programs ??= findPrograms();
  return programs;
}

async function findPrograms(): Promise<Programs | null> {
  const find = (name: string, from: string): Promise<string | null> =>
    findDebianProgram({ package: from, name });
  const agents = await find("fence_apc", "fence-agents");
  const glue = await find("external/ipmi", "cluster-glue");
  const ipmitool = await find("ipmitool", "ipmitool");
  const ipmiSim = await find("ipmi_sim", "openipmi");
  const snmpget = await find("snmpget", "snmp");
  if (agents === null || glue === null) return null;
  if (ipmitool === null || ipmiSim === null || snmpget === null) return null;
  const ours = join(import.meta.dirname, "..", "..", "deploy", "power");
  const agentDirectories = [dirname(agents), dirname(dirname(glue)), ours];
  return { ipmitool, ipmiSim, snmpget, agentDirectories };
}

export async function startThirdPartyDevice(
  agent: ThirdPartyAgent,
  setting: Setting,
): Promise<MeasuredDevice> {
  const found = await findThirdPartyPrograms();
  if (found === null) throw new Error("the Debian programs for this agent are unavailable");
  const dir = mkdtempSync(join(tmpdir(), "quorate-matrix-"));
  switch (agent) {
    case "fence_ipmilan":
    case "external/ipmi":
      return startBmc({ agent, dir, setting, programs: found });
    case "fence_apc_snmp":
    case "fence_apc":
    case "external/pvfs2-stonith-plugin":
      return startOutlet({ agent, dir, setting, programs: found });
  }
}

interface Measured<Agent extends ThirdPartyAgent> {
  readonly agent: Agent;
  readonly dir: string;
  readonly setting: Setting;
  readonly programs: Programs;
}

type BmcAgent = "fence_ipmilan" | "external/ipmi";

async function startBmc(measured: Measured<BmcAgent>): Promise<MeasuredDevice> {
  const { agent, dir, setting } = measured;
  const { ipmitool, ipmiSim, agentDirectories } = measured.programs;
  const [port = 0] = await freePorts(1);
  const isStuck = setting.condition === "fakes success";
  const hasPower = setting.action !== "on";
  const at = { program: ipmiSim, dir, port };
  const bmc = await startIpmiSim({ ...at, ...LOGIN, isStuck, hasPower });
  const transport = await byUdp({ port, hasPower: () => bmc.hasPower() }, setting);
  const password = secretFor(setting, LOGIN.password);
  // The plug-in has no parameter for the port, so pass the port through a wrapper for ipmitool
  const tool = join(dir, "ipmitool");
  writeFileSync(tool, `#!/bin/sh\nexec ${ipmitool} -p ${transport.port} "$@"\n`, { mode: 0o755 });
  const parameters: Readonly<Record<BmcAgent, Readonly<Record<string, string>>>> = {
    fence_ipmilan: {
      ...PLACE,
      ipport: String(transport.port),
      lanplus: "1",
      cipher: "3",
      power_wait: "0",
      ipmitool_path: ipmitool,
      username: LOGIN.user,
      password,
    },
    "external/ipmi": {
      ipaddr: PLACE.ip,
      hostname: NODE,
      ipmitool: tool,
      userid: LOGIN.user,
      passwd: password,
    },
  };
  return {
    agentDirectories,
    parameters: { ...parameters[agent], pcmk_host_list: NODE },
    plug: NODE,
    hasPower: () => bmc.hasPower(),
    wasOff: () => !isStuck && bmc.orders().some((order) => order !== "power 1"),
    async close() {
      await transport.close();
      await bmc.close();
      rmSync(dir, { recursive: true });
    },
  };
}

type OutletAgent = Exclude<ThirdPartyAgent, BmcAgent>;

async function startOutlet(measured: Measured<OutletAgent>): Promise<MeasuredDevice> {
  const { agent, dir, setting } = measured;
  const pdu = await startPdu(setting);
  const transport =
    agent === "fence_apc" ? await bySsh(pdu, "apc", setting) : await byUdp(pdu, setting);
  const isPlugin = agent === "external/pvfs2-stonith-plugin";
  return {
    agentDirectories: measured.programs.agentDirectories,
    parameters: parametersOf(measured, transport.port),
    plug: isPlugin ? NODE : String(PLUG),
    hasPower: () => pdu.hasPower(),
    wasOff: () => pdu.wasOff(),
    async close() {
      await transport.close();
      await pdu.close();
      rmSync(dir, { recursive: true });
    },
  };
}

function parametersOf(
  { agent, dir, setting, programs: { snmpget } }: Measured<OutletAgent>,
  port: number,
): Readonly<Record<string, string>> {
  const community = secretFor(setting, "private");
  const map = { pcmk_host_map: `${NODE}:${PLUG}` };
  switch (agent) {
    case "fence_apc_snmp": {
      const tools = ["get", "set", "walk"].map((verb) => [
        `snmp${verb}_path`,
        join(dirname(snmpget), `snmp${verb}`),
      ]);
      const access = { ...PLACE, ipport: String(port), community, snmp_version: "2c" };
      return { ...access, ...map, ...Object.fromEntries(tools) };
    }
    case "fence_apc": {
      const login = {
        username: LOGIN.user,
        password: secretFor(setting, LOGIN.password),
        ssh: "1",
      };
      // Override the agent's default ssh options, which only an obsolete ssh version accepts
      const ssh_options = "-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null";
      return { ...PLACE, ...login, ...map, ipport: String(port), ssh_options };
    }
    case "external/pvfs2-stonith-plugin": {
      const device = `device pdu apc-pdu-snmp ip=${PLACE.ip} udpport=${port} community=${community}`;
      const lines = [device, `node ${NODE} pdu ${PLUG}`];
      writeFileSync(join(dir, "power.conf"), `${lines.join("\n")}\n`, { mode: 0o600 });
      return { fs_name: "pvfs2", fs_conf_dir: dir, pcmk_host_list: NODE };
    }
  }
}
