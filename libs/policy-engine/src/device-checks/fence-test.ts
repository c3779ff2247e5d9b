/**
 * Tests the fence devices without switching any power. Each node's power status is read through the
 * gateway that would fence the node, and is compared with whether the node is actually running.
 */
import { clusterValue } from "@quorate/cib";
import { DEVICE_NOT_TESTED, type NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  type GapQuery,
  configuredLevels,
  describeDevice,
  deviceGap,
  deviceTimes,
  fencePlan,
  gatewaysFor,
  hasDynamicHosts,
  hasGivenWay,
  isSbd,
  sbdNoticeOf,
  switchingLevels,
  withSbdTarget,
} from "@quorate/fencing-gateway";
import type { FenceCheckResult } from "@quorate/health";
import { type Replica, isStartedOn } from "@quorate/replica";
import { devicesWithout, disproofGap, disprovedLevels } from "../fence-state/disproved-levels.ts";
import { planQuery } from "../fence-state/fence-planning.ts";
import { isIsolated } from "../fence-state/isolated-nodes.ts";
import { witnessesIn } from "../node-state/witnesses.ts";

export interface FenceTestStep {
  readonly target: NodeName;
  readonly device: FenceDevice;
  readonly gateway: NodeName;
  /** Set if the target has other devices and no topology, so this one need not control it. */
  readonly isOptional?: true;
  /** Set if a fencing has cut the target's access, so that it may run without it. */
  readonly isIsolated?: true;
}

export interface DeviceCheckResult extends FenceCheckResult {
  /** The node through which the device was queried, or null if no request was sent. */
  readonly gateway: NodeName | null;
  /** Set if an optional device answered that it does not control the node. */
  readonly isUncovered?: true;
  /** Set if the check passed, but the device could not show that the login may switch. */
  readonly isStatusOnly?: true;
}

export interface FenceTestPlan {
  readonly steps: readonly FenceTestStep[];
  /** Nodes that cannot be fenced now, for lack of a device or a gateway. */
  readonly gaps: readonly DeviceCheckResult[];
}

/** `only` restricts the test to one device id. Null tests all devices. */
export function planFenceTest(replica: Replica, only: string | null): FenceTestPlan {
  const { view, nodes } = replica;
  const steps: FenceTestStep[] = [];
  const gaps: DeviceCheckResult[] = [];
  const witnesses = witnessesIn(replica);
  for (const target of [...nodes.keys()].toSorted()) {
    const query = planQuery(replica, target);
    const own = devicesToTest(query);
    // A witness needs no device. An added node looks the same until it joins, and may have one
    if (witnesses.includes(target) && own.every(({ device }) => hasDynamicHosts(device))) continue;
    const gap = (device: string | null, detail: string): void =>
      void gaps.push({ node: target, device, gateway: null, isProven: false, detail });
    const disproved = devicesWithout(replica, target, disprovedLevels(replica, target));
    for (const id of [...disproved].filter((one) => only === null || one === only)) {
      const { cause, remedy } = disproofGap(replica, target)!;
      gap(id, `${cause}. ${remedy}`);
    }
    if (own.length + disproved.size === 0 && only === null) {
      const { cause, remedy } = deviceGap(query);
      gap(null, `${cause}. ${remedy}`);
    }
    const members = view.members.map(({ node }) => node).filter((node) => node !== target);
    const isolation = isIsolated(replica, target) ? ({ isIsolated: true } as const) : {};
    for (const step of own.filter(({ device }) => only === null || device.id === only)) {
      const { device } = step;
      const others = gatewaysFor([device], members);
      const gateway = others.find((node) => isStartedOn(replica, device.id, node)) ?? others[0];
      if (gateway === undefined) gap(device.id, "no other node is available to fence it");
      else
        steps.push({
          ...step,
          ...isolation,
          device: withSbdNotice(replica, target, device),
          gateway,
        });
    }
  }
  return { steps, gaps };
}

/** Returns the devices that can switch the target. Others have no status to read. */
export function devicesToTest(query: GapQuery): readonly Omit<FenceTestStep, "gateway">[] {
  const { cib, target } = query;
  const devices = [...new Set(switchingLevels(fencePlan(query)).flat(2))];
  const isOptional = devices.length > 1 && configuredLevels(cib.root, target) === null;
  return devices.map((device) => ({ target, device, ...(isOptional ? { isOptional } : {}) }));
}

/**
 * Drops the results of devices that turned out to serve other nodes only. If the test was complete
 * and a node has no other result, they stay: they are the reason why it cannot be fenced.
 */
export function withoutUncovered(
  results: readonly DeviceCheckResult[],
  { isComplete }: { readonly isComplete: boolean },
): readonly DeviceCheckResult[] {
  const covered = new Set(
    results.filter((one) => one.isUncovered !== true).map(({ node }) => node),
  );
  return results.filter(
    ({ node, isUncovered }) => isUncovered !== true || (isComplete && !covered.has(node)),
  );
}

/** Lets the gateway check the target's SBD slots, and whether a fencing would have enough time. */
function withSbdNotice(
  { cib, nodes }: Replica,
  target: NodeName,
  device: FenceDevice,
): FenceDevice {
  if (!isSbd(device)) return device;
  const bootId = nodes.get(target)?.bootId ?? null;
  const deviceTimeoutMs = clusterValue(cib, "stonith-timeout");
  const timeouts = (["reboot", "off"] as const).map(
    (action) => deviceTimes(device, { action, target, deviceTimeoutMs }).commandMs,
  );
  const notice = sbdNoticeOf(cib.root, { node: target, bootId });
  return withSbdTarget(device, { notice, fenceTimeoutMs: Math.min(...timeouts) });
}

/** `isAlive` is true if the target is known to be running. */
export function judgeFenceTest(
  { target: node, device, gateway, isOptional, isIsolated: isFenced }: FenceTestStep,
  reply: FenceReply,
  isAlive: boolean,
): DeviceCheckResult {
  const about = { node, device: device.id, gateway };
  const { outcome, powered, detail, isNotCovered, sbd } = reply;
  if (hasGivenWay(reply)) return { ...about, isProven: false, detail: DEVICE_NOT_TESTED };
  if (isOptional === true && isNotCovered === true)
    return { ...about, isProven: false, detail, isUncovered: true };
  if (outcome !== "succeeded" || powered === null) return { ...about, isProven: false, detail };
  if (isSbd(device)) return { ...about, isProven: true, detail, ...sbd };
  const isolates = describeDevice(device).effect === "isolates";
  const power = `${isolates ? "access" : "power"} ${powered ? "on" : "off"}`;
  if (powered || !isAlive) return { ...about, ...judgePermission(power, reply) };
  if (isolates && isFenced === true) {
    return { ...about, isProven: true, detail: `${power}, because ${node} is fenced` };
  }
  const unfenced = isolates ? "it was not unfenced, or " : "";
  const cause = `${unfenced}the device controls a different machine`;
  const wrong = `${power}, but ${node} is running: ${cause}`;
  return { ...about, isProven: false, detail: wrong };
}

function judgePermission(
  power: string,
  { maySwitch, detail }: FenceReply,
): Pick<DeviceCheckResult, "isProven" | "detail" | "isStatusOnly"> {
  if (maySwitch === true) return { isProven: true, detail: power };
  if (maySwitch === false)
    return { isProven: false, detail: `the login may not switch: ${detail}` };
  const unchecked = `${power}; the permission to switch is not checked`;
  return { isProven: true, detail: unchecked, isStatusOnly: true };
}
