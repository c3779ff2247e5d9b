/**
 * Turns the status of plugs into entries of the replicated table. Source:
 * docs/adr/0045-slow-devices.md, rules 2 and 5.
 */
import type { BootId, NodeName } from "@quorate/core";
import { allFenceDevices, mayFence } from "@quorate/fencing-gateway";
import { type PlugReading, type Replica, isLastingDisproof } from "@quorate/replica";
import { configuredSets, disprovingPlugs } from "./disproved-levels.ts";
import { hasRestarted, powerOnsBeforeBoot, wasSwitchedOn } from "./power-ons.ts";
import { type PowerPlug, powerPlugs } from "./power-plugs.ts";

/** One status of some plugs, which were read together during the node's current boot. */
export interface PlugStatus {
  readonly node: NodeName;
  readonly bootId: BootId;
  /** If false, the node must have answered after the readings. */
  readonly isOn: boolean;
  /** For each plug: true if it was read within its device's lag after the boot. */
  readonly withinLag: ReadonlyMap<string, boolean>;
}

/** A disabled device keeps its readings, so that enabling it again clears nothing. */
export function mappedPlugs(replica: Replica, node: NodeName): readonly PowerPlug[] {
  const devices = allFenceDevices(replica.cib.root).filter((device) => mayFence(device, node));
  const plugs = powerPlugs(replica, node, devices);
  return plugs.filter((first, at) => plugs.findIndex(({ plug }) => plug === first.plug) === at);
}

/** Returns the entries that differ from the table. */
export function newReadings(replica: Replica, status: PlugStatus): readonly PlugReading[] {
  return mappedPlugs(replica, status.node).flatMap((plug) => {
    const old = plug.reading;
    if (!status.withinLag.has(plug.plug)) return [];
    if (old !== undefined && isLastingDisproof(old)) return [];
    const reading = (status.isOn ? onReading : offReading)(replica, status, plug);
    return old !== undefined && isSame(old, reading) ? [] : reading;
  });
}

function onReading(replica: Replica, status: PlugStatus, powerPlug: PowerPlug): PlugReading {
  const { node, bootId } = status;
  const { plug, device, reading: old } = powerPlug;
  const isWithinLag = status.withinLag.get(plug)!;
  // An unused outlet stays on after a reboot's `on`, so later readings prove no more than the first
  const isOwn = isWithinLag && wasSwitchedOn(replica, node, device);
  const hasShownOn =
    old?.hasShownOn === true ||
    (!isOwn && old?.isOn !== true) ||
    hasRestarted(replica, node, device);
  // The disproof then lasts, because a fencing that waits for an "on" would see ours
  const isDisproved = old?.isDisproved === true && !hasShownOn;
  const isEarly = isWithinLag && !isDisproved && mayBeOldOn(replica, status, powerPlug);
  return { plug, bootId, isOn: true, isEarly, hasShownOn, isDisproved };
}

/** After a power cycle by hand, a lagging device shows the earlier boot's "on", and then "off". */
function mayBeOldOn(
  { fences, notes }: Replica,
  { node, bootId }: PlugStatus,
  { device, reading: old }: PowerPlug,
): boolean {
  if (old === undefined) return notes.rebooted.has(node);
  if (old.bootId === bootId) return old.isOn && old.isEarly;
  return !fences.some(
    (fence) =>
      fence.target === node &&
      fence.bootId === old.bootId &&
      fence.outcome === "succeeded" &&
      fence.device?.split(",").includes(device.id) === true,
  );
}

function offReading(replica: Replica, status: PlugStatus, powerPlug: PowerPlug): PlugReading {
  const { node, bootId, withinLag } = status;
  const { plug, device, reading: old } = powerPlug;
  const hasShownOn = old?.hasShownOn === true;
  const isOff = (one: PowerPlug): boolean =>
    withinLag.has(one.plug) || one.reading?.isDisproved === true;
  const isDisproved = configuredSets(replica, node)
    .flatMap((devices) => disprovingPlugs(devices, powerPlugs(replica, node, devices), isOff))
    .some((one) => one.plug === plug);
  // The next "on" of this plug may be our own, which must not end the disproof of an unused outlet
  const awaitsOwnOn =
    !hasShownOn &&
    !hasRestarted(replica, node, device) &&
    powerOnsBeforeBoot(replica, node).some((one) => one.getsOn && one.device.id === device.id);
  const isKnown = old?.bootId === bootId && !old.isOn && !old.isEarly && !isDisproved;
  const isEarly = withinLag.get(plug)! && !awaitsOwnOn && !isKnown;
  return { plug, bootId, isOn: false, isEarly, hasShownOn, isDisproved };
}

function isSame(one: PlugReading, other: PlugReading): boolean {
  return (Object.keys(one) as (keyof PlugReading)[]).every((key) => one[key] === other[key]);
}
