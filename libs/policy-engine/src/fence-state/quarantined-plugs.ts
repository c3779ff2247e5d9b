/**
 * The plugs that a drill has found miswired. No device fences a node through such a plug until the
 * configuration names another one, or an administrator clears it. Source: docs/adr/0041-drills.md.
 */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FencingGap,
  allFenceDevices,
  describeDevice,
  isSbd,
  mayFence,
  plugIdentity,
} from "@quorate/fencing-gateway";
import type { QuarantinedPlug, Replica } from "@quorate/replica";

type State = Pick<Replica, "cib" | "drills">;

/** True for a power switch or a BMC. SBD addresses a boot, so no cable can mislead it. */
export function hasPowerPlug(device: FenceDevice): boolean {
  return describeDevice(device).effect === "ends-boot" && !isSbd(device);
}

export function isQuarantined(state: State, device: FenceDevice, node: NodeName): boolean {
  return entryFor(state, device, node) !== undefined;
}

/** Returns the node's plugs that are still configured, each under its device's present id. */
export function quarantinedPlugs(state: State, node: NodeName): readonly QuarantinedPlug[] {
  if (state.drills.quarantine.length === 0) return [];
  return allFenceDevices(state.cib.root).flatMap((device) => {
    const entry = entryFor(state, device, node);
    return entry === undefined ? [] : [{ ...entry, device: device.id }];
  });
}

/** Explains the quarantine of the node's plugs. Returns null if there is none. */
export function quarantineGap(state: State, node: NodeName): FencingGap | null {
  const plugs = quarantinedPlugs(state, node);
  if (plugs.length === 0) return null;
  const devices = plugs.map(({ device }) => device).join(", ");
  return {
    cause: `${devices} may not fence ${node}, because in a drill ${plugs.at(-1)!.cause}`,
    remedy:
      "Correct the plug or address in the device's configuration, or correct the cabling and " +
      `run \`quorate drill clear ${node}\``,
  };
}

/** Returns the reason not to drill, once for each node with a quarantined plug. */
export function quarantineObstacles(replica: State & Pick<Replica, "nodes">): readonly string[] {
  return [...replica.nodes.keys()]
    .flatMap((node) => quarantineGap(replica, node) ?? [])
    .map(({ cause, remedy }) => `${cause}. ${remedy}`);
}

function entryFor(
  { drills }: State,
  device: FenceDevice,
  node: NodeName,
): QuarantinedPlug | undefined {
  const entries = drills.quarantine.filter((entry) => entry.node === node);
  if (entries.length === 0 || !hasPowerPlug(device) || !mayFence(device, node)) return undefined;
  // An entry that 0.8.0 stored names no switch, so one without a switch holds for all of them
  const onAnySwitch = { ...device, parameters: { ...device.parameters, switch: "" } };
  const plugs = [device, onAnySwitch].map((one) => plugIdentity(one, node));
  return entries.find((entry) => plugs.includes(entry.plug));
}
