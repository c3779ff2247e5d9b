/** The reviewed table of fence agents. Source: the code of fence-agents in Debian 12 and 13. */
import type { AgentTraits } from "./agent-traits.ts";

const SWITCH: AgentTraits = {
  effect: "ends-boot",
  confirmation: "status",
  addressing: "plug",
  hasList: true,
  needsUnfencing: false,
  hasCycle: false,
  takesOnePlug: false,
  reportsMissingAsOff: null,
  refusal: null,
};
const BMC: AgentTraits = { ...SWITCH, addressing: "one-machine", hasList: false };
const FABRIC: AgentTraits = { ...SWITCH, effect: "isolates" };
const STORAGE: AgentTraits = { ...FABRIC, hasList: false, needsUnfencing: true };
const SNMP = { takesOnePlug: true, reportsMissingAsOff: "outlet" } as const;
const NO_STATUS = { confirmation: "exit-code", hasList: false } as const;

const GROUPS: readonly (readonly [names: string, traits: AgentTraits])[] = [
  ["alom amt_ws drac ilo ilo2 ilo_mp redfish rsa rsb", BMC],
  ["amt idrac ilo3 ilo4 ilo5 ilo6 imm ipmilan ipmilanplus", { ...BMC, hasCycle: true }],
  ["ilo_ssh ilo3_ssh ilo4_ssh ilo5_ssh", { ...BMC, hasCycle: true }],
  ["apc_snmp emerson ibmblade intelmodular ipdu tripplite_snmp", { ...SWITCH, ...SNMP }],
  ["eaton_snmp lindypdu", { ...SWITCH, takesOnePlug: true }],
  ["gce pve sbd", { ...SWITCH, hasCycle: true }],
  ["virt xvm", { ...SWITCH, reportsMissingAsOff: "virtual-machine" }],
  ["aws_vpc_net brocade sanbox2", FABRIC],
  ["cisco_mds", { ...FABRIC, ...SNMP }],
  ["ifmib", { ...FABRIC, takesOnePlug: true }],
  ["mpath scsi", STORAGE],
  ["rcd_serial", { ...BMC, ...NO_STATUS, hasCycle: true }],
  ["kdump", { ...SWITCH, ...NO_STATUS, effect: "observes-crash", addressing: "node-name" }],
  [
    "heuristics_ping heuristics_resource",
    { ...SWITCH, ...NO_STATUS, effect: "tests-condition", addressing: "node-name", hasCycle: true },
  ],
];

export const AGENT_TABLE: ReadonlyMap<string, AgentTraits> = new Map(
  GROUPS.flatMap(([names, traits]) => names.split(" ").map((name) => [`fence_${name}`, traits])),
);
