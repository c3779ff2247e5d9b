/**
 * Warnings about the fence devices of a valid CIB: devices that can never be used, and devices that
 * may fence the wrong machine. The warnings are shown at configuration time, because it is too late
 * once a node must be fenced.
 */
import { type XmlElement, clusterValue, makeCib } from "@quorate/cib";
import type { Issue, NodeName } from "@quorate/core";
import type { AgentReadings } from "../agents/agent-readings.ts";
import type { FenceDevice } from "../types.ts";
import { agentProblems } from "./agent-capability-warnings.ts";
import { clusterNodes, nameOfNode } from "./cluster-nodes.ts";
import { type ConfiguredDevice, configuredDevices } from "./configured-devices.ts";
import { describeDevice } from "./device-description.ts";
import { deviceIssue, nodeWarning } from "./device-issue.ts";
import { type DeviceOptions, readDeviceOptions } from "./device-options.ts";
import { placementProblems } from "./device-placement.ts";
import { sameName } from "./devices-for-node.ts";
import { fencePlan } from "./fence-plan.ts";
import { fencingGap, fencingGapText } from "./fencing-gap.ts";
import { sharedOutlets } from "./shared-outlets.ts";

/**
 * Returns warnings about nodes, then about devices, each in CIB order. Returns none if fencing is
 * disabled. `readings` replaces those that the nodes have published.
 */
export function fencingWarnings(
  root: XmlElement,
  readings?: AgentReadings,
  witnesses: readonly NodeName[] = [],
): Issue[] {
  const configured = isFencingEnabled(root) ? configuredDevices(root, readings) : [];
  if (configured.length === 0) return [];
  const cib = makeCib(root);
  const nodes = clusterNodes(root);
  const names = nodes.map(nameOfNode);
  const devices = configured.flatMap((one) => (one.isEnabled ? one.device : []));
  const disabled = configured.flatMap((one) => (one.isEnabled ? [] : one.device));
  const shared = sharedOutlets(configured, names);
  const isPlanned = (device: FenceDevice): boolean =>
    names.some((target) => fencePlan({ cib, target, devices }).flat(2).includes(device));
  const problemsOf = ({ device, element, isEnabled }: ConfiguredDevice): readonly string[] => {
    const never = whyNeverUsed(device, names);
    if (never !== null) return [`is never used: ${never}`];
    const isCondition = describeDevice(device).effect === "tests-condition";
    if (isCondition && isEnabled && names.length > 0 && !isPlanned(device)) return [LONE_CONDITION];
    return [
      ...plugProblems(readDeviceOptions(device)),
      ...shared.filter((one) => one.element === element).map(({ text }) => text),
      ...agentProblems(device),
      ...placementProblems(root, { device, element }, names),
    ];
  };
  const nodeWarnings = nodes.flatMap((node) => {
    const target = nameOfNode(node);
    if (witnesses.includes(target)) return [];
    const gap = fencingGap({ cib, target, devices, disabled });
    return gap === null ? [] : nodeWarning(node, fencingGapText(target, gap));
  });
  const deviceWarnings = configured.flatMap((one) =>
    problemsOf(one).map((problem) => deviceIssue("warning", one.element, problem)),
  );
  return [...nodeWarnings, ...deviceWarnings];
}

export function fenceableNodes(root: XmlElement): readonly NodeName[] {
  if (!isFencingEnabled(root)) return [];
  const cib = makeCib(root);
  const devices = configuredDevices(root).flatMap((one) => (one.isEnabled ? one.device : []));
  const names = clusterNodes(root).map(nameOfNode);
  return names.filter((target) => fencingGap({ cib, target, devices, disabled: [] }) === null);
}

const LONE_CONDITION =
  "is never used: it only tests a condition, which is no fencing. " +
  "Put it in a level of fencing-topology, before a device that switches the node";

const BMC_WITHOUT_HOSTS =
  "it controls a single machine, but no node is named. Add the node to pcmk_host_list";

/**
 * True for a BMC device whose configuration names no node. We do not assume that the BMC belongs to
 * the only node without a device: a wrong guess would power off a healthy machine and count the
 * lost node as fenced.
 */
function isBmcWithoutHosts(device: FenceDevice, options: DeviceOptions): boolean {
  const isBmc = describeDevice(device).addressing === "one-machine";
  return isBmc && options.hostCheck !== "none" && namedNodes(options).length === 0;
}

export function isFencingEnabled(root: XmlElement): boolean {
  return clusterValue(makeCib(root), "stonith-enabled");
}

function whyNeverUsed(device: FenceDevice, nodes: readonly NodeName[]): string | null {
  const options = readDeviceOptions(device);
  const sole = device.context?.soleTarget;
  if (sole?.kind === "unclear") return sole.why;
  if (isBmcWithoutHosts(device, options)) return BMC_WITHOUT_HOSTS;
  if (options.hostCheck !== "static-list") return null;
  const named = namedNodes(options);
  if (named.length === 0) {
    return "pcmk_host_check=static-list, and neither pcmk_host_list nor pcmk_host_map names a node";
  }
  if (nodes.length === 0 || named.some((name) => sameName(nodes, name) !== null)) return null;
  return `it lists ${named.join(", ")}, but the cluster has no such node`;
}

/** Warns if the device's fixed plug (such as `port=7`) contradicts the host map. */
function plugProblems({ hostArgument: { fixedPlug }, hostMap }: DeviceOptions): readonly string[] {
  const mapped = [...hostMap.values()].find((plug) => plug !== fixedPlug);
  if (fixedPlug === null || mapped === undefined) return [];
  return [`switches the fixed plug ${fixedPlug} and ignores plug ${mapped} in pcmk_host_map`];
}

function namedNodes({ hostMap, hostList }: DeviceOptions): readonly NodeName[] {
  return [...new Set([...hostMap.keys(), ...hostList])];
}
