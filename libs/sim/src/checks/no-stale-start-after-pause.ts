/**
 * Invariant 10: a machine that resumes from a pause does not obey a start command that waited in
 * its receive buffers during the pause. If the DC resends the command after the pause, the machine
 * may obey the resent command.
 */
import type { NodeName } from "@quorate/core";
import type { ExecutorRequest, Operation } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { Machine } from "../machine.ts";
import { Violation } from "./violation.ts";

/**
 * A command that the DC sends within this time after a node's pause began may be a response to the
 * node's last message before the pause.
 */
const IN_FLIGHT_MS = 10;

export interface Arrival {
  readonly request: ExecutorRequest;
  readonly sentAtMs: number;
  /**
   * The start of the pause during which the command was buffered, or null if it was not buffered.
   */
  readonly pausedAtMs: number | null;
  /** True if `pause-tolerance` was set on every node when the command was sent. */
  readonly isPromised: boolean;
}

export class StaleStarts {
  /**
   * For each node and start command, how long after the node's pause began the command was sent.
   * Null if the node may obey the command, for example because the DC resent the command after the
   * pause.
   */
  readonly #lateMs = new Map<string, number | null>();

  arrived(node: NodeName, { request, sentAtMs, pausedAtMs, isPromised }: Arrival): void {
    if (request.kind !== "execute" || !isStart(request.operation)) return;
    const key = `${node}/${request.operation.transitionKey}`;
    const lateMs = pausedAtMs === null ? 0 : sentAtMs - pausedAtMs;
    if (!isPromised || lateMs <= IN_FLIGHT_MS) this.#lateMs.set(key, null);
    else if (!this.#lateMs.has(key)) this.#lateMs.set(key, lateMs);
  }

  /**
   * Checks that no fence request was buffered during a gateway's pause, because a gateway executes
   * every request that it receives.
   */
  orderArrived(
    gateway: NodeName,
    { action, target }: FenceRequest,
    { sentAtMs, pausedAtMs, isPromised }: Omit<Arrival, "request">,
  ): void {
    const lateMs = pausedAtMs === null ? 0 : sentAtMs - pausedAtMs;
    if ((action !== "off" && action !== "reboot") || !isPromised || lateMs <= IN_FLIGHT_MS) return;
    throw new Violation(
      `invariant 10: ${gateway} gets an order to switch off ${target} that was sent ${Math.round(lateMs)} ms into its pause`,
    );
  }

  spawned({ name }: Pick<Machine, "name">, operation: Operation): void {
    const lateMs = this.#lateMs.get(`${name}/${operation.transitionKey}`) ?? null;
    if (lateMs === null || !isStart(operation)) return;
    throw new Violation(
      `invariant 10: start of ${operation.resource} on ${name} by a command that was sent ${Math.round(lateMs)} ms into its pause`,
    );
  }
}

function isStart({ task, agent }: Operation): boolean {
  return task === "start" && agent.class !== "stonith";
}
