/** `quorate fence rehearse`: reads each node's power status through another node's gateway. */
import {
  type Engine,
  type DeviceCheckResult,
  type FenceTestStep,
  judgeStatusReply,
  planFenceTest,
  fenceTestChanges,
  statusRequest,
  withoutUncovered,
} from "@quorate/policy-engine";
import { type NodeName, QuorateError, reasonOf } from "@quorate/core";
import {
  type FenceReply,
  type FenceRequest,
  allFenceDevices,
  fenceDevices,
} from "@quorate/fencing-gateway";
import type { Clock, Logger } from "@quorate/runtime";
import type { RehearseFencingRequestProto, RehearseFencingResponseProto } from "@quorate/wire";
import type { Requests } from "./submit-to-log.ts";

export interface FenceTestParts {
  readonly engine: Pick<Engine, "replica" | "report"> & Partial<Pick<Engine, "plugs">>;
  /** Never rejects. */
  readonly askGateway: (gateway: NodeName, request: FenceRequest) => Promise<FenceReply>;
  readonly newId: () => string;
}

export interface RecordingParts extends FenceTestParts {
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
  readonly log: Logger;
}

const AT_ONCE = 4;

/** Reads one node's power status from one device, through the gateway that would fence it. */
async function checkDevice(
  { engine, askGateway, newId }: FenceTestParts,
  step: FenceTestStep,
): Promise<DeviceCheckResult> {
  const request = statusRequest(step, newId());
  engine.plugs?.onRequest(request);
  const reply = await askGateway(step.gateway, request);
  engine.plugs?.onReply(reply);
  return judgeStatusReply(step, reply, engine.report);
}

export function fenceTestCall(
  parts: RecordingParts,
): (request: RehearseFencingRequestProto) => Promise<RehearseFencingResponseProto> {
  return async ({ device = null }) => {
    const { cib } = parts.engine.replica;
    const isKnown = device === null || allFenceDevices(cib.root).some(({ id }) => id === device);
    if (!isKnown) throw new QuorateError("QUORATE_NOT_FOUND", `no fence device ${device}`);
    if (device !== null && !fenceDevices(cib.root).some(({ id }) => id === device)) {
      const message = `fence device ${device} is disabled. Run \`quorate resource enable ${device}\``;
      throw new QuorateError("QUORATE_USAGE", message);
    }
    return { proofs: await checkAndRecord(parts, device) };
  };
}

/** Like `checkAllDevices`, but the status and the readiness then show the same results. */
export async function checkAndRecord(
  parts: RecordingParts,
  device: string | null,
): Promise<DeviceCheckResult[]> {
  const proofs = await checkAllDevices(parts, device);
  await record(parts, proofs);
  return proofs;
}

/**
 * Records the results of the fence device checks in the log. Never rejects, because the user must
 * see the results even if the node has no quorum and cannot record them.
 */
async function record(
  { engine, requests, clock, log }: RecordingParts,
  proofs: readonly DeviceCheckResult[],
): Promise<void> {
  try {
    for (const change of fenceTestChanges(engine.replica, proofs, clock.wallMs())) {
      await requests.submit((requestId) => ({ ...change, requestId }));
    }
  } catch (error) {
    log.warn({ why: reasonOf(error) }, "the results of the fence test were not recorded");
  }
}

/** Checks one device, or all if `device` is null. Results are sorted by node and device. */
export async function checkAllDevices(
  parts: FenceTestParts,
  device: string | null,
): Promise<DeviceCheckResult[]> {
  const { steps, gaps } = planFenceTest(parts.engine.replica, device);
  const proofs: DeviceCheckResult[] = [...gaps];
  const queue = [...steps];
  const worker = async (): Promise<void> => {
    for (let step = queue.shift(); step !== undefined; step = queue.shift()) {
      proofs.push(await checkDevice(parts, step));
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  return withoutUncovered(proofs, { isComplete: device === null }).toSorted(byNodeAndDevice);
}

function byNodeAndDevice(a: DeviceCheckResult, b: DeviceCheckResult): number {
  const [one, other] = [a, b].map(({ node, device }) => `${node} ${device ?? ""}`) as [
    string,
    string,
  ];
  return one < other ? -1 : 1;
}
