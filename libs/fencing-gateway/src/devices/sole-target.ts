/**
 * Some devices send every request to the same machine: a BMC, or a device with a fixed plug such as
 * `port=7`. Such a device may fence only the one node that is this machine.
 */
import type { NodeName } from "@quorate/core";
import type { FenceDevice, SoleTarget } from "../types.ts";
import { describeDevice } from "./device-description.ts";
import { readDeviceOptions } from "./device-options.ts";
import { sameName } from "./devices-for-node.ts";

export interface ClusterFacts {
  /** May be empty, in a CIB that no cluster has used yet. */
  readonly nodes: readonly NodeName[];
  /** True if a level of the node's fencing topology has the device. */
  readonly isInTopologyOf: (node: NodeName) => boolean;
}

/**
 * The first of these that names exactly one node decides: the host map's entry for the fixed plug;
 * the plug itself; the host list and map; the topology. If none does, and no node is listed, the
 * device's own list may still decide.
 */
export function soleTargetOf(device: FenceDevice, cluster: ClusterFacts): SoleTarget {
  const { hostMap, hostList, hostCheck, hostArgument } = readDeviceOptions(device);
  const { fixedPlug } = hostArgument;
  if (fixedPlug === null && !switchesOneMachine(device)) return { kind: "any" };
  const listed = [...new Set([...hostMap.keys(), ...hostList])];
  const nodes = cluster.nodes.length > 0 ? cluster.nodes : listed;
  const named = nodes.filter((node) => sameName(listed, node) !== null);

  const mapped = named.filter((node) => hostMap.get(sameName(listed, node)!) === fixedPlug);
  if (mapped.length === 1) return { kind: "node", node: mapped[0]! };

  const ofPlug = fixedPlug === null ? null : sameName(nodes, fixedPlug);
  if (ofPlug !== null) {
    if (named.length === 0 || named.includes(ofPlug)) return { kind: "node", node: ofPlug };
    const why = `its fixed plug is the node ${ofPlug}, but it lists ${named.join(", ")}`;
    return { kind: "unclear", why: `${why}. Correct the plug or pcmk_host_list` };
  }

  if (listed.length > 0 && named.length === 0) {
    const why = `it lists ${listed.join(", ")}, but the cluster has no such node`;
    return { kind: "unclear", why: `${why}. Correct pcmk_host_list or pcmk_host_map` };
  }
  // Such a device covers no node at all
  if (nodes.length === 0 || (listed.length === 0 && hostCheck === "static-list"))
    return { kind: "any" };

  const claimed = listed.length > 0 ? named : nodes;
  const left = claimed.length > 1 ? claimed.filter(cluster.isInTopologyOf) : claimed;
  if (left.length === 1) return { kind: "node", node: left[0]! };
  if (listed.length === 0 && hostCheck === "dynamic-list") return { kind: "any" };
  return { kind: "unclear", why: severalText(fixedPlug, claimed) };
}

/** True for a BMC, unless each request passes its address as the plug. */
export function switchesOneMachine(device: FenceDevice): boolean {
  if (describeDevice(device).addressing !== "one-machine") return false;
  return !["ip", "ipaddr"].includes(readDeviceOptions(device).hostArgument.name ?? "");
}

/** True if a plug selects the machine, unlike with a BMC or an agent that takes a node's name. */
export function hasPlugs(device: FenceDevice): boolean {
  return describeDevice(device).addressing !== "node-name" && !switchesOneMachine(device);
}

function severalText(fixedPlug: string | null, nodes: readonly NodeName[]): string {
  const names = nodes.join(", ");
  return fixedPlug === null
    ? `it controls a single machine, which could be any of ${names}. ` +
        "Configure one device per node, each with that node in pcmk_host_list"
    : `it always switches plug ${fixedPlug}, which could be any of ${names}. ` +
        "List each node's plug in pcmk_host_map and remove the fixed plug";
}
