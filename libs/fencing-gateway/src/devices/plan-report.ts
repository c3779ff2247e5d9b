/** How each node would be fenced, as data for `quorate fence plan`. It contacts no device. */
import { type Cib, isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Confirmation, FenceEffect } from "../agents/agent-traits.ts";
import { addressOf } from "../gateway/device-progress.ts";
import { deviceCommand, mayRestorePower } from "../gateway/power-command.ts";
import type { FenceDevice } from "../types.ts";
import { clusterNodes, nameOfNode } from "./cluster-nodes.ts";
import { disabledDevices, fenceDevices } from "./configured-devices.ts";
import { describeDevice } from "./device-description.ts";
import { readDeviceOptions } from "./device-options.ts";
import { nodesAllowedFor } from "./device-placement.ts";
import { hasDynamicHosts, nameAt, plugFor } from "./devices-for-node.ts";
import { fencePlan, gatewaysFor } from "./fence-plan.ts";
import { type FencingGap, fencingGap } from "./fencing-gap.ts";
import { hasPlugs } from "./sole-target.ts";

export interface NodeFencePlan {
  readonly node: NodeName;
  /** In the order in which they are tried. */
  readonly levels: readonly PlannedLevel[];
  /** True if the node's watchdog is the last resort. */
  readonly hasWatchdog: boolean;
  /** Why the node cannot be fenced while it runs, or null if it can. */
  readonly gap: FencingGap | null;
}

export interface PlannedLevel {
  /** Whether all of the devices must succeed, or any one. */
  readonly needs: "all" | "any";
  readonly devices: readonly PlannedDevice[];
}

export interface PlannedDevice {
  readonly id: string;
  readonly agent: string;
  /** The device's network address, or null if it has none. */
  readonly address: string | null;
  readonly effect: FenceEffect;
  /** How the success of a reboot is known. */
  readonly confirmation: Confirmation;
  /** True if a reboot through this device starts the machine again. */
  readonly restarts: boolean;
  /** The node's plug, or the name by which the device is asked for it. Null if there is none. */
  readonly plug: string | null;
  /** True if the device is asked first, and is used only if it knows the node. */
  readonly isLookedUp: boolean;
  /** The nodes that may run the device, the preferred ones first. */
  readonly gateways: readonly NodeName[];
  /** A known case in which the agent reports a running machine as off, or null. */
  readonly caveat: string | null;
}

/** Returns the plans of the CIB's nodes, sorted by name. */
export function fencePlanReport(cib: Cib): readonly NodeFencePlan[] {
  const nodes = clusterNodes(cib.root).map(nameOfNode).toSorted();
  const [devices, disabled] = [fenceDevices(cib.root), disabledDevices(cib.root)];
  return nodes.map((target) => {
    const query = { cib, target, devices, disabled };
    const others = nodes.filter((node) => node !== target);
    const levels = fencePlan(query).map((level): PlannedLevel => ({
      needs: level.length > 1 ? "all" : "any",
      devices: level.flat().map((device) => {
        const able = gatewaysFor([device], others);
        const gateways = [...new Set([...nodesAllowedFor(cib.root, device.id, able), ...able])];
        return { ...describe(device, target, level.length > 1 ? "off" : "reboot"), gateways };
      }),
    }));
    const hasWatchdog = isSelfFencing(cib.root, target);
    return { node: target, levels, hasWatchdog, gap: fencingGap(query) };
  });
}

function describe(
  device: FenceDevice,
  target: NodeName,
  action: "off" | "reboot",
): Omit<PlannedDevice, "gateways"> {
  const { effect, falseOff } = describeDevice(device);
  const { fixedPlug } = readDeviceOptions(device).hostArgument;
  const hasPlug = hasPlugs(device);
  return {
    id: device.id,
    agent: device.agent,
    address: addressOf(device) || null,
    effect,
    confirmation: deviceCommand(action, device).verified ? "status" : "exit-code",
    restarts: mayRestorePower(device),
    plug: hasPlug ? (plugFor(target, device) ?? fixedPlug ?? nameAt(device, target)) : null,
    isLookedUp: hasDynamicHosts(device),
    caveat: falseOff === null ? null : `${device.agent} also reports off ${falseOff}`,
  };
}
