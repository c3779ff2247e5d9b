/**
 * Detects nodes that are configured on the same outlet. Fencing one such node would power off the
 * other node, either in addition to the target or instead of it.
 */
import { type XmlElement, isTrue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { clusterNodes, nameOfNode } from "./cluster-nodes.ts";
import { type ConfiguredDevice, configuredDevices } from "./configured-devices.ts";
import { isSwitch } from "./device-description.ts";
import { readDeviceOptions } from "./device-options.ts";
import { mayFence, nameAt, plugFor } from "./devices-for-node.ts";
import type { FencingGap } from "./fencing-gap.ts";
import { switchesOneMachine } from "./sole-target.ts";
import type { FenceDevice } from "../types.ts";

export interface DeviceProblem {
  /** The XML element of the device that the warning is about. */
  readonly element: XmlElement;
  readonly device: FenceDevice;
  readonly text: string;
  /** Every node on the outlet, with the device that switches it there. */
  readonly users: readonly { readonly node: NodeName; readonly device: string }[];
}

/** Returns the outlets that the enabled devices switch for more than one node. */
export function sharedOutletsOf(
  root: XmlElement,
): readonly (FencingGap & Pick<DeviceProblem, "users">)[] {
  const enabled = configuredDevices(root).filter(({ isEnabled }) => isEnabled);
  return sharedOutlets(enabled, clusterNodes(root).map(nameOfNode)).map(
    ({ device, text, users }) => {
      const end = text.lastIndexOf(". ");
      return { cause: `${device.id} ${text.slice(0, end)}`, remedy: text.slice(end + 2), users };
    },
  );
}

/** Records that a node is configured on an outlet of a device. */
interface Feed {
  readonly configured: ConfiguredDevice;
  readonly node: NodeName;
  /** Null for a BMC, which has no outlets. */
  readonly outlet: string | null;
}

/** Returns one warning per shared outlet, attached to the device that comes later in the CIB. */
export function sharedOutlets(
  devices: readonly ConfiguredDevice[],
  nodes: readonly NodeName[],
): readonly DeviceProblem[] {
  const byOutlet = new Map<string, Feed[]>();
  for (const configured of devices) {
    for (const [place, feed] of feedsOf(configured, nodes)) {
      byOutlet.set(place, [...(byOutlet.get(place) ?? []), feed]);
    }
  }
  return [...byOutlet.values()].flatMap((feeds) => problemOf(feeds) ?? []);
}

/**
 * Returns the plug that selects the node on this device, or null for a BMC. A device that is asked
 * for its hosts finds the plug by this name.
 */
export function configuredPlug(device: FenceDevice, node: NodeName): string | null {
  if (switchesOneMachine(device)) return null;
  return readDeviceOptions(device).hostArgument.fixedPlug ?? nameAt(device, node);
}

/**
 * Identifies the outlet or BMC that the device switches for the node, by address, switch and plug.
 * Identities are stored, and those on the default switch do not name it.
 */
export function plugIdentity(device: FenceDevice, node: NodeName): string {
  const plug = configuredPlug(device, node);
  if (plug === null) return boxOf(device);
  const unit = device.parameters["switch"] || "1";
  const onUnit = (outlet: string): string =>
    unit === "1" || /^\s*\d+:\d+\s*$/.test(outlet) ? outlet : `${unit}:${outlet.trim()}`;
  return `${addressOf(device, plug)} ${plug.split(",").map(onUnit).join(",")}`;
}

function feedsOf(
  configured: ConfiguredDevice,
  nodes: readonly NodeName[],
): readonly (readonly [string, Feed])[] {
  const { device } = configured;
  if (!isSwitch(device)) return [];
  const isOneMachine = switchesOneMachine(device);
  return nodes.flatMap((node) => {
    const plug = mayFence(device, node) ? plugFor(node, device) : null;
    if (plug === null) return [];
    const at = addressOf(device, plug);
    const outlets = isOneMachine ? [null] : plug.split(",").map((outlet) => outlet.trim());
    return outlets.map((outlet) => {
      const place = JSON.stringify([at, outlet === null ? null : withSwitch(device, outlet)]);
      return [place, { configured, node, outlet }] as const;
    });
  });
}

/** Writes an outlet number as `switch:outlet`, so that both spellings of one outlet are equal. */
function withSwitch({ parameters }: FenceDevice, outlet: string): string {
  return /^\d+$/.test(outlet) ? `${parameters["switch"] || "1"}:${outlet}` : outlet;
}

function addressOf(device: FenceDevice, plug: string): string {
  return isTrue(device.parameters["port_as_ip"] ?? null) ? plug : boxOf(device);
}

/**
 * Returns a key for the physical device. Devices without an address are all treated as distinct.
 */
export function boxOf({ id, parameters }: FenceDevice): string {
  const { ip, ipaddr, ipport, udpport, ssh_port: sshPort } = parameters;
  const address = ip ?? ipaddr ?? "";
  // One Redfish service may control several machines
  const system = (parameters["systems_uri"] ?? parameters["systems-uri"] ?? "").replace(/\/$/, "");
  return address === ""
    ? `#${id}`
    : [address, ipport ?? udpport ?? sshPort ?? "", system].join(" ");
}

function problemOf(feeds: readonly Feed[]): DeviceProblem | null {
  const first = feeds[0]!;
  const other = feeds.find(({ node }) => node !== first.node);
  if (other === undefined) return null;
  const { element, device } = other.configured;
  const users = feeds.map(({ node, configured }) => ({ node, device: configured.device.id }));
  const about = (text: string): DeviceProblem => ({ element, device, text, users });
  const before = first.configured.device;
  if (before.id !== device.id) {
    const what = other.outlet === null ? "the same machine" : `the same plug ${other.outlet}`;
    return about(
      `switches ${what} for ${other.node} as ${before.id} does for ${first.node}: ` +
        "fencing one node would power off the other. Correct the address or plug of one device",
    );
  }
  return about(
    `switches plug ${other.outlet} for ${first.node} and for ${other.node}: fencing one of them ` +
      "switches off the other as well. Correct the plugs in pcmk_host_map",
  );
}
