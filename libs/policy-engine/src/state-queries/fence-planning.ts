/** The fence devices that a running cluster plans with, given its feature level. */
import { DEVICE_DESCRIPTION_LEVEL, type NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type GapQuery,
  disabledDevices,
  fenceDevices,
  withoutBans,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";

type State = Pick<Replica, "cib" | "featureLevel">;

/**
 * Returns the enabled devices. Earlier releases used a banned node as the last resort, so bans
 * count only after `quorate upgrade finish`, which first checks that every node keeps its fencing.
 */
export function devicesInEffect({ cib, featureLevel }: State): readonly FenceDevice[] {
  const devices = fenceDevices(cib.root);
  return featureLevel < DEVICE_DESCRIPTION_LEVEL ? withoutBans(devices) : devices;
}

/** Returns the argument for `fencePlan` and `fencingGap`. */
export function planQuery(
  state: State,
  target: NodeName,
  gateways?: readonly NodeName[],
): GapQuery {
  const { cib } = state;
  const disabled = disabledDevices(cib.root);
  return { cib, target, devices: devicesInEffect(state), disabled, gateways };
}
