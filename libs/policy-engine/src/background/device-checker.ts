/**
 * Checks the fence devices periodically while this node is the DC, one at a time. check-schedule.ts
 * decides which check is due and what to record.
 */
import type { NodeName } from "@quorate/core";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { DeviceCheckSchedule } from "../device-checks/check-schedule.ts";
import { judgeStatusReply, statusRequest } from "../device-checks/status-request.ts";
import { type TaskContext, isDc, submitInOrder, timeOf } from "./task-context.ts";

export interface DeviceCheckPorts {
  /** The time between checks of a node's fence devices. 0 disables the checks. */
  readonly intervalMs: number;
  readonly newId: () => string;
  /** Calls `onReply` once. A timeout is a reply with the outcome `unknown`. */
  readonly askGateway: (
    gateway: NodeName,
    request: FenceRequest,
    onReply: (reply: FenceReply) => void,
  ) => void;
}

export class DeviceChecker {
  readonly #context: TaskContext;
  readonly #ports: DeviceCheckPorts;
  readonly #schedule: DeviceCheckSchedule;
  #isChecking = false;

  constructor(context: TaskContext, ports: DeviceCheckPorts) {
    this.#context = context;
    this.#ports = ports;
    this.#schedule = new DeviceCheckSchedule({ intervalMs: ports.intervalMs });
  }

  tick(): void {
    const context = this.#context;
    const { engine, log } = context;
    const { intervalMs, newId, askGateway } = this.#ports;
    if (this.#isChecking || intervalMs === 0) return;
    if (!isDc(context)) return this.#schedule.reset();
    const step = this.#schedule.next(engine.replica, timeOf(context));
    if (step === null) return;
    this.#isChecking = true;
    const request = statusRequest(step, newId());
    engine.plugs?.onRequest(request);
    askGateway(step.gateway, request, (reply) => {
      engine.plugs?.onReply(reply);
      if (!isDc(context)) this.#schedule.reset();
      const result = judgeStatusReply(step, reply, engine.report);
      const changes = this.#schedule.onResult(engine.replica, result, timeOf(context));
      submitInOrder(context, changes, (error) => {
        this.#isChecking = false;
        // No retry is needed: the next device check records the result if it is still the same
        if (error !== null)
          log.warn({ why: error.message }, "cannot record the result of a fence device check");
      });
    });
  }
}
