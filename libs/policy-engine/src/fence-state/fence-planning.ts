/** The fence devices that a running cluster plans with. */
import type { NodeName } from "@quorate/core";
import { type GapQuery, disabledDevices, fenceDevices } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { isQuarantined, quarantineGap } from "./quarantined-plugs.ts";

/** The longest pause between two attempts to fence a node. */
export const FENCING_PAUSE_MS_MAX = 30_000;

/** Returns the argument for `fencePlan` and `fencingGap`, without the quarantined plugs. */
export function planQuery(
  state: Pick<Replica, "cib" | "drills">,
  target: NodeName,
  gateways?: readonly NodeName[],
): GapQuery {
  const { cib } = state;
  const disabled = disabledDevices(cib.root);
  const devices = fenceDevices(cib.root).filter((one) => !isQuarantined(state, one, target));
  return { cib, target, devices, disabled, gateways, quarantine: quarantineGap(state, target) };
}
