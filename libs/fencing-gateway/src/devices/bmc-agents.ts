/**
 * Fence agents that drive the BMC (management board) of a single machine. These agents have no
 * plugs and no `list` action, and their `status` reports that machine's power whichever node is the
 * target. Source: the meta-data of ClusterLabs/fence-agents, which offers `port_as_ip` for these
 * agents.
 */
const BOARDS: readonly string[] = [
  "alom",
  "amt",
  "amt_ws",
  "drac",
  "idrac",
  "ilo",
  "ilo2",
  "ilo3",
  "ilo3_ssh",
  "ilo4",
  "ilo4_ssh",
  "ilo5",
  "ilo5_ssh",
  "ilo6",
  "ilo_mp",
  "ilo_ssh",
  "imm",
  "ipmilan",
  "ipmilanplus",
  "redfish",
  "rsa",
  "rsb",
];

const AGENTS: ReadonlySet<string> = new Set(BOARDS.map((board) => `fence_${board}`));

export function switchesOneMachine(agent: string): boolean {
  return AGENTS.has(agent);
}
