/**
 * Runs resources of class `stonith`, which represent fence devices. Such a resource has no process.
 * "Started" means that this node monitors the device through the local fencing-gateway.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";
import type { RunOutcome } from "@quorate/executor";
import { type FenceDevice, readActionOptions } from "@quorate/fencing-gateway";
import { OCF_EXIT } from "@quorate/ocf";
import { TimeLimit, createLocalRpcClient, serviceAddress, unaryCall } from "@quorate/runtime";
import {
  FencingGatewayServiceClient,
  fenceReplyFromProto,
  fenceRequestToProto,
} from "@quorate/wire";
import { type AgentRunner, type SpawnRequest, settled } from "./agent-run.ts";

const UP: RunOutcome = { status: "done", rc: OCF_EXIT.ok, exitReason: "" };
const DOWN: RunOutcome = { status: "done", rc: OCF_EXIT.notRunning, exitReason: "" };
const RETRY_MS = 100;
/** Extra time for the gateway to reply after the device's timeout has expired. */
const ANSWER_MS = 2_000;

interface Answer {
  readonly outcome: RunOutcome;
  /** True if the gateway was unavailable, stopping or overloaded, so the device was not checked. */
  readonly askAgain: boolean;
}

export function createFenceDeviceRunner({ run, node }: { run: string; node: string }): {
  runner: AgentRunner;
  close(): void;
} {
  const client = createLocalRpcClient(
    FencingGatewayServiceClient,
    serviceAddress(run, "fencing-gateway"),
  );

  /**
   * Checks the fence device through the local fencing-gateway. Retries within the timeout if the
   * gateway is restarting. Also retries if the check failed while the whole machine was paused,
   * because the gateway counts such a pause against its timeouts.
   */
  async function ask(request: SpawnRequest, wanted: () => boolean): Promise<RunOutcome> {
    const own = readActionOptions(deviceOf(request), "monitor").timeoutMs;
    let timeoutMs = own ?? request.operation.timeoutMs;
    const limit = new TimeLimit(timeoutMs);
    const firstId = `${node}/${request.session}/${request.callId}`;
    let fenceId = firstId;
    try {
      for (let attempt = 1; ; attempt += 1) {
        const extensionMs = limit.extensionMs();
        const { outcome, askAgain } = await askOnce(request, fenceId, timeoutMs);
        const failedInPause = outcome !== UP && limit.extensionMs() > extensionMs;
        if (!(askAgain || failedInPause) || !wanted() || limit.leftMs() <= RETRY_MS) return outcome;
        // Use a new id, so that the gateway does not treat the retry as a duplicate of the failed
        // request.
        if (failedInPause) fenceId = `${firstId}.${attempt}`;
        await sleep(RETRY_MS);
        timeoutMs = Math.max(1, Math.round(limit.leftMs()));
      }
    } finally {
      limit.cancel();
    }
  }

  async function askOnce(asked: SpawnRequest, fenceId: string, timeoutMs: number): Promise<Answer> {
    const request = fenceRequestToProto({
      authority: asked.authority,
      fenceId,
      action: "monitor",
      target: null,
      targetBootId: null,
      devices: [deviceOf(asked)],
      timeoutMs,
    });
    try {
      const response = await unaryCall(client, "fence", request, timeoutMs + ANSWER_MS);
      const reply = fenceReplyFromProto(response);
      // A changed host key has its own condition, and must not take the device out of use
      if (reply.outcome === "succeeded" || reply.hasChangedHostKey === true)
        return { outcome: UP, askAgain: false };
      return {
        outcome: { status: "done", rc: OCF_EXIT.error, exitReason: reply.detail },
        askAgain: reply.outcome === "refused",
      };
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      const status = error.code === "QUORATE_TIMEOUT" ? "timeout" : "error";
      return {
        outcome: {
          status,
          rc: OCF_EXIT.error,
          exitReason: `the fencing-gateway did not answer: ${error.message}`,
        },
        askAgain: error.code === "QUORATE_DISCONNECTED",
      };
    }
  }

  const runner: AgentRunner = (request) => {
    const { task, intervalMs } = request.operation;
    if (task === "stop") return settled(UP);
    if (task === "monitor" && intervalMs === 0 && !request.active) return settled(DOWN);
    if (task !== "start" && task !== "monitor")
      return settled({ status: "done", rc: OCF_EXIT.unimplemented, exitReason: "" });
    let wanted = true;
    // The check is read-only, so a cancelled run need not wait for the reply.
    const { promise: unwanted, resolve: giveUp } = Promise.withResolvers<RunOutcome>();
    const kill = (): void => {
      wanted = false;
      giveUp({ status: "error", rc: OCF_EXIT.error, exitReason: "" });
    };
    const outcome = Promise.race([ask(request, () => wanted), unwanted]);
    const ended = outcome.then((known) => ({ outcome: known, lingeringGroup: null }));
    // Executor shutdown need not wait for a device monitor. If the gateway is stopping too, the
    // monitor would block until its timeout.
    return { pid: Promise.resolve(null), ended, mayBeLeft: () => task === "monitor", kill };
  };
  return { runner, close: () => client.close() };
}

function deviceOf({ operation }: SpawnRequest): FenceDevice {
  const { resource, agent, parameters } = operation;
  return { id: resource.replace(/:\d+$/, ""), agent: agent.type, parameters };
}
