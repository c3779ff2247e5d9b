/**
 * The reviewed table of fence agents. Source: the code of fence-agents 4.12.1 (Debian 12) and
 * 4.16.0 (Debian 13), and of ClusterLabs/fence-agents for the few agents that Debian lacks.
 * debian-metadata.test.ts in the fencing-gateway service compares it with the agents' metadata.
 */
import type { AgentTraits, AgentVariant } from "./agent-traits.ts";
import { FLAG_IS_GIVEN } from "./agent-variants.ts";

/** Agents by their names without `fence_`. */
type Agents = Readonly<Record<string, AgentTraits>>;

/** A device that powers many machines and reads their state. All other kinds derive from it. */
const SWITCH: AgentTraits = {
  effect: "ends-boot",
  confirmation: "status",
  addressing: "plug",
  machineParameters: [],
  mayIgnorePlug: false,
  hasOff: true,
  hasList: true,
  needsUnfencing: false,
  unfencesOnTarget: false,
  hasCycle: false,
  takesOnePlug: false,
  reportsMissingAsOff: null,
  falseOff: null,
  canDisableTimeouts: true,
  warning: null,
  refusal: null,
  variants: [],
};
const WITHOUT_LIST: AgentTraits = { ...SWITCH, hasList: false };
const WITHOUT_STATUS: AgentTraits = { ...WITHOUT_LIST, confirmation: "exit-code" };
/** These agents read every SNMP answer other than "on" as off, including "no such instance". */
const SNMP_SWITCH: AgentTraits = { ...SWITCH, takesOnePlug: true, reportsMissingAsOff: "outlet" };

const MISSING_AS_OFF = flag("missing_as_off", {
  mayIgnorePlug: true,
  warning:
    "With missing_as_off, even if it is false, a misspelt plug counts as a fenced node. " +
    "Remove that parameter unless machines are really removed from this device",
});

/** With `port_as_ip`, the plug is the address of the BMC, so one device can serve many nodes. */
const BMC: AgentTraits = {
  ...WITHOUT_LIST,
  addressing: "one-machine",
  variants: [flag("port_as_ip", { addressing: "plug" })],
};
/** Unlike the agents, the built-in driver reads `port_as_ip=false` as false. */
const REDFISH: AgentTraits = {
  ...BMC,
  variants: [
    { parameter: "port_as_ip", value: /^(?:1|y|yes|on|true)$/i, traits: { addressing: "plug" } },
  ],
};
/** The cycle succeeds as soon as the BMC has accepted the command. */
const IPMI: AgentTraits = { ...BMC, hasCycle: true };
const ILO_SHELL: AgentTraits = { ...BMC, falseOff: 'in every state other than "enabled"' };
const ILO_SSH: AgentTraits = { ...ILO_SHELL, hasCycle: true };

const BMCS: Agents = {
  alom: BMC,
  // Its cycle passes a pipeline to no shell, so it runs only `echo` and reports success.
  amt: { ...BMC, falseOff: "for a machine that is suspended" },
  amt_ws: { ...BMC, hasCycle: true },
  drac: BMC,
  idrac: IPMI,
  ilo: BMC,
  ilo2: BMC,
  ilo3: IPMI,
  ilo3_ssh: ILO_SSH,
  ilo4: IPMI,
  ilo4_ssh: ILO_SSH,
  ilo5: IPMI,
  ilo5_ssh: ILO_SSH,
  // Neither release has this name. It is assumed to be another alias of fence_ipmilan.
  ilo6: IPMI,
  ilo_mp: ILO_SHELL,
  ilo_ssh: ILO_SSH,
  imm: IPMI,
  ipmilan: IPMI,
  ipmilanplus: IPMI,
  // Without `systems_uri`, it switches the last system that the service lists.
  redfish: BMC,
  rsa: BMC,
  rsb: BMC,
};

const POWER_SWITCHES: Agents = {
  apc: SWITCH,
  apc_snmp: SNMP_SWITCH,
  cdu: WITHOUT_LIST,
  cyberpower_ssh: {
    ...SWITCH,
    falseOff: "for outlet 1 or 2 of a PDU with ten or more outlets, if a higher outlet is off",
  },
  eaton_snmp: { ...SWITCH, takesOnePlug: true },
  eaton_ssh: WITHOUT_LIST,
  emerson: SNMP_SWITCH,
  eps: SWITCH,
  epsr2: SWITCH,
  ipdu: SNMP_SWITCH,
  lindypdu: { ...SWITCH, takesOnePlug: true },
  netio: SWITCH,
  // Its metadata looks like that of a BMC, but the plug names the machine.
  powerman: WITHOUT_LIST,
  raritan: { ...WITHOUT_LIST, takesOnePlug: true },
  // It reads a disabled timeout as one that has already expired.
  raritan_px3: { ...WITHOUT_LIST, takesOnePlug: true, canDisableTimeouts: false },
  tripplite_snmp: SNMP_SWITCH,
  wti: SWITCH,
};

const ENCLOSURES: Agents = {
  bladecenter: { ...SWITCH, variants: [MISSING_AS_OFF] },
  cisco_ucs: {
    ...WITHOUT_LIST,
    falseOff: 'in every power state other than "on", and for a blade that is missing or mismatched',
    variants: [MISSING_AS_OFF],
  },
  // It detects the model at login. A chassis has plugs, but a DRAC 5 switches its own machine.
  drac5: { ...SWITCH, mayIgnorePlug: true },
  hds_cb: SWITCH,
  hpblade: { ...SWITCH, variants: [MISSING_AS_OFF] },
  ibmblade: SNMP_SWITCH,
  ilo_moonshot: SWITCH,
  intelmodular: SNMP_SWITCH,
};

const SUSPENDED = "for a suspended virtual machine";
/** These agents list machines by name, so `list` shows two machines with one name only once. */
const NAMESAKE = "if a stopped virtual machine has the same name as the node's";
const FENCE_VIRT: AgentTraits = {
  ...SWITCH,
  machineParameters: ["domain"],
  reportsMissingAsOff: "virtual-machine",
  canDisableTimeouts: false,
};

const HYPERVISORS: Agents = {
  // Its cycle restarts the container, and then always fails.
  docker: SWITCH,
  ibmz: { ...SWITCH, falseOff: 'in every state other than "operating" or "active"' },
  kubevirt: SWITCH,
  // It reads a disabled timeout as one that has already expired.
  ldom: { ...SWITCH, canDisableTimeouts: false },
  lpar: { ...SWITCH, falseOff: "in every state that it does not know, such as a migration" },
  // Its cycle resets the machine twice, and then always fails.
  nutanix_ahv: { ...SWITCH, falseOff: `for a paused virtual machine, and ${NAMESAKE}` },
  ovm: { ...SWITCH, falseOff: SUSPENDED },
  // Its parameter `nodename` is the Proxmox host. The cycle does not wait for the reset.
  pve: { ...SWITCH, hasCycle: true },
  rhevm: { ...SWITCH, takesOnePlug: true, falseOff: NAMESAKE },
  skalar: {
    ...WITHOUT_LIST,
    falseOff: "if the virtual machine is starting, suspended or in error, or its host is offline",
  },
  vbox: { ...SWITCH, falseOff: NAMESAKE, variants: [MISSING_AS_OFF] },
  virsh: {
    ...SWITCH,
    falseOff:
      "for every answer that it does not know: if virsh is missing or translates its output, " +
      "or the virtual machine is shutting down or suspended",
    variants: [MISSING_AS_OFF],
  },
  virt: FENCE_VIRT,
  // Its metadata looks like that of a BMC, but the plug names the machine, and `list` works.
  vmware: {
    ...SWITCH,
    falseOff: SUSPENDED,
    variants: [
      {
        parameter: "vmware_type",
        value: /^server1$/i,
        traits: { mayIgnorePlug: true, falseOff: "for a virtual machine that does not exist" },
      },
    ],
  },
  vmware_rest: { ...SWITCH, takesOnePlug: true, falseOff: `${SUSPENDED}, and ${NAMESAKE}` },
  vmware_soap: { ...SWITCH, takesOnePlug: true, falseOff: `${SUSPENDED}, and ${NAMESAKE}` },
  vmware_vcloud: { ...WITHOUT_LIST, falseOff: SUSPENDED },
  xenapi: SWITCH,
  xvm: FENCE_VIRT,
  zvmip: { ...SWITCH, mayIgnorePlug: true, falseOff: "for a guest that does not exist" },
};

const EARLY_RESET =
  "With earlyexit or warntimeout, a cycle can succeed before the instance has been reset. " +
  "Remove those parameters";

/** Some clouds shut down gracefully, but none of these agents reports off before the end. */
const CLOUDS: Agents = {
  aliyun: SWITCH,
  aws: SWITCH,
  // With network fencing, `status` reports off once the network is blocked, whatever the power.
  azure_arm: { ...SWITCH, variants: [flag("network_fencing", { effect: "isolates" })] },
  // Its `status` exits with 0 even for a stopped machine. Its `off` waits for the stop.
  ecloud: WITHOUT_STATUS,
  gce: {
    ...SWITCH,
    hasCycle: true,
    variants: [
      // A bare-metal server can only be reset, and its status is always "on".
      flag("baremetalsolution", {
        confirmation: "exit-code",
        mayIgnorePlug: true,
        hasOff: false,
        hasList: false,
      }),
      flag("earlyexit", { warning: EARLY_RESET }),
      { parameter: "warntimeout", value: /\d/, traits: { warning: EARLY_RESET } },
    ],
  },
  hetzner_cloud: SWITCH,
  // Debian 12's version has no cycle, and reboots with a verified off instead.
  ibm_powervs: { ...SWITCH, hasCycle: true },
  ibm_vpc: SWITCH,
  ironic: WITHOUT_LIST,
  openstack: { ...SWITCH, machineParameters: ["uuid"] },
};

const FABRIC: AgentTraits = { ...SWITCH, effect: "isolates", needsUnfencing: true };
const RESERVATION: AgentTraits = {
  ...FABRIC,
  machineParameters: ["key"],
  hasList: false,
  unfencesOnTarget: true,
  falseOff: "for a key that is not registered: a wrong key, or a node that was never unfenced",
};

const ISOLATORS: Agents = {
  aws_vpc_net: { ...SWITCH, effect: "isolates" },
  brocade: FABRIC,
  cisco_mds: { ...FABRIC, takesOnePlug: true, reportsMissingAsOff: "outlet" },
  // Its `list` prints interface names only, so it cannot show that an interface number exists.
  ifmib: {
    ...FABRIC,
    takesOnePlug: true,
    falseOff: "for an interface number that does not exist. Use the interface's name as the plug",
  },
  mpath: RESERVATION,
  sanbox2: FABRIC,
  // It prefers `key` to `nodename`, and `nodename` to the plug.
  scsi: { ...RESERVATION, machineParameters: ["key", "nodename"] },
};

const HEURISTIC: AgentTraits = {
  ...WITHOUT_STATUS,
  effect: "tests-condition",
  addressing: "node-name",
  hasCycle: true,
};

const WITHOUT_POWER_SWITCH: Agents = {
  // Test clusters use one such device for all nodes, so it is neither refused nor bound to one.
  dummy: {
    ...WITHOUT_LIST,
    addressing: "node-name",
    falseOff: "if its status file does not exist",
    warning:
      "fence_dummy only writes to a file, so a fenced node keeps running and can corrupt shared " +
      "data. Use it in test clusters only",
  },
  heuristics_ping: HEURISTIC,
  heuristics_resource: HEURISTIC,
  kdump: {
    ...WITHOUT_STATUS,
    effect: "observes-crash",
    addressing: "node-name",
    machineParameters: ["nodename"],
    canDisableTimeouts: false,
  },
  // Its `status` reads the message in the node's slot, which says nothing about the power.
  sbd: { ...SWITCH, confirmation: "exit-code", hasCycle: true },
};

const USE_POWER = "Use a BMC, a switched PDU or SBD instead";
const NO_FENCING: AgentTraits = { ...SWITCH, effect: "tests-condition" };

const REFUSED: Agents = {
  ack_manual: {
    ...WITHOUT_STATUS,
    effect: "tests-condition",
    addressing: "node-name",
    hasOff: false,
    canDisableTimeouts: false,
    refusal:
      "fence_ack_manual is an interactive command of an older cluster manager, not a fence " +
      "agent. Power the node off, then run `quorate fence confirm NODE`",
  },
  compute: {
    ...NO_FENCING,
    needsUnfencing: true,
    refusal:
      "fence_compute only marks a host as down in OpenStack, and the host keeps running. " +
      "Use the host's BMC, or fence_openstack for a virtual machine",
  },
  crosslink: {
    ...NO_FENCING,
    addressing: "one-machine",
    hasList: false,
    refusal:
      "fence_crosslink reports a node as off if it does not answer a ping, so after a cable " +
      `fault both nodes run the resources. ${USE_POWER}`,
  },
  evacuate: {
    ...NO_FENCING,
    refusal:
      "fence_evacuate only moves OpenStack instances away from a host, and the host keeps " +
      "running. Use the host's BMC, or fence_openstack for a virtual machine",
  },
  ovh: {
    ...WITHOUT_STATUS,
    refusal:
      "fence_ovh can neither power a server off nor read its state: its off and on are both " +
      `reboots. ${USE_POWER}`,
  },
  rcd_serial: {
    ...WITHOUT_STATUS,
    addressing: "one-machine",
    hasOff: false,
    hasCycle: true,
    refusal:
      "fence_rcd_serial pulses a reset line, and reports success even if no cable is " +
      `connected. ${USE_POWER}`,
  },
};

export const AGENT_TABLE: ReadonlyMap<string, AgentTraits> = new Map([
  ...[
    BMCS,
    POWER_SWITCHES,
    ENCLOSURES,
    HYPERVISORS,
    CLOUDS,
    ISOLATORS,
    WITHOUT_POWER_SWITCH,
    REFUSED,
  ]
    .flatMap((agents) => Object.entries(agents))
    .map(([name, traits]) => [`fence_${name}`, traits] as const),
  // The only built-in driver that is no power switch with plugs
  ["redfish", REDFISH],
]);

/** Powerman is a daemon in front of other devices, so no machine draws its power from it. */
export const PDU_AGENTS: ReadonlySet<string> = new Set(
  Object.keys(POWER_SWITCHES).flatMap((name) => (name === "powerman" ? [] : `fence_${name}`)),
);

function flag(parameter: string, traits: AgentVariant["traits"]): AgentVariant {
  return { parameter, value: FLAG_IS_GIVEN, traits };
}
