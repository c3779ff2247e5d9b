/** The fence devices that a running cluster plans with, given its feature level. */
import { DEVICE_DESCRIPTION_LEVEL, type NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type GapQuery,
  configuredLevels,
  disabledDevices,
  fenceDevices,
  hasDynamicHosts,
  isSwitch,
  mayFence,
  withoutBans,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { isQuarantined, quarantineGap } from "./quarantined-plugs.ts";

/** The longest pause between two attempts to fence a node. */
export const FENCING_PAUSE_MS_MAX = 30_000;

type State = Pick<Replica, "cib" | "featureLevel">;

/**
 * Returns the enabled devices. Earlier releases used a banned node as the last resort, so bans
 * count only after `quorate upgrade finish`, which first checks that every node keeps its fencing.
 */
export function devicesInEffect({ cib, featureLevel }: State): readonly FenceDevice[] {
  const devices = fenceDevices(cib.root);
  return featureLevel < DEVICE_DESCRIPTION_LEVEL ? withoutBans(devices) : devices;
}

/** Returns the argument for `fencePlan` and `fencingGap`, without the quarantined plugs. */
export function planQuery(
  state: State & Pick<Replica, "drills">,
  target: NodeName,
  gateways?: readonly NodeName[],
): GapQuery {
  const { cib } = state;
  const disabled = disabledDevices(cib.root);
  const devices = devicesFor(state, target).filter((one) => !isQuarantined(state, one, target));
  return { cib, target, devices, disabled, gateways, quarantine: quarantineGap(state, target) };
}

/**
 * A gateway of an earlier release may pick the wrong plug from a device's list. Until the upgrade
 * is finished, such devices are therefore asked only for a node that no other device names.
 */
function devicesFor(state: State, target: NodeName): readonly FenceDevice[] {
  const devices = devicesInEffect(state);
  if (state.featureLevel >= DEVICE_DESCRIPTION_LEVEL) return devices;
  const listing = devices.filter((device) => !hasDynamicHosts(device));
  const isNamed = listing.some((device) => isSwitch(device) && mayFence(device, target));
  return isNamed && configuredLevels(state.cib.root, target) === null ? listing : devices;
}
