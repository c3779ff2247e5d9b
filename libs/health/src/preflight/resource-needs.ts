/**
 * The requirements that a CIB's resources place on the machines that may run them. Contains no
 * secrets.
 */
import {
  type Cib,
  type XmlElement,
  agentName,
  attribute,
  child,
  children,
  configurationOf,
  definitionsOf,
  isSecretName,
  plainParameters,
} from "@quorate/cib";
import { allFenceDevices, builtInDeviceParameters } from "@quorate/fencing-gateway";
import { type AllowedNodes, allowedNodesOf } from "./allowed-nodes.ts";
import { prerequisitesIn } from "./prerequisites.ts";

export interface PreflightNeeds {
  readonly nodes: readonly NodeNeed[];
  readonly agents: readonly AgentNeed[];
  /** The fence agents that are not built in, such as `fence_ipmilan`. */
  readonly fenceAgents: readonly string[];
  /** The devices of those agents. */
  readonly fenceDevices: readonly FenceDeviceNeed[];
  /** Paths of alert agents. */
  readonly alertAgents: readonly string[];
  readonly devices: readonly ResourceNeed[];
  readonly volumeGroups: readonly ResourceNeed[];
  readonly drbd: readonly ResourceNeed[];
  readonly addresses: readonly AddressNeed[];
}

/** A member of the cluster. */
export interface NodeNeed {
  readonly name: string;
  /** The configured IP address or host name, or null if there is none. */
  readonly address: string | null;
  /** True for a node that votes but runs no resources. */
  readonly isWitness: boolean;
}

/**
 * One requirement of a resource. `name` is the required agent, device or address, as written in the
 * CIB.
 */
export interface ResourceNeed extends AllowedNodes {
  readonly resource: string;
  readonly name: string;
  /** True if the disk or interface may appear only when another resource starts. */
  readonly isMade?: boolean;
}

export interface AgentNeed extends ResourceNeed {
  readonly standard: string;
  readonly provider: string | null;
  readonly type: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** True if the resource may run on several nodes at once. */
  readonly isCloned: boolean;
  /** Set if rules select the parameters, which may then differ from `parameters` on any node. */
  readonly hasRules?: true;
}

export interface FenceDeviceNeed {
  readonly id: string;
  readonly agent: string;
  /** The names of the parameters that it sets. */
  readonly parameters: readonly string[];
  /** The nodes that never use it. */
  readonly notOn: readonly string[];
}

export interface AddressNeed extends ResourceNeed {
  /** The configured interface, or null to use the interface in the address's network. */
  readonly nic: string | null;
}

/** Extracts the requirements from a CIB. Each list is in CIB order, with one entry per resource. */
export function preflightNeeds(
  cib: Cib,
  nodes: readonly NodeNeed[],
  agents: readonly AgentNeed[] = [...agentNeeds(cib)],
): PreflightNeeds {
  const configuration = configurationOf(cib.root);
  const alerts = children(configuration, "alerts").flatMap((one) => children(one, "alert"));
  const volumeGroups = named(agents, /^LVM(?:-activate)?$/, ["vgname", "volgrpname"]);
  const drbd = named(agents, /^drbd$/, ["drbd_resource"]);
  const makers = agents.filter(({ type }) => MAKERS.test(type));
  const fencing = allFenceDevices(cib.root).filter(
    ({ agent }) => builtInDeviceParameters(agent) === null,
  );
  const makesInterfaces = agents.some(({ type }) => type.startsWith("iface-"));
  let prerequisitesOf: ReturnType<typeof prerequisitesIn> | undefined;
  const awaitsDevice = ({ resource, name }: ResourceNeed): boolean => {
    // A clone runs on the standby already
    prerequisitesOf ??= prerequisitesIn(
      cib,
      agents.filter(({ isCloned }) => !isCloned),
    );
    // A label, a UUID or a volume group may be on any disk
    const path = name.startsWith("/") ? name : "/dev/disk";
    return prerequisitesOf(resource).some(({ mayCreate }) => mayCreate?.(path));
  };
  return {
    nodes,
    agents,
    fenceAgents: [...new Set(fencing.map(({ agent }) => agent))],
    fenceDevices: fencing.map(({ id, agent, parameters, context }) => {
      return { id, agent, parameters: Object.keys(parameters), notOn: context?.bannedFrom ?? [] };
    }),
    alertAgents: [...new Set(alerts.flatMap((alert) => attribute(alert, "path") ?? []))],
    devices: named(agents, /^(?:Filesystem(?:-qla-monitor)?|iSCSILogicalUnit)$/, ["device", "path"])
      .filter(({ name }) => DEVICE.test(name))
      .map((need) => ({
        ...need,
        isMade: isMade(need.name, volumeGroups, makers) || awaitsDevice(need),
      })),
    volumeGroups: volumeGroups.map((need) => ({
      ...need,
      isMade: makers.length > 0 || awaitsDevice(need),
    })),
    drbd,
    // Skip cloned addresses, which are meant to be on all nodes at once.
    addresses: named(
      agents.filter(({ isCloned }) => !isCloned),
      /^IPaddr2?$/,
      ["ip"],
    ).map((need) => {
      const { parameters } = agents.find(({ resource }) => resource === need.resource)!;
      const nic = parameters["nic"]?.replace(/:.*$/, "") || null;
      return { ...need, nic, isMade: makesInterfaces };
    }),
  };
}

/** Computes each need only when it is taken, so that the caller can pause. */
export function* agentNeeds(cib: Cib): Iterable<AgentNeed> {
  for (const one of children(configurationOf(cib.root), "resources")) yield* agentsIn(cib, one, []);
}

/** Matches block devices, but not bind-mount directories or network exports. */
const DEVICE = /^(?:\/dev\/|(?:UUID|LABEL|PARTUUID|PARTLABEL)=)/;
/** Agents that create block devices when they start. */
const MAKERS = /^(?:drbd|iscsi|mdraid|Raid1|ZFS|zfs|crypt|AoEtarget|rbd|nvmet.*)$/;

function isMade(
  name: string,
  volumeGroups: readonly ResourceNeed[],
  makers: readonly AgentNeed[],
): boolean {
  if (makers.length > 0 && !/^\/dev\/(?:sd|vd|xvd|nvme)/.test(name)) return true;
  return volumeGroups.some(({ name: group }) => {
    const mapped = `/dev/mapper/${group.replaceAll("-", "--")}-`;
    return name.startsWith(`/dev/${group}/`) || name.startsWith(mapped);
  });
}

/** `around` holds the enclosing groups and clones. */
function* agentsIn(
  cib: Cib,
  parent: XmlElement,
  around: readonly XmlElement[],
): Iterable<AgentNeed> {
  for (const one of children(parent)) {
    const need = one.name === "primitive" ? agentOf(cib, one, around) : null;
    if (need !== null) yield need;
    const isCollective = ["group", "clone", "master", "bundle"].includes(one.name);
    if (isCollective) yield* agentsIn(cib, one, [...around, one]);
  }
}

function agentOf(cib: Cib, element: XmlElement, around: readonly XmlElement[]): AgentNeed | null {
  const ids = [...around, element].map((one) => attribute(one, "id") ?? "");
  const [definition = element] = definitionsOf(cib.root, [element]);
  const standard = attribute(definition, "class") ?? "";
  const type = attribute(definition, "type") ?? "";
  if (standard === "stonith" || type === "") return null;
  const owners = definition === element ? [element] : [definition, element];
  const parameters = Object.entries(plainParameters(cib.root, owners));
  const hasRules = owners
    .flatMap((owner) => children(owner, "instance_attributes"))
    .some((set) => child(set, "rule") !== null);
  return {
    resource: attribute(element, "id") ?? "",
    name: agentName(definition),
    standard,
    provider: attribute(definition, "provider"),
    type,
    parameters: Object.fromEntries(parameters.filter(([name]) => !isSecretName(name))),
    isCloned: around.some(({ name }) => name !== "group"),
    ...(hasRules ? { hasRules } : {}),
    ...allowedNodesOf(cib, ids),
  };
}

/**
 * Returns one requirement for each OCF resource whose agent type matches `types`. The requirement's
 * name is the value of the first parameter in `names` that the resource sets.
 */
function named(
  agents: readonly AgentNeed[],
  types: RegExp,
  names: readonly string[],
): readonly ResourceNeed[] {
  return agents.flatMap(({ standard, type, parameters, resource, onlyOn, notOn, hasRules }) => {
    const name = names.flatMap((one) => parameters[one] ?? [])[0]?.trim() ?? "";
    const isOne = standard === "ocf" && types.test(type) && name !== "" && hasRules !== true;
    return isOne ? [{ resource, name, onlyOn, notOn }] : [];
  });
}
