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
  definitionsOf,
  isSecretName,
  plainParameters,
} from "@quorate/cib";
import { allFenceDevices, builtInDeviceParameters } from "@quorate/fencing-gateway";
import { type AllowedNodes, allowedNodesOf } from "./allowed-nodes.ts";

export interface PreflightNeeds {
  readonly nodes: readonly NodeNeed[];
  readonly agents: readonly AgentNeed[];
  /** The fence agents that are not built in, such as `fence_ipmilan`. */
  readonly fenceAgents: readonly string[];
  /** The devices of those agents. Absent in requests from older versions. */
  readonly fenceDevices?: readonly FenceDeviceNeed[];
  /** Paths of alert agents. Absent in requests from older versions. */
  readonly alertAgents?: readonly string[];
  readonly devices: readonly DeviceNeed[];
  readonly volumeGroups: readonly DefinitionNeed[];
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

export interface DefinitionNeed extends ResourceNeed {
  /** True if its disks may appear only when another resource starts. */
  readonly isMade?: boolean;
}

export interface DeviceNeed extends ResourceNeed {
  /** True if another resource creates the device on start, so the device need not exist yet. */
  readonly isMade: boolean;
}

export interface AddressNeed extends ResourceNeed {
  /** The configured interface, or null to use the interface in the address's network. */
  readonly nic: string | null;
  /** True if another resource may create the interface. */
  readonly isMade?: boolean;
}

/** Extracts the requirements from a CIB. Each list is in CIB order, with one entry per resource. */
export function preflightNeeds(cib: Cib, nodes: readonly NodeNeed[]): PreflightNeeds {
  const agents = agentsOf(cib);
  const volumeGroups = named(agents, /^LVM(?:-activate)?$/, ["vgname", "volgrpname"]);
  const drbd = named(agents, /^drbd$/, ["drbd_resource"]);
  const makers = agents.filter(({ type }) => MAKERS.test(type));
  const fencing = allFenceDevices(cib.root).filter(
    ({ agent }) => builtInDeviceParameters(agent) === null,
  );
  const makesInterfaces = agents.some(({ type }) => type.startsWith("iface-"));
  return {
    nodes,
    agents,
    fenceAgents: [...new Set(fencing.map(({ agent }) => agent))],
    fenceDevices: fencing.map(({ id, agent, parameters, context }) => {
      return { id, agent, parameters: Object.keys(parameters), notOn: context?.bannedFrom ?? [] };
    }),
    alertAgents: alertAgentsOf(cib),
    devices: named(agents, /^(?:Filesystem|iSCSILogicalUnit)$/, ["device", "path"])
      .filter(({ name }) => DEVICE.test(name))
      .map((need) => ({ ...need, isMade: isMade(need.name, volumeGroups, makers) })),
    volumeGroups: volumeGroups.map((need) => ({ ...need, isMade: makers.length > 0 })),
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

function alertAgentsOf({ root }: Cib): readonly string[] {
  const configuration = child(root, "configuration");
  const section = configuration === null ? null : child(configuration, "alerts");
  const alerts = section === null ? [] : children(section, "alert");
  return [...new Set(alerts.flatMap((alert) => attribute(alert, "path") ?? []))];
}

function agentsOf(cib: Cib): readonly AgentNeed[] {
  const { root } = cib;
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  return resources === null ? [] : primitivesIn(resources, []).flatMap((one) => agentOf(cib, one));
}

interface Primitive {
  readonly element: XmlElement;
  /** The ids of the primitive and of its enclosing groups and clones. */
  readonly ids: readonly string[];
  readonly isCloned: boolean;
}

function primitivesIn(element: XmlElement, around: readonly string[]): readonly Primitive[] {
  return children(element).flatMap((one) => {
    const ids = [...around, attribute(one, "id") ?? ""];
    if (one.name === "primitive") return [{ element: one, ids, isCloned: false }];
    if (!["group", "clone", "master", "bundle"].includes(one.name)) return [];
    const inner = primitivesIn(one, ids);
    return one.name === "group" ? inner : inner.map((each) => ({ ...each, isCloned: true }));
  });
}

function agentOf(cib: Cib, { element, ids, isCloned }: Primitive): readonly AgentNeed[] {
  const [definition = element] = definitionsOf(cib.root, [element]);
  const standard = attribute(definition, "class") ?? "";
  const type = attribute(definition, "type") ?? "";
  if (standard === "stonith" || type === "") return [];
  const owners = definition === element ? [element] : [definition, element];
  const parameters = Object.entries(plainParameters(cib.root, owners));
  const hasRules = owners
    .flatMap((owner) => children(owner, "instance_attributes"))
    .some((set) => child(set, "rule") !== null);
  return [
    {
      resource: attribute(element, "id") ?? "",
      name: agentName(definition),
      standard,
      provider: attribute(definition, "provider"),
      type,
      parameters: Object.fromEntries(parameters.filter(([name]) => !isSecretName(name))),
      isCloned,
      ...(hasRules ? { hasRules } : {}),
      ...allowedNodesOf(cib, ids),
    },
  ];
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
