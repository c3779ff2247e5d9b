/**
 * The fence plan with which one of two nodes fences the other without quorum. Only levels that end
 * the target's boot count: a node that has merely lost its storage could fence back. Source:
 * docs/adr/0029-two-nodes.md, rule 4.
 */
import { type Cib, clusterValue, parseFractionalTimeMs } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { requestTimes } from "../gateway/device-action-timeouts.ts";
import type { FenceDevice } from "../types.ts";
import { fenceDevices } from "./configured-devices.ts";
import { isSwitch, provesBootEnded } from "./device-description.ts";
import { fencingDelayMs } from "./device-options.ts";
import { type FenceLevel, fencePlan, switchingLevels } from "./fence-plan.ts";

/** Returns the levels to try, in order; empty if no level can end the boot of a running target. */
export function peerFencingPlan(
  cib: Cib,
  target: NodeName,
  devices: readonly FenceDevice[] = fenceDevices(cib.root),
): readonly FenceLevel[] {
  const plan = fencePlan({ cib, target, devices })
    .map((level) => (level.length === 1 ? [level[0]!.filter(provesBootEnded)] : level))
    .filter((level) => level.flat().some(provesBootEnded));
  return switchingLevels(plan).length === 0 ? [] : plan;
}

/**
 * True if the administrator has configured delays that decide a fence race between the two nodes:
 * the first devices of their plans wait for different times, or for a random time.
 */
export function hasRaceDelays(
  cib: Cib,
  nodes: readonly [NodeName, NodeName],
  planOf: (target: NodeName) => readonly FenceLevel[] = (target) => peerFencingPlan(cib, target),
): boolean {
  return new Set(nodes.flatMap((target) => raceDelayRangeMs(cib, target, planOf(target)))).size > 1;
}

/** Returns the shortest and longest wait of the target's first switch; empty if it has none. */
export function raceDelayRangeMs(
  cib: Cib,
  target: NodeName,
  plan: readonly FenceLevel[] = peerFencingPlan(cib, target),
): readonly number[] {
  const device = switchingLevels(plan)[0]?.[0]?.[0];
  if (device === undefined) return [];
  const ownMs = parseFractionalTimeMs(device.parameters["delay"] ?? "") ?? 0;
  return [0, 1].map((chance) => ownMs + fencingDelayMs(device, target, chance));
}

/** Returns how long a fencing of the target may wait for a crash or test conditions. */
export function observationMs(cib: Cib, target: NodeName): number {
  const devices = peerFencingPlan(cib, target)
    .flat(2)
    .filter((device) => !isSwitch(device));
  const deviceTimeoutMs = clusterValue(cib, "stonith-timeout");
  return requestTimes(devices, { action: "reboot", target, deviceTimeoutMs }).timeoutMs;
}
