/** The query with which one of two nodes tests a fence device before it fences its peer. */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceLevel,
  canBeChecked,
  deviceTimes,
  isSbd,
  requestTimes,
  sbdNoticeOf,
  switchingLevels,
  withSbdTarget,
} from "@quorate/fencing-gateway";
import { type Replica, activeOn } from "@quorate/replica";
import { orderedAction } from "../fence-state/manual-fencing.ts";

/** One step of a fencing level, such as a power supply. Any one of `devices` can perform it. */
export interface DeviceQuery {
  readonly devices: readonly FenceDevice[];
  /**
   * - `status`: the fencing cannot succeed unless this action works.
   * - `status or monitor`: a device's command is not verified, so it may lack a working `status`.
   * - `monitor`: no device reports the power.
   * - `none`: a device's command is not verified, and its monitor is not known to work either.
   */
  readonly action: "status" | "status or monitor" | "monitor" | "none";
  /** The longest time that a fencing can spend on this step. */
  readonly fenceMs: number;
}

/** Returns the query for each step of `level` that switches the target. */
export function deviceQueries(
  replica: Replica,
  target: NodeName,
  level: FenceLevel,
): readonly DeviceQuery[] {
  const { cib, nodes } = replica;
  const isReboot = level.length === 1 && clusterValue(cib, "stonith-action") === "reboot";
  const action = orderedAction(replica, target, isReboot ? "reboot" : "off");
  const asked = { action, target, deviceTimeoutMs: clusterValue(cib, "stonith-timeout") };
  const notice = sbdNoticeOf(cib.root, { node: target, bootId: nodes.get(target)?.bootId ?? null });
  const actionFor = (devices: readonly FenceDevice[]): DeviceQuery["action"] => {
    const unverified = devices.filter(
      (one) => !isSbd(one) && deviceTimes(one, asked).verifyMs === 0,
    );
    if (unverified.length === 0) return "status";
    // A fence device starts only if its monitor succeeds
    if (unverified.some(({ id }) => activeOn(replica, id).length === 0)) return "none";
    return devices.some(canBeChecked) ? "status or monitor" : "monitor";
  };
  return switchingLevels([level])
    .flat()
    .map((devices) => ({
      devices: devices.map((device) => withSbdTarget(device, { notice })),
      action: actionFor(devices),
      fenceMs: requestTimes(devices, asked).timeoutMs,
    }));
}
