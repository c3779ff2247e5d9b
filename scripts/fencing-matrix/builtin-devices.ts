/** Starts an emulated device, to test one of our built-in fence agents against it. */
import { type MeasuredDevice, type Setting, secretFor } from "./device-fault-cases.ts";
import { startRedfishDevice } from "./redfish-device.ts";
import {
  LOGIN,
  type MeasuredPdu,
  PLUG,
  type Transport,
  bySsh,
  byUdp,
  startPdu,
} from "./transports.ts";

const PDU_AGENTS = ["apc-pdu-snmp", "apc-pdu-ssh", "apc-pdu-hybrid", "baytech-rpc"] as const;
type PduAgent = (typeof PDU_AGENTS)[number];
export const OWN_AGENTS = [...PDU_AGENTS, "redfish"] as const;
export type OwnAgent = (typeof OWN_AGENTS)[number];

interface Access {
  readonly transports: readonly Transport[];
  readonly parameters: Readonly<Record<string, string>>;
}

const ACCESS: Readonly<Record<PduAgent, (pdu: MeasuredPdu, setting: Setting) => Promise<Access>>> =
  {
    "apc-pdu-snmp": snmp,
    "apc-pdu-ssh": (pdu, setting) => ssh(pdu, "apc", setting),
    "baytech-rpc": (pdu, setting) => ssh(pdu, "baytech", setting),
    async "apc-pdu-hybrid"(pdu, setting) {
      // Inject the fault only into SNMP, so that the SSH fallback is exercised
      const [first, second] = await Promise.all([
        snmp(pdu, setting),
        ssh(pdu, "apc", { ...setting, condition: "works" }),
      ]);
      return {
        transports: [...first.transports, ...second.transports],
        parameters: { ...first.parameters, ...second.parameters },
      };
    },
  };

export async function startOwnDevice(agent: OwnAgent, setting: Setting): Promise<MeasuredDevice> {
  if (agent === "redfish") return startRedfishDevice(setting);
  const pdu = await startPdu(setting);
  const { transports, parameters } = await ACCESS[agent](pdu, setting);
  return {
    agentDirectories: [],
    parameters: { ...parameters, ip: "127.0.0.1", pcmk_host_map: `node2:${PLUG}` },
    plug: String(PLUG),
    hasPower: () => pdu.hasPower(),
    wasOff: () => pdu.wasOff(),
    async close() {
      await Promise.all(transports.map((transport) => transport.close()));
      await pdu.close();
    },
  };
}

async function snmp(pdu: MeasuredPdu, setting: Setting): Promise<Access> {
  const transport = await byUdp(pdu, setting);
  const community = secretFor(setting, "private");
  return {
    transports: [transport],
    parameters: { udpport: String(transport.port), community, snmp_version: "1" },
  };
}

async function ssh(pdu: MeasuredPdu, kind: "apc" | "baytech", setting: Setting): Promise<Access> {
  const transport = await bySsh(pdu, kind, setting);
  const login = { ssh_user: LOGIN.user, ssh_pass: secretFor(setting, LOGIN.password) };
  return { transports: [transport], parameters: { ssh_port: String(transport.port), ...login } };
}
