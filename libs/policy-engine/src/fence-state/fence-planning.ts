/** The fence devices that a running cluster plans with. */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FencingGap,
  type GapQuery,
  disabledDevices,
  fenceDevices,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import {
  type DisprovedLevel,
  devicesWithout,
  disproofGap,
  disprovedLevels,
} from "./disproved-levels.ts";
import { isQuarantined, quarantineGap } from "./quarantined-plugs.ts";

type State = Pick<Replica, "cib" | "drills" | "plugs">;

/** The longest pause between two attempts to fence a node. */
export const FENCING_PAUSE_MS_MAX = 30_000;

/** Returns the argument for `fencePlan` and `fencingGap`, with the levels that are believed. */
export function planQuery(
  state: State,
  target: NodeName,
  gateways?: readonly NodeName[],
): GapQuery {
  return { ...queryWithout(state, target, disprovedLevels(state, target)), gateways };
}

/** Like `planQuery`, for a fencing. It keeps the disproved levels that may yet show "on". */
export function attemptQuery(
  state: State,
  target: NodeName,
  gateways?: readonly NodeName[],
): GapQuery {
  const unusable = disprovedLevels(state, target).filter(({ awaitsOn }) => !awaitsOn);
  return { ...queryWithout(state, target, unusable), gateways };
}

/** Explains the plugs that a drill or a reading has taken out of use, or returns null. */
export function plugGap(state: State, node: NodeName): FencingGap | null {
  return quarantineGap(state, node) ?? disproofGap(state, node);
}

function queryWithout(state: State, target: NodeName, levels: readonly DisprovedLevel[]): GapQuery {
  const { cib } = state;
  const disproved = devicesWithout(state, target, levels);
  const isUsable = (device: FenceDevice): boolean =>
    !disproved.has(device.id) && !isQuarantined(state, device, target);
  const devices = fenceDevices(cib.root).filter(isUsable);
  const disabled = disabledDevices(cib.root);
  return { cib, target, devices, disabled, quarantine: plugGap(state, target) };
}
