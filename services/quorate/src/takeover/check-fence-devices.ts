/** Reads every node's power status as `quorate fence rehearse` does, while Pacemaker still runs. */
import type { Cib } from "@quorate/cib";
import { fenceDevices, fencePlan, isSbd } from "@quorate/fencing-gateway";
import { type FenceTestStep, judgeFenceTest, statusRequest } from "@quorate/policy-engine";
import type { FenceCheckResult } from "@quorate/preflight";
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
  const results: FenceCheckResult[] = [];
  for (const target of names) {
    const own = [...new Set(fencePlan({ cib, target, devices }).flat(2))];
    const others = names.filter((name) => name !== target);
    if (own.length === 0) {
      const detail = "no fence device can switch it";
      results.push({ node: target, device: null, isProven: false, detail });
    }
    // The check refuses SBD, whose disks belong to the running sbd daemon
    for (const device of own.filter((one) => !isSbd(one))) {
      const hosts = resources.filter(({ configId }) => configId === device.id);
      const started = others.find((name) =>
        hosts.some(({ runningOn }) => runningOn.includes(name)),
      );
      steps.push({ target, device, gateway: started ?? others[0] ?? target });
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
  return results;
}
