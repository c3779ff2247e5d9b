/**
 * Records the results of `quorate fence rehearse` in the log, so that the cluster status shows the
 * same results.
 */
import { DEVICE_NOT_TESTED, type NodeName } from "@quorate/core";
import {
  DEVICE_CHECK_ATTRIBUTE,
  canBeChecked,
  fencePlan,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { planQuery } from "../fence-state/fence-planning.ts";
import {
  type DeviceCheckCommand,
  failedChanges,
  isPlanProven,
  provenChanges,
} from "./check-results.ts";
import { lastDeviceCheck } from "./check-schedule.ts";
import type { DeviceCheckResult } from "./fence-test.ts";

/**
 * Returns the commands that record the results of a fence test. The test may have covered only some
 * devices, so a node is recorded as failed only if the untested devices could not fence the node
 * either.
 */
export function fenceTestChanges(
  replica: Replica,
  results: readonly DeviceCheckResult[],
  atMs: number,
): readonly DeviceCheckCommand[] {
  if (!isFencingEnabled(replica.cib.root)) return [];
  return replica.view.members.flatMap(({ node }) => {
    const own = results.filter((one) => one.node === node && one.detail !== DEVICE_NOT_TESTED);
    return own.length === 0 ? [] : nodeChanges(replica, { node, results: own }, atMs);
  });
}

function nodeChanges(
  replica: Replica,
  { node, results }: { readonly node: NodeName; readonly results: readonly DeviceCheckResult[] },
  atMs: number,
): readonly DeviceCheckCommand[] {
  const before = lastDeviceCheck(replica, node);
  if (results.every(({ gateway }) => gateway === null)) {
    // The node has no device or no gateway any more, so the old result is obsolete
    if (before === null) return [];
    return [{ kind: "attribute", atMs, node, name: DEVICE_CHECK_ATTRIBUTE, value: null }];
  }
  const plan = fencePlan(planQuery(replica, node));
  const checked = { node, before, results };
  if (isPlanProven(plan, results)) {
    return results.some(({ isProven }) => isProven) ? provenChanges(checked, atMs, replica) : [];
  }
  const unasked = plan
    .flat(2)
    .filter((device) => canBeChecked(device) && !results.some((one) => one.device === device.id))
    .map(({ id }) => ({ node, device: id, gateway: null, isProven: true, detail: "" }));
  const isRecorded = (before?.failedSinceMs ?? null) !== null;
  if (isRecorded || isPlanProven(plan, [...results, ...unasked])) return [];
  return failedChanges(checked, atMs);
}
