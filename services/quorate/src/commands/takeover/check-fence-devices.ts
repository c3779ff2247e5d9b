/** Reads every node's power status as `quorate fence rehearse` does, while Pacemaker still runs. */
import type { Cib } from "@quorate/cib";
import {
  deviceGap,
  disabledDevices,
  fenceDevices,
  gatewaysFor,
  isSbd,
} from "@quorate/fencing-gateway";
import {
  type DeviceCheckResult,
  type FenceTestStep,
  devicesToTest,
  judgeFenceTest,
  statusRequest,
  withoutUncovered,
} from "@quorate/policy-engine";
import type { FenceCheckResult } from "@quorate/health";
import { readState } from "@quorate/scheduler";
import type { Handover } from "./handover.ts";

export async function testFenceDevices(
  handover: Handover,
  cib: Cib,
): Promise<readonly FenceCheckResult[]> {
  const names = handover.nodes.map(({ name }) => name);
  const { resources } = readState(cib, handover.nowMs());
  const devices = fenceDevices(cib.root);
  const steps: FenceTestStep[] = [];
  const results: DeviceCheckResult[] = [];
  for (const target of names) {
    const query = { cib, target, devices, disabled: disabledDevices(cib.root), gateways: names };
    const own = devicesToTest(query);
    const others = names.filter((name) => name !== target);
    if (own.length === 0) {
      const detail = deviceGap(query).cause;
      results.push({ node: target, device: null, gateway: null, isProven: false, detail });
    }
    // The check refuses SBD, whose disks belong to the running sbd daemon
    for (const step of own.filter(({ device }) => !isSbd(device))) {
      const { device } = step;
      const allowed = gatewaysFor([device], others);
      const hosts = resources.filter(({ configId }) => configId === device.id);
      const started = allowed.find((name) =>
        hosts.some(({ runningOn }) => runningOn.includes(name)),
      );
      steps.push({ ...step, gateway: started ?? allowed[0] ?? target });
    }
  }
  // One node at a time, because many devices allow only one login
  for (const node of handover.nodes) {
    const own = steps.filter(({ gateway }) => gateway === node.name);
    if (own.length === 0) continue;
    const requests = own.map((step, at) => statusRequest(step, `takeover-${at}`));
    const replies = await node.call("readPowerStates", { node: node.name, requests });
    results.push(...own.map((step, at) => judgeFenceTest(step, replies[at]!, true)));
  }
  return withoutUncovered(results, { isComplete: true });
}
