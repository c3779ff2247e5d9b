/**
 * How long one of two nodes took to switch off the other, according to the ledger. A status query
 * does not show that time, and neither does an `off` for a machine that is already off.
 * Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import { digestElement, makeElement } from "@quorate/cib";
import { type NodeName, isSecretName } from "@quorate/core";
import { type FenceDevice, switchingLevels, peerFencingPlan } from "@quorate/fencing-gateway";
import type { FenceRecord, Replica } from "@quorate/replica";

/** The slowest of this many recent measurements counts. */
const SAMPLES_MAX = 3;

export interface MeasuredOff {
  /** The time of the first fencing level that switches the power, or null if it was not timed. */
  readonly slowestMs: number | null;
  /** True if that level was timed, has not failed since, and is the only way to cut the power. */
  readonly isComplete: boolean;
}

export interface FenceDirection {
  readonly gateway: NodeName;
  readonly target: NodeName;
}

/** Identifies the configuration of devices. A new password does not change how long `off` takes. */
export function devicesDigest(devices: readonly FenceDevice[]): string {
  const elements = devices.map(({ id, agent, parameters }) => {
    const settings = Object.entries(parameters).filter(([name]) => !isSecretName(name));
    return makeElement("device", { id, agent }, [makeElement("set", Object.fromEntries(settings))]);
  });
  return digestElement(makeElement("level", {}, elements));
}

export function measuredOff(
  { cib, fences }: Pick<Replica, "cib" | "fences">,
  { gateway, target }: FenceDirection,
): MeasuredOff {
  const levels = switchingLevels(peerFencingPlan(cib, target));
  const preferred = (levels[0] ?? []).map((alternatives) => alternatives[0]!);
  const digest = devicesDigest(preferred);
  const relevant = fences
    .filter((fence) => fence.gateway === gateway && fence.target === target)
    .filter((fence) => isUnsuccessful(fence) || fence.offTime?.devicesDigest === digest);
  const samples = relevant
    .flatMap((fence) => (isUnsuccessful(fence) ? [] : [fence.offTime!.elapsedMs]))
    .slice(-SAMPLES_MAX);
  const last = relevant.at(-1);
  return {
    slowestMs: samples.length === 0 ? null : Math.max(...samples),
    isComplete:
      last !== undefined && !isUnsuccessful(last) && levels.flat(2).length === preferred.length,
  };
}

/** True if the fencing failed, or still occupies the gateway. */
function isUnsuccessful({ action, outcome, device, contradicted }: FenceRecord): boolean {
  if (outcome === "pending") return true;
  // A result that was lost with its DC names no device, and says nothing about one
  return action !== "on" && device !== null && (outcome !== "succeeded" || contradicted === true);
}
