/**
 * Splits a node's plug into its outlets. A plug such as `2,3` reads as on if any outlet is on, so
 * each outlet has to be read alone.
 */
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { readHostArgument } from "./host-argument.ts";
import { configuredPlug, plugIdentity } from "./shared-outlets.ts";

export interface NodeOutlet {
  /** The outlet's `plugIdentity`. */
  readonly plug: string;
  /** The device, configured so that a request for the node addresses only this outlet. */
  readonly device: FenceDevice;
}

export function nodeOutlets(device: FenceDevice, node: NodeName): readonly NodeOutlet[] {
  const names = (configuredPlug(device, node) ?? "").split(",").map((name) => name.trim());
  const outlets = [...new Set(names)].filter((name) => name !== "");
  const devices = names.length > 1 ? outlets.map((name) => withPlug(device, node, name)) : [device];
  return devices.map((one) => ({ plug: plugIdentity(one, node), device: one }));
}

function withPlug(device: FenceDevice, node: NodeName, plug: string): FenceDevice {
  const { fixedPlug } = readHostArgument(device);
  const changes =
    fixedPlug === null
      ? [["pcmk_host_map", `${node}:${plug.replaceAll(/[\\;\s]/g, "\\$&")}`]]
      : Object.entries(device.parameters)
          .filter(([, value]) => value === fixedPlug)
          .map(([name]) => [name, plug]);
  return { ...device, parameters: { ...device.parameters, ...Object.fromEntries(changes) } };
}
