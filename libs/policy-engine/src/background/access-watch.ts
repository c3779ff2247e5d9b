/** Runs the checks of access-checks.ts in turn while this node is the DC. */
import type { MonotonicMs } from "@quorate/core";
import type { FenceReply } from "@quorate/fencing-gateway";
import {
  type AccessCheck,
  accessChecks,
  lostAccessChanges,
} from "../device-checks/access-checks.ts";
import { statusRequest } from "../device-checks/status-request.ts";
import type { DeviceCheckPorts } from "./device-checker.ts";
import { type TaskContext, isDc, submitInOrder } from "./task-context.ts";

const PAUSE_MS = 5_000;

export class AccessWatch {
  readonly #context: TaskContext;
  readonly #ports: Omit<DeviceCheckPorts, "intervalMs">;
  /** One entry for each lost access that was reported for a node's current boot. */
  #reported: readonly AccessCheck[] = [];
  /** Infinite while a check is in progress. */
  #dueAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #turn = 0;

  constructor(context: TaskContext, ports: Omit<DeviceCheckPorts, "intervalMs">) {
    this.#context = context;
    this.#ports = ports;
  }

  tick(): void {
    if (this.#context.timers.nowMs() < this.#dueAtMs) return;
    const checks = this.#checks();
    if (checks.length === 0) return this.#pause();
    const check = checks[this.#turn++ % checks.length]!;
    const request = statusRequest(check, this.#ports.newId());
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    this.#ports.askGateway(check.gateway, request, (reply) => this.#onReply(check, reply));
  }

  #onReply(check: AccessCheck, { outcome, powered }: FenceReply): void {
    const isCurrent = this.#checks().some((one) => isSame(one, check));
    if (!isCurrent || outcome !== "succeeded" || powered !== false) return this.#pause();
    const { engine, timers } = this.#context;
    const changes = lostAccessChanges(engine.replica, check, timers.wallMs());
    submitInOrder(this.#context, changes, (error) => {
      const { nodes } = engine.replica;
      const kept = this.#reported.filter((one) => nodes.get(one.target)?.bootId === one.bootId);
      this.#reported = error === null ? [...kept, check] : kept;
      this.#pause();
    });
  }

  #checks(): readonly AccessCheck[] {
    const { engine, timers } = this.#context;
    if (!isDc(this.#context)) return [];
    // A silent node could not repeat its unfencing, without which a reservation does not fence it
    const isSilent = ({ target }: AccessCheck): boolean =>
      engine.report?.peers.some(({ node, state }) => node === target && state !== "alive") ?? true;
    return accessChecks(engine.replica, timers.wallMs())
      .filter((check) => !isSilent(check))
      .filter(
        (check) => this.#reported.filter((one) => isSame(one, check)).length < check.reportsMax,
      );
  }

  #pause(): void {
    this.#dueAtMs = this.#context.timers.nowMs() + PAUSE_MS;
  }
}

function isSame(a: AccessCheck, b: AccessCheck): boolean {
  return a.target === b.target && a.bootId === b.bootId && a.device.id === b.device.id;
}
