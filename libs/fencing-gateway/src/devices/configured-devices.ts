/**
 * Finds the fence devices in a CIB: primitives of class stonith, including those inside groups and
 * clones. Adds to each what the rest of the CIB says about it.
 */
import {
  type XmlElement,
  attribute,
  child,
  descendants,
  findById,
  memoized,
  plainParameters,
} from "@quorate/cib";
import { type AgentReadings, publishedReadings } from "../agents/agent-readings.ts";
import type { DeviceContext, FenceDevice } from "../types.ts";
import { clusterNodes, isTwoNodeCib, nameOfNode } from "./cluster-nodes.ts";
import {
  CONFIRMATION_PARAMETER,
  CYCLE_PARAMETER,
  describeDevice,
  hasCustomReboot,
  needsReading,
} from "./device-description.ts";
import { readDeviceOptions } from "./device-options.ts";
import { nodesBannedFrom } from "./device-placement.ts";
import { sameName } from "./devices-for-node.ts";
import { configuredLevels } from "./fencing-topology.ts";
import { isDisabled } from "./is-disabled.ts";
import { soleTargetOf } from "./sole-target.ts";
import { unfencingDevices } from "./unfencing-devices.ts";

export interface ConfiguredDevice {
  readonly device: FenceDevice;
  /** The device's primitive element in the CIB. */
  readonly element: XmlElement;
  readonly isEnabled: boolean;
}

/** Returns the enabled fence devices. `readings` replaces those that the nodes have published. */
export function fenceDevices(root: XmlElement, readings?: AgentReadings): readonly FenceDevice[] {
  return configuredDevices(root, readings).flatMap((one) => (one.isEnabled ? one.device : []));
}

/** Returns the fence devices that an administrator has disabled. */
export function disabledDevices(root: XmlElement): readonly FenceDevice[] {
  return configuredDevices(root).flatMap((one) => (one.isEnabled ? [] : one.device));
}

/** Returns all fence devices, including disabled ones. */
export function allFenceDevices(root: XmlElement): readonly FenceDevice[] {
  return configuredDevices(root).map(({ device }) => device);
}

/** Returns all fence devices as the cluster uses them, in CIB order. */
export function configuredDevices(
  root: XmlElement,
  readings?: AgentReadings,
): readonly ConfiguredDevice[] {
  const written = writtenDevices(root);
  const known = readings ?? (agentsToRead(root).length > 0 ? publishedReadings(root) : undefined);
  return written.map((one) => {
    const reading = known?.get(one.device.agent);
    const device = reading === undefined ? one.device : withContext(one.device, { reading });
    return { ...one, device: forGateway(device, root) };
  });
}

/** Returns the agents whose metadata describes a configured device. */
export function agentsToRead(root: XmlElement): readonly string[] {
  const devices = writtenDevices(root).filter(({ device }) => needsReading(device));
  return [...new Set(devices.map(({ device }) => device.agent))];
}

/** Returns all fence devices with their parameters as written, and without readings. */
export function writtenDevices(root: XmlElement): readonly ConfiguredDevice[] {
  const configuration = child(root, "configuration");
  return configuration === null ? [] : devicesIn(configuration);
}

const devicesIn = memoized((configuration): readonly ConfiguredDevice[] => {
  const root = { name: "cib", attributes: {}, children: [configuration], place: null };
  const resources = child(configuration, "resources");
  const elements = resources === null ? [] : [...descendants(resources)];
  const found = elements.flatMap((element) => readDevice(root, element) ?? []);
  if (found.length === 0) return [];
  const unfencing = unfencingDevices(root);
  const nodes = clusterNodes(root).map(nameOfNode);
  return found.map(({ device, element }) => {
    const isInTopologyOf = (node: string): boolean =>
      configuredLevels(root, node)?.some((ids) => ids.includes(device.id)) === true;
    const soleTarget = soleTargetOf(device, { nodes, isInTopologyOf });
    const bannedFrom = nodesBannedFrom(root, element, nodes);
    const asksStatus = readDeviceOptions(device).hostCheck === "status";
    const users = asksStatus ? nodes.filter(isInTopologyOf) : [];
    const context: DeviceContext = {
      ...(users.length === 1 ? { inTopologyOf: users[0]! } : {}),
      ...(unfencing.has(element) ? { providesUnfencing: true } : {}),
      ...(soleTarget.kind === "any" ? {} : { soleTarget }),
      ...(bannedFrom.length === 0 ? {} : { bannedFrom }),
    };
    const isEnabled = !isDisabled(root, device.id);
    return { device: withContext(device, context), element, isEnabled };
  });
});

function withContext(device: FenceDevice, more: DeviceContext): FenceDevice {
  if (Object.keys(more).length === 0) return device;
  return { ...device, context: { ...device.context, ...more } };
}

/** A gateway gets no context, so the consequences of the context are added as parameters. */
function forGateway(device: FenceDevice, root: XmlElement): FenceDevice {
  const { context, ...plain } = device;
  const { effect, confirmation, isCycle } = describeDevice(device);
  const parameters = { ...device.parameters };
  // The fenced machine may still be running, so the "on" half of a reboot must not restore its
  // access. Nothing is known yet about an agent that no node could run.
  const staysOff = effect === "isolates" || context?.reading === "unavailable";
  if (context?.providesUnfencing === true || (staysOff && !hasCustomReboot(device)))
    parameters["pcmk_reboot_action"] = "off";
  if (confirmation !== describeDevice(plain).confirmation)
    parameters[CONFIRMATION_PARAMETER] = confirmation;
  if (isCycle && isTwoNodeCib(root)) parameters[CYCLE_PARAMETER] = "false";
  const { hostCheck, hostMap, hostList, hostArgument } = readDeviceOptions(device);
  const sole = context?.soleTarget;
  // Name the node if only the topology does
  const names = [...hostMap.keys(), ...hostList, hostArgument.fixedPlug ?? ""];
  if (sole?.kind === "node" && sameName(names, sole.node) === null) {
    parameters["pcmk_host_list"] = sole.node;
    parameters["pcmk_host_check"] ||= hostCheck;
  } else if (context?.inTopologyOf !== undefined && hostMap.size + hostList.length === 0) {
    parameters["pcmk_host_list"] = context.inTopologyOf;
  }
  return { ...device, parameters };
}

function readDevice(
  root: XmlElement,
  primitive: XmlElement,
): Omit<ConfiguredDevice, "isEnabled"> | null {
  if (primitive.name !== "primitive") return null;
  const template = templateOf(root, primitive);
  if (attribute(template, "class") !== "stonith") return null;
  const owners = template === primitive ? [primitive] : [template, primitive];
  const device = {
    id: attribute(primitive, "id") ?? "",
    agent: attribute(template, "type") ?? "",
    parameters: plainParameters(root, owners),
  };
  return { device, element: primitive };
}

/**
 * Returns the element that holds class and type: the primitive's template if it has one, else the
 * primitive.
 */
function templateOf(root: XmlElement, primitive: XmlElement): XmlElement {
  const name = attribute(primitive, "template");
  return (name === null ? null : findById(root, name)) ?? primitive;
}
