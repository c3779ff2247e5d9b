/**
 * Warnings about the fence devices of a valid CIB: devices that can never be used, and devices that
 * may fence the wrong machine. The warnings are shown at configuration time, because it is too late
 * once a node must be fenced.
 */
import { type XmlElement, attribute, clusterValue, isSelfFencing, makeCib } from "@quorate/cib";
import type { Issue, NodeName } from "@quorate/core";
import {
  type AgentActions,
  NO_DECLARED_ACTIONS,
  agentProblems,
} from "./agent-capability-warnings.ts";
import { clusterNodes, nameOfNode } from "./cluster-nodes.ts";
import { type ConfiguredDevice, configuredDevices } from "./configured-devices.ts";
import { type DeviceOptions, readDeviceOptions } from "./device-options.ts";
import { placementProblems } from "./device-placement.ts";
import { disabledDevicesGap } from "./disabled-device-warning.ts";
import { switchesOneMachine } from "./bmc-agents.ts";
import { sharedOutlets } from "./shared-outlets.ts";
import { devicesFor, hasDynamicHosts, sameName } from "./devices-for-node.ts";
import type { FenceDevice } from "../types.ts";

/**
 * Returns warnings about nodes, then about devices, each in CIB order. Returns none if fencing is
 * disabled. `declared` holds the actions of the agents whose meta-data could be read.
 */
export function fencingWarnings(
  root: XmlElement,
  declared: AgentActions = NO_DECLARED_ACTIONS,
): Issue[] {
  if (!isFencingEnabled(root)) return [];
  const nodes = clusterNodes(root);
  const names = nodes.map(nameOfNode);
  const configured = configuredDevices(root);
  const devices = configured.map(({ device }) => device);
  const shared = sharedOutlets(configured, names);
  const problemsOf = (one: ConfiguredDevice): readonly string[] => {
    const { device, element } = one;
    const options = readDeviceOptions(device);
    const never = isBmcWithoutHosts(device, options)
      ? BMC_WITHOUT_HOSTS
      : whyNeverUsed(options, names);
    if (never !== null) return [`is never used: ${never}`];
    return [
      ...plugProblems(options, names),
      ...shared.filter((one) => one.element === element).map(({ text }) => text),
      ...agentProblems(device, declared),
      ...placementProblems(root, { device, element }, names),
    ];
  };
  const deviceWarnings = configured.flatMap((one) =>
    problemsOf(one).map((problem) =>
      issueAt(one.element, "resources//primitive", `fence device ${one.device.id} ${problem}`),
    ),
  );
  // A device with a dynamic host list may cover any node, so if such a device exists, no node
  // counts as uncovered.
  const isUncovered = (element: XmlElement): boolean =>
    !devices.some((device) => hasDynamicHosts(device)) &&
    devicesFor(nameOfNode(element), devices).length === 0 &&
    !isSelfFencing(root, nameOfNode(element));
  const uncovered = nodes.filter(isUncovered);
  // If there are no devices at all, skip the per-node warnings.
  if (configured.length === 0) return deviceWarnings;
  return [
    ...uncovered.map(uncoveredNodeWarning),
    ...nodes.flatMap((node) => disabledGap(root, node)),
    ...deviceWarnings,
  ];
}

function disabledGap(root: XmlElement, node: XmlElement): Issue[] {
  const gap = disabledDevicesGap(makeCib(root), nameOfNode(node));
  return gap === null ? [] : [issueAt(node, "nodes/node", gap)];
}

const BMC_WITHOUT_HOSTS =
  "it controls a single machine, but no node is named. Add the node to pcmk_host_list";

/**
 * True for a BMC device whose configuration names no node. We do not assume that the BMC belongs to
 * the only node without a device: a wrong guess would power off a healthy machine and count the
 * lost node as fenced.
 */
function isBmcWithoutHosts({ agent }: FenceDevice, options: DeviceOptions): boolean {
  const { hostCheck, hostMap, hostList } = options;
  return switchesOneMachine(agent) && hostCheck !== "none" && hostMap.size + hostList.length === 0;
}

function uncoveredNodeWarning(element: XmlElement): Issue {
  const message =
    `no fence device can fence ${nameOfNode(element)}. ` +
    "If it is lost, its resources do not start elsewhere. " +
    "Add it to pcmk_host_map or pcmk_host_list of the device that controls its power";
  return issueAt(element, "nodes/node", message);
}

export function isFencingEnabled(root: XmlElement): boolean {
  return clusterValue(makeCib(root), "stonith-enabled");
}

function whyNeverUsed(options: DeviceOptions, nodes: readonly NodeName[]): string | null {
  const { hostCheck } = options;
  if (hostCheck !== "static-list") return null;
  const named = namedNodes(options);
  if (named.length === 0) {
    return "pcmk_host_check=static-list, and neither pcmk_host_list nor pcmk_host_map names a node";
  }
  if (nodes.length === 0 || named.some((name) => sameName(nodes, name) !== null)) return null;
  return `it lists ${named.join(", ")}, but the cluster has no such node`;
}

/**
 * Warns if the device's fixed plug (such as `port=7`) is used for several nodes or contradicts the
 * host map.
 */
function plugProblems(options: DeviceOptions, nodes: readonly NodeName[]): readonly string[] {
  const { fixedPlug } = options.hostArgument;
  if (fixedPlug === null) return [];
  const fed = options.hostCheck === "none" ? nodes : namedNodes(options);
  if (fed.length > 1) {
    return [
      `always switches plug ${fixedPlug}, whichever of ${fed.join(", ")} is the target, ` +
        "so it may power off the wrong node. " +
        "List each node's plug in pcmk_host_map and remove the fixed plug",
    ];
  }
  const mapped = [...options.hostMap.values()].find((plug) => plug !== fixedPlug);
  if (mapped === undefined) return [];
  return [`switches the fixed plug ${fixedPlug} and ignores plug ${mapped} in pcmk_host_map`];
}

function namedNodes({ hostMap, hostList }: DeviceOptions): readonly NodeName[] {
  return [...new Set([...hostMap.keys(), ...hostList])];
}

function issueAt(element: XmlElement, path: string, message: string): Issue {
  const id = attribute(element, "id");
  return {
    severity: "warning",
    path: `/cib/configuration/${path}${id === null ? "" : `[@id="${id}"]`}`,
    place: element.place,
    message,
  };
}
