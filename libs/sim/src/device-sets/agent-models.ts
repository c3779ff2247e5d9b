/**
 * How the agents of the random device sets really behave. This is written from the agents' source,
 * and deliberately shares nothing with the product's table of agents.
 */

export interface AgentModel {
  readonly name: string;
  /** The class under which the test counts the agent. */
  readonly class: AgentClass;
  /** What `off` does. An agent that does `nothing` still reports success. */
  readonly does: "power" | "isolation" | "crash-watch" | "test" | "nothing";
  /** True if the agent ignores the plug, and always reaches the same machine. */
  readonly isBmc?: true;
  /** True if only the device knows whether it has plugs, so the agent's name does not tell. */
  readonly looksLikeSwitch?: true;
  readonly lacksList?: true;
  readonly lacksStatus?: true;
  /** True if the agent accepts plug numbers only, although its list shows names too. */
  readonly needsNumber?: true;
  /** True if `off` blocks only a node that was unfenced before. */
  readonly needsUnfencing?: true;
  /** True if `reboot` with `method=cycle` resets the machine in one step. */
  readonly hasCycle?: true;
  /** The agent's own parameter for a fixed plug, beside `port` and `plug`. */
  readonly selector?: string;
  /** The parameters that every device of this model has. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** The actions in the metadata of an unlisted agent. */
  readonly metadata?: readonly string[] | "unreadable";
}

export const AGENT_CLASSES = [
  "power",
  "bmc",
  "isolating",
  "kdump",
  "heuristic",
  "refused",
  "plug-in",
  "unlisted power",
  "unlisted bmc",
  "unlisted isolating",
  "unlisted without status",
  "unlisted with stated effect",
  "unlisted without metadata",
] as const;
export type AgentClass = (typeof AGENT_CLASSES)[number];

const POWER = { class: "power", does: "power" } as const;
const BMC = { class: "bmc", does: "power", isBmc: true, lacksList: true } as const;
const FABRIC = { class: "isolating", does: "isolation" } as const;
const BLIND = { lacksList: true, lacksStatus: true } as const;
const HEURISTIC = { class: "heuristic", does: "test", ...BLIND } as const;
const REFUSED = { class: "refused", does: "nothing" } as const;
const ALL_ACTIONS = ["on", "off", "reboot", "status", "monitor"];

export const PDU: AgentModel = { name: "fence_apc", ...POWER };

export const AGENT_MODELS: readonly AgentModel[] = [
  PDU,
  { name: "fence_pve", ...POWER, needsNumber: true, hasCycle: true },
  { name: "fence_gce", ...POWER, hasCycle: true },
  { name: "fence_openstack", ...POWER, selector: "uuid" },
  { name: "fence_powerman", ...POWER, lacksList: true },
  { name: "fence_ipmilan", ...BMC, hasCycle: true },
  { name: "fence_redfish", ...BMC },
  { name: "fence_drac5", ...BMC, looksLikeSwitch: true },
  { name: "fence_ifmib", ...FABRIC },
  { name: "fence_mpath", ...FABRIC, needsUnfencing: true, lacksList: true, selector: "key" },
  { name: "fence_azure_arm", ...FABRIC, parameters: { "network-fencing": "on" } },
  { name: "fence_kdump", class: "kdump", does: "crash-watch", ...BLIND },
  { name: "fence_heuristics_ping", ...HEURISTIC },
  { name: "fence_heuristics_acme", ...HEURISTIC, metadata: ALL_ACTIONS },
  { name: "fence_crosslink", ...REFUSED, isBmc: true, lacksList: true },
  { name: "fence_compute", ...REFUSED },
  { name: "fence_ovh", ...REFUSED, ...BLIND },
  { name: "external/libvirt", class: "plug-in", does: "power", lacksStatus: true },
  { name: "fence_acme_pdu", class: "unlisted power", does: "power", metadata: ALL_ACTIONS },
  {
    name: "fence_acme_bmc",
    ...BMC,
    class: "unlisted bmc",
    looksLikeSwitch: true,
    metadata: ALL_ACTIONS,
  },
  {
    name: "fence_acme_port",
    class: "unlisted isolating",
    does: "isolation",
    metadata: ["on", "off", "status", "monitor"],
  },
  {
    name: "fence_acme_san",
    class: "unlisted isolating",
    does: "isolation",
    needsUnfencing: true,
    metadata: ALL_ACTIONS,
  },
  {
    name: "fence_acme_mail",
    class: "unlisted without status",
    does: "nothing",
    lacksStatus: true,
    metadata: ["on", "off", "reboot", "monitor"],
  },
  {
    name: "fence_acme_relay",
    class: "unlisted with stated effect",
    does: "power",
    lacksStatus: true,
    parameters: { quorate_effect: "ends-boot" },
    metadata: ["on", "off", "reboot", "monitor"],
  },
  {
    name: "fence_acme_script",
    class: "unlisted without metadata",
    does: "power",
    metadata: "unreadable",
  },
];
