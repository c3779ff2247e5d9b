/** The sets of fence devices with which a drill switches a node off and on. */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  canConfirm,
  describeDevice,
  fencePlan,
  isFencingEnabled,
  mayRestorePower,
  requestTimes,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { DrillChange, FenceDrillRequest, Replica } from "@quorate/replica";
import { plugName } from "./disproved-levels.ts";
import { attemptQuery } from "./fence-planning.ts";
import { devicesDigest } from "./off-times.ts";
import { deviceSets } from "./power-plugs.ts";
import { hasPowerPlug } from "./quarantined-plugs.ts";

/** Covers an election, the time for which the outlets stay off, and the wait for the verdict. */
const HOLD_MARGIN_MS = 30_000;
/** The log and the API have 32 bits for the hold. */
const HOLD_MS_MAX = 0xffff_ffff;

/**
 * Returns one set for each way to cut the node's power: a fencing level, or one device of several
 * alternatives. A set is left out unless all its devices can report the power, and restore it.
 */
export function drillLevels(replica: Replica, node: NodeName): readonly (readonly FenceDevice[])[] {
  if (!isFencingEnabled(replica.cib.root)) return [];
  const plan = switchingLevels(fencePlan(attemptQuery(replica, node)));
  const sets = deviceSets(plan).filter((devices) => devices.every(canBeDrilled));
  return [...new Map(sets.map((devices) => [devicesDigest(devices), devices])).values()];
}

/** Returns the change that asks the DC to drill one of the target's `drillLevels`. */
export function fenceDrillRequest(
  about: Pick<FenceDrillRequest, "id" | "target" | "returnMs">,
  devices: readonly FenceDevice[],
): DrillChange {
  const ids = devices.map(({ id }) => id);
  return { kind: "request", ...about, devices: ids, devicesDigest: devicesDigest(devices) };
}

/** Returns the devices of a drill, or null if their configuration has changed since. */
export function drilledDevices(
  replica: Replica,
  drill: Pick<FenceDrillRequest, "target" | "devicesDigest">,
): readonly FenceDevice[] | null {
  const levels = drillLevels(replica, drill.target);
  return levels.find((devices) => devicesDigest(devices) === drill.devicesDigest) ?? null;
}

/** Returns the longest time for which a drill of these devices holds the fencing of other nodes. */
export function drillHoldMs(
  { cib }: Pick<Replica, "cib">,
  target: NodeName,
  devices: readonly FenceDevice[],
): number {
  const deviceTimeoutMs = clusterValue(cib, "stonith-timeout");
  const timeOf = (action: "off" | "on"): number =>
    requestTimes(devices, { action, target, deviceTimeoutMs }).timeoutMs;
  // The verdict waits that much longer for another node that has fallen silent
  const pauseMs = clusterValue(cib, "pause-tolerance");
  return Math.min(Math.ceil(timeOf("off") + timeOf("on")) + pauseMs + HOLD_MARGIN_MS, HOLD_MS_MAX);
}

/** Names the devices with the target's plugs, for messages. */
export function plugsText(target: NodeName, devices: readonly FenceDevice[]): string {
  return devices.map((device) => plugName(device, target)).join(" and ");
}

function canBeDrilled(device: FenceDevice): boolean {
  const canSwitch = describeDevice(device).hasOff && mayRestorePower(device);
  return hasPowerPlug(device) && canSwitch && canConfirm(device);
}
