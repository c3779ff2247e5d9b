/**
 * The fencing levels whose "off" is not believed, because they showed it while their node ran.
 * Source: docs/adr/0045-slow-devices.md, rule 5.
 */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FencingGap,
  configuredPlug,
  deviceCommand,
  fenceDevices,
  fencePlan,
  showsPower,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { type PowerPlug, deviceSets, powerPlugs } from "./power-plugs.ts";
import { hasPowerPlug } from "./quarantined-plugs.ts";

type State = Pick<Replica, "cib" | "plugs">;

export interface DisprovedLevel {
  readonly devices: readonly FenceDevice[];
  /** The plugs whose "off" disproves the level. */
  readonly plugs: readonly PowerPlug[];
  /**
   * True if the devices may only be lagging. A fencing then tries the level last, and believes it
   * only after it has shown "on". So the disproof can end even where nothing can be committed.
   */
  readonly awaitsOn: boolean;
}

/** Returns the plugs that disprove this set of devices, if `isOff` selects those that are off. */
export function disprovingPlugs(
  devices: readonly FenceDevice[],
  plugs: readonly PowerPlug[],
  isOff: (plug: PowerPlug) => boolean,
): readonly PowerPlug[] {
  const off = plugs.filter(isOff);
  // The node may run on a supply that has no status
  const areAllRead = devices.filter(hasPowerPlug).every(showsPower);
  if (areAllRead && off.length === plugs.length) return off;
  return off.filter(({ reading }) => reading?.hasShownOn !== true);
}

export function disprovedLevels(state: State, node: NodeName): readonly DisprovedLevel[] {
  if (state.plugs.get(node)?.some(({ isDisproved }) => isDisproved) !== true) return [];
  return configuredSets(state, node).flatMap((devices) => {
    const all = powerPlugs(state, node, devices);
    const plugs = disprovingPlugs(devices, all, ({ reading }) => reading?.isDisproved === true);
    if (plugs.length === 0) return [];
    // Beside others, an unused outlet could hide behind their "on", or get a reboot's `on`
    const isAlone = all.length === 1 && devices.length === 1;
    // A reboot in one step reads no status. A level of several devices is never cycled
    const isVerified = devices.length > 1 || deviceCommand("reboot", devices[0]!).verified;
    const awaitsOn =
      isVerified &&
      plugs.every(({ reading }) => reading!.isEarly && (reading!.hasShownOn || isAlone));
    return { devices, plugs, awaitsOn };
  });
}

/** Returns the devices without which a plan loses these levels, and if possible no other. */
export function devicesWithout(
  state: State,
  node: NodeName,
  levels: readonly DisprovedLevel[],
): ReadonlySet<string> {
  if (levels.length === 0) return new Set();
  const dropped = levels.map(({ devices }) => idsOf(devices).join());
  const needed = configuredSets(state, node)
    .map(idsOf)
    .filter((ids) => !dropped.includes(ids.join()))
    .flat();
  return new Set(
    levels.flatMap(({ plugs }) => {
      const ids = idsOf(plugs.map(({ device }) => device));
      const spare = ids.filter((id) => !needed.includes(id));
      return spare.length > 0 ? spare : ids;
    }),
  );
}

/** Returns the ids of the devices whose "off" counts only after they have shown "on". */
export function devicesAwaitingOn(state: State, node: NodeName): readonly string[] {
  return disprovedLevels(state, node)
    .filter(({ awaitsOn }) => awaitsOn)
    .flatMap(({ plugs }) => plugs.map(({ device }) => device.id));
}

/** Explains the node's disproved levels. Returns null if there are none. */
export function disproofGap(state: State, node: NodeName): FencingGap | null {
  const plugs = disprovedLevels(state, node).flatMap((level) => level.plugs);
  if (plugs.length === 0) return null;
  const names = new Set(plugs.map(({ device }) => plugName(device, node)));
  const remedy =
    "Correct the plug or address in the device's configuration, or correct the cabling and " +
    `run \`quorate drill clear ${node}\``;
  const list = [...names].join(" and ");
  const mayLag = plugs.every(({ reading }) => reading!.isEarly);
  return {
    cause: `${list} showed "off" while ${node} was running, and may not fence it`,
    remedy: mayLag ? `${remedy}. A slow device is believed again once it shows "on"` : remedy,
  };
}

export function plugName(device: FenceDevice, node: NodeName): string {
  const plug = configuredPlug(device, node);
  return plug === null ? device.id : `${device.id} (plug ${plug})`;
}

/** Returns the node's sets of devices according to the configuration alone. */
export function configuredSets(
  { cib }: Pick<Replica, "cib">,
  target: NodeName,
): readonly (readonly FenceDevice[])[] {
  return deviceSets(fencePlan({ cib, target, devices: fenceDevices(cib.root) }));
}

function idsOf(devices: readonly FenceDevice[]): readonly string[] {
  return devices.map(({ id }) => id);
}
