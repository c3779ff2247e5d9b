/** Tells whether a fencing can be expected to work, before the DC chooses to depend on one. */
import type { NodeName } from "@quorate/core";
import {
  type FenceLevel,
  changedHostKey,
  fencePlan,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { lastDeviceCheck } from "../../device-checks/check-schedule.ts";
import { clusterHostKeys } from "../../fence-state/changed-host-keys.ts";
import { planQuery } from "../../fence-state/fence-planning.ts";
import { withoutUnwatchedSbd } from "./sbd-fencing.ts";
import { withWatchdog } from "./watchdog-countdown.ts";

/** True if the target has a watchdog, or devices that have not failed their last check. */
export function canFence(
  replica: Replica,
  target: NodeName,
  gateways: readonly NodeName[],
): boolean {
  const boot = { target, bootId: replica.nodes.get(target)?.bootId ?? null };
  const hasFailed = (lastDeviceCheck(replica, target)?.failedSinceMs ?? null) !== null;
  const planned = switchingLevels(fencePlan(planQuery(replica, target, gateways)));
  // A changed host key fails the checks, but no fencing
  const keys = clusterHostKeys(replica);
  const isExcused = (level: FenceLevel): boolean =>
    level.every((part) => part.some((device) => changedHostKey(keys, device) !== null));
  const levels = hasFailed ? planned.filter(isExcused) : planned;
  const usable = withoutUnwatchedSbd(levels, replica, boot);
  return (
    withWatchdog(usable, replica, { ...boot, action: "off", distrusted: new Set() }).length > 0
  );
}
