/**
 * Tests the fence devices without switching any power. Each node's power status is read through the
 * gateway that would fence the node, and is compared with whether the node is actually running.
 */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  deviceTimes,
  disabledDevicesGap,
  fenceDevices,
  fencePlan,
  isSbd,
  sbdNoticeOf,
  withSbdTarget,
} from "@quorate/fencing-gateway";
import { type Replica, isStartedOn } from "@quorate/replica";

export interface FenceTestStep {
  readonly target: NodeName;
  readonly device: FenceDevice;
  readonly gateway: NodeName;
}

export interface DeviceCheckResult {
  readonly node: NodeName;
  /** The id of the tested device, or null if no device covers the node. */
  readonly device: string | null;
  /** The node through which the device was queried, or null if no request was sent. */
  readonly gateway: NodeName | null;
  readonly isProven: boolean;
  /** The reported power status, or the reason for the failure. */
  readonly detail: string;
}

export interface FenceTestPlan {
  readonly steps: readonly FenceTestStep[];
  /** Nodes that cannot be fenced now, for lack of a device or a gateway. */
  readonly gaps: readonly DeviceCheckResult[];
}

/** `only` restricts the test to one device id. Null tests all devices. */
export function planFenceTest(replica: Replica, only: string | null): FenceTestPlan {
  const { cib, view, nodes } = replica;
  const devices = fenceDevices(cib.root);
  const steps: FenceTestStep[] = [];
  const gaps: DeviceCheckResult[] = [];
  for (const target of [...nodes.keys()].toSorted()) {
    const own = [...new Set(fencePlan({ cib, target, devices }).flat(2))];
    const gap = (device: string | null, detail: string): void =>
      void gaps.push({ node: target, device, gateway: null, isProven: false, detail });
    if (own.length === 0 && only === null) {
      gap(null, disabledDevicesGap(cib, target) ?? "no fence device can switch it");
    }
    for (const device of own.filter(({ id }) => only === null || id === only)) {
      const others = view.members.map(({ node }) => node).filter((node) => node !== target);
      const gateway = others.find((node) => isStartedOn(replica, device.id, node)) ?? others[0];
      if (gateway === undefined) gap(device.id, "no other node is available to fence it");
      else steps.push({ target, device: withSbdNotice(replica, target, device), gateway });
    }
  }
  return { steps, gaps };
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
  { target: node, device, gateway }: FenceTestStep,
  { outcome, powered, detail }: FenceReply,
  isAlive: boolean,
): DeviceCheckResult {
  const about = { node, device: device.id, gateway };
  if (outcome !== "succeeded" || powered === null) return { ...about, isProven: false, detail };
  // Drop the gateway's prefix, "DEVICE plug NODE: status: "
  if (isSbd(device))
    return { ...about, isProven: true, detail: detail.replace(/^.*?: status.*?: /, "") };
  const power = `power ${powered ? "on" : "off"}`;
  if (powered || !isAlive) return { ...about, isProven: true, detail: power };
  const wrong = `${power}, but ${node} is running: the device controls a different machine`;
  return { ...about, isProven: false, detail: wrong };
}
