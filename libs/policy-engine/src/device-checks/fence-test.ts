/**
 * Proves the way to the fence devices without switching anything: each node's outlet is read by the
 * node that would fence it, and compared with what is known of the node.
 */
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  type FenceReply,
  disabledDevicesGap,
  fenceDevices,
  fencePlan,
} from "@quorate/fencing-gateway";
import { type Replica, isStartedOn } from "@quorate/replica";

export interface FenceTestStep {
  readonly target: NodeName;
  readonly device: FenceDevice;
  readonly gateway: NodeName;
}

export interface DeviceCheckResult {
  readonly node: NodeName;
  /** Null: none can switch it. */
  readonly device: string | null;
  /** Null: nobody was asked. */
  readonly gateway: NodeName | null;
  readonly isProven: boolean;
  /** What the device says, or why nothing is proven. */
  readonly detail: string;
}

export interface FenceTestPlan {
  readonly steps: readonly FenceTestStep[];
  /** Nodes that nobody could fence now. */
  readonly gaps: readonly DeviceCheckResult[];
}

/** `only`: id of a device; null: all. */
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
      if (gateway === undefined) gap(device.id, "no other node is there to fence it");
      else steps.push({ target, device, gateway });
    }
  }
  return { steps, gaps };
}

/** `isAlive`: the node is known to run. */
export function judgeFenceTest(
  { target: node, device: { id: device }, gateway }: FenceTestStep,
  { outcome, powered, detail }: FenceReply,
  isAlive: boolean,
): DeviceCheckResult {
  const about = { node, device, gateway };
  if (outcome !== "succeeded" || powered === null) return { ...about, isProven: false, detail };
  const power = `power ${powered ? "on" : "off"}`;
  if (powered || !isAlive) return { ...about, isProven: true, detail: power };
  const wrong = `${power}, and ${node} runs: the device switches something else`;
  return { ...about, isProven: false, detail: wrong };
}
