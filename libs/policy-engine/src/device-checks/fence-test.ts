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

export interface RehearsalStep {
  readonly target: NodeName;
  readonly device: FenceDevice;
  readonly gateway: NodeName;
}

export interface FencingProof {
  readonly node: NodeName;
  /** Null: none can switch it. */
  readonly device: string | null;
  /** Null: nobody was asked. */
  readonly gateway: NodeName | null;
  readonly isProven: boolean;
  /** What the device says, or why nothing is proven. */
  readonly detail: string;
}

export interface Rehearsal {
  readonly steps: readonly RehearsalStep[];
  /** Nodes that nobody could fence now. */
  readonly gaps: readonly FencingProof[];
}

/** `only`: id of a device; null: all. */
export function planRehearsal(replica: Replica, only: string | null): Rehearsal {
  const { cib, view, nodes } = replica;
  const devices = fenceDevices(cib.root);
  const steps: RehearsalStep[] = [];
  const gaps: FencingProof[] = [];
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

/** `isHeard`: the node is known to run. */
export function judgeRehearsal(
  { target: node, device: { id: device }, gateway }: RehearsalStep,
  { outcome, powered, detail }: FenceReply,
  isHeard: boolean,
): FencingProof {
  const said = { node, device, gateway };
  if (outcome !== "succeeded" || powered === null) return { ...said, isProven: false, detail };
  const power = `power ${powered ? "on" : "off"}`;
  if (powered || !isHeard) return { ...said, isProven: true, detail: power };
  const wrong = `${power}, and ${node} runs: the device switches something else`;
  return { ...said, isProven: false, detail: wrong };
}
