/**
 * Fencing as the DC drives it: commit the intent, send the requests, commit the outcome. This file
 * queues the fencings that a transition asks for and chooses their devices; fence-operation.ts runs
 * each one. A fencing that fails or has an unknown outcome is retried through another gateway after
 * a growing pause.
 */
import { type Authority, type BootId, type NodeName, type Time } from "@quorate/core";
import {
  type FenceAction,
  type FenceDevice,
  type FenceReply,
  type GapQuery,
  deviceGap,
  fencePlan,
} from "@quorate/fencing-gateway";
import type { Command, FenceRecord, Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import { disprovedDevices } from "../../fence-state/disproved-devices.ts";
import { holdsFencing } from "../../fence-state/drill-hold.ts";
import { FENCING_PAUSE_MS_MAX, attemptQuery } from "../../fence-state/fence-planning.ts";
import { inTrustedOrder } from "../../fence-state/level-order.ts";
import { otherMachineText } from "../../node-state/new-boot.ts";
import { cancelRequest, withdrawalRequest } from "./cancel-request.ts";
import { type DcFencingContext, FenceOperation, type TargetStatus } from "./fence-operation.ts";
import { GatewaySelection } from "./gateway-selection.ts";
import { lacksUnfencing } from "./implied-unfencing.ts";
import {
  actionFor,
  needsVoteOfOtherMachine,
  whyNotByName,
  withoutDevicesByName,
} from "./other-machine.ts";
import { ReadingWait, isUnread } from "./reading-wait.ts";
import { RetryBackoff } from "./retry-backoff.ts";
import { sbdGap, withoutUnwatchedSbd } from "./sbd-fencing.ts";
import { watchdogGap, withWatchdog } from "./watchdog-countdown.ts";

interface Fencing {
  readonly operation: FenceOperation;
  /** How many nodes could act as the gateway. */
  readonly gatewayCount: number;
  /** The transition's action that waits for this fencing, or null if none does. */
  actionId: number | null;
  /** True if the target had rebooted as of the last call to `advance` or `onView`. */
  hasRebooted: boolean;
}

interface Waiting {
  readonly target: NodeName;
  /** The target's boot id when the fencing was requested. */
  readonly bootId: BootId | null;
  readonly action: FenceAction;
  readonly actionId: number;
  readonly timeoutMs: number;
  readonly reason: string;
}

/**
 * Reports the end of a fencing or unfencing. `actionId` is the transition action that waits for the
 * outcome, if any.
 */
export interface FenceCompletion {
  readonly target: NodeName;
  readonly actionId: number | null;
  readonly succeeded: boolean;
  readonly detail: string;
}

export class DcFencing {
  #fencings: Fencing[] = [];
  #waiting: Waiting[] = [];
  readonly #backoff = new RetryBackoff(FENCING_PAUSE_MS_MAX);
  readonly #gateways = new GatewaySelection();
  readonly #readingWait = new ReadingWait();
  /** For each node, the last fencing that this DC has withdrawn. */
  readonly #withdrawn = new Map<NodeName, string>();
  #counter = 0;

  /**
   * Records a fencing that a previous DC started, since the gateway may still be executing that
   * fencing.
   */
  inherit(fencing: Pick<FenceRecord, "target" | "bootId" | "gateway">): void {
    this.#gateways.inherit(fencing);
  }

  /**
   * Requests a fencing for a transition action. If the same boot of the target is already being
   * fenced, the action waits for that fencing, so that a node is never fenced twice at once.
   */
  request(waiting: Waiting): void {
    const same = this.#fencings.find(
      ({ operation: { intent } }) =>
        intent.target === waiting.target && intent.bootId === waiting.bootId,
    );
    if (same !== undefined && same.actionId === null) {
      same.actionId = waiting.actionId;
    } else this.#waiting.push(waiting);
  }

  /** Call when the transition ends. Drops the queued fencings; fencings in progress continue. */
  detach(): void {
    this.#waiting = [];
    for (const fencing of this.#fencings) fencing.actionId = null;
  }

  /** True if a fencing of this node is in progress. */
  isFencing(node: NodeName): boolean {
    return this.#fencings.some(({ operation }) => operation.intent.target === node);
  }

  /** Ids of the devices that fencings in progress are using. */
  get devicesInUse(): ReadonlySet<string> {
    const devices = this.#fencings.flatMap(({ operation }) => operation.level.flat());
    return new Set(devices.map(({ id }) => id));
  }

  /** Whether a fencing still waits for the answer to this request. */
  awaits(id: string): boolean {
    return this.#fencings.some(({ operation }) => operation.awaits(id));
  }

  /** Call when this node stops being the DC. */
  abandon(): void {
    this.#waiting = [];
    this.#fencings = [];
    this.#gateways.forget();
    this.#withdrawn.clear();
  }

  /** True if a fencing is due or in progress, and its target has not returned by itself. */
  get isNeeded(): boolean {
    return this.#waiting.length > 0 || this.#fencings.some(({ hasRebooted }) => !hasRebooted);
  }

  get idle(): boolean {
    return this.#fencings.length === 0 && this.#waiting.length === 0;
  }

  /** Proposes the fence intents that are due, and times out unanswered requests. */
  advance(
    context: DcFencingContext,
    time: Time,
    transition: number,
  ): { readonly effects: readonly DcEffect[]; readonly completions: readonly FenceCompletion[] } {
    const effects: DcEffect[] = [];
    const completions: FenceCompletion[] = [];
    this.#noteReboots(context.replica);
    for (const fencing of this.#fencings) {
      if (this.#targetStatus(fencing) === "superseded")
        effects.push(...fencing.operation.supersede(time));
    }
    for (const waiting of this.#waiting) {
      if (holdsFencing(context.replica.drills.current, waiting.target)) continue;
      if (context.awaitsAdmission?.(waiting.target, time) === true) continue;
      if (!this.#backoff.isOver(waiting.target, time.nowMs)) continue;
      if (this.isFencing(waiting.target) || this.#awaitsReading(context.replica, waiting, time))
        continue;
      this.#waiting = this.#waiting.filter((other) => other !== waiting);
      const intent = this.#proposeIntent(context, waiting, time, transition);
      if (typeof intent === "string") {
        this.#backoff.failed(waiting.target, time.nowMs);
        effects.push({
          kind: "log",
          level: "error",
          message: "cannot fence",
          fields: { node: waiting.target, why: intent },
        });
        const { target, actionId } = waiting;
        completions.push({ target, actionId, succeeded: false, detail: intent });
      } else {
        effects.push({ kind: "propose", command: intent });
      }
    }
    for (const fencing of this.#fencings)
      effects.push(...fencing.operation.tick(context, this.#targetStatus(fencing), time));
    return { effects, completions };
  }

  /**
   * Call when an administrator's confirmation that the target is off is committed. The machine may
   * be started again at once, so no gateway may continue to fence it. All members are asked,
   * because a gateway may still be executing the request of an earlier attempt or DC.
   */
  onConfirmed(
    { target, by, requestId }: Extract<Command, { kind: "fenceConfirmed" }>,
    { replica, authority }: DcFencingContext,
    time: Time,
  ): readonly DcEffect[] {
    const bootId = replica.nodes.get(target)?.bootId ?? null;
    const request = cancelRequest({ fenceId: requestId, target, bootId }, authority);
    const own = this.#fencings.filter(({ operation }) => operation.intent.target === target);
    this.#waiting = this.#waiting.filter((waiting) => waiting.target !== target);
    return [
      ...replica.view.members.map(({ node: gateway }): DcEffect => ({
        kind: "fenceRequest",
        gateway,
        request,
      })),
      ...own.flatMap(({ operation }) => operation.cancel(by, time)),
    ];
  }

  /**
   * Call when a view is committed. If it admits a new boot of a node whose fencing has not
   * succeeded, no gateway may send that node a further command. All members are told, as in
   * `onConfirmed`.
   */
  onView({ replica, authority }: DcFencingContext): readonly DcEffect[] {
    this.#noteReboots(replica);
    const { members } = replica.view;
    return members.flatMap(({ node, bootId }) => {
      const last = replica.fences.findLast((one) => one.target === node && one.action !== "on");
      if (last === undefined || last.outcome === "succeeded" || last.bootId === bootId) return [];
      if (this.#withdrawn.get(node) === last.fenceId) return [];
      this.#withdrawn.set(node, last.fenceId);
      const request = withdrawalRequest(last, authority);
      return members.map((to): DcEffect => ({ kind: "fenceRequest", gateway: to.node, request }));
    });
  }

  /**
   * Call when the fence intent is committed. Only then may a request be sent to the fence device.
   */
  onFenceStarted(fenceId: string, context: DcFencingContext, time: Time): readonly DcEffect[] {
    return this.#find(fenceId)?.operation.onIntentCommitted(context, time) ?? [];
  }

  /**
   * Handles a gateway's reply. `authority` is the DC's current term and view, used for the requests
   * that follow.
   */
  onReply(reply: FenceReply, authority: Authority, time: Time): readonly DcEffect[] {
    const fencing = this.#fencings.find(({ operation }) => operation.awaits(reply.fenceId));
    if (fencing === undefined) return [];
    const target = this.#targetStatus(fencing);
    return fencing.operation.onReply(reply, { authority, target }, time);
  }

  /**
   * Call when a fencing's outcome is committed. Only then may the transition rely on the outcome.
   */
  onFenceEnded(
    command: Extract<Command, { kind: "fenceEnded" }>,
    time: Time,
  ): readonly FenceCompletion[] {
    const fencing = this.#find(command.fenceId);
    if (fencing === undefined) return [];
    this.#fencings = this.#fencings.filter((other) => other !== fencing);
    const succeeded = command.outcome === "succeeded";
    const { operation, actionId, gatewayCount } = fencing;
    const { target } = operation.intent;
    if (succeeded) {
      this.#backoff.succeeded(target);
      this.#gateways.succeeded(target);
    } else this.#backoff.failed(target, time.nowMs, gatewayCount);
    return [{ target, actionId, succeeded, detail: command.detail }];
  }

  /**
   * True while no node has reported on the metadata of a device's agent, as just after the device
   * was added. After the wait, the fencing continues without that device.
   */
  #awaitsReading(replica: Replica, { target }: Waiting, { nowMs }: Time): boolean {
    const devices = fencePlan(attemptQuery(replica, target)).flat(2);
    return this.#readingWait.leftMs(devices, nowMs) > 0;
  }

  #noteReboots({ nodes }: Replica): void {
    for (const fencing of this.#fencings) {
      const { target, bootId } = fencing.operation.intent;
      fencing.hasRebooted = (nodes.get(target)?.bootId ?? null) !== bootId;
    }
  }

  #find(fenceId: string): Fencing | undefined {
    return this.#fencings.find(({ operation }) => operation.intent.fenceId === fenceId);
  }

  #targetStatus({ operation, hasRebooted }: Fencing): TargetStatus {
    if (!hasRebooted) return "sameBoot";
    const isQueued = this.#waiting.some(({ target }) => target === operation.intent.target);
    return isQueued ? "superseded" : "rebooted";
  }

  #proposeIntent(
    context: DcFencingContext,
    waiting: Waiting,
    time: Time,
    transition: number,
  ): Command | string {
    const { replica } = context;
    const disproved = new Set([
      ...disprovedDevices(replica, waiting.target),
      ...(context.distrusted?.(waiting.target) ?? []),
    ]);
    const query = attemptQuery(replica, waiting.target, context.members);
    const devices = query.devices.filter(
      (device) => !disproved.has(device.id) && whyNotReady(replica, device, waiting) === null,
    );
    const known = inTrustedOrder(replica, waiting.target, fencePlan({ ...query, devices }));
    const watched = withoutUnwatchedSbd(known, replica, waiting);
    const refusal = whyNotByName(context, waiting.target);
    const usable = refusal === null ? watched : withoutDevicesByName(watched);
    const plan = needsVoteOfOtherMachine(context, waiting.target)
      ? usable
      : withWatchdog(usable, replica, { ...waiting, distrusted: disproved });
    const candidates = [...new Set(plan.flat(2))];
    if (candidates.length === 0 && refusal !== null)
      return `${refusal}. ${otherMachineText(waiting.target)}`;
    if (candidates.length === 0)
      return disproved.size === 0
        ? (sbdGap(known, replica, waiting) ?? noDeviceText(replica, waiting, query))
        : `${[...disproved].join(", ")} wrongly reported ${waiting.target} as off, and no other fence device covers it`;
    const busy = this.#fencings.map(({ operation }) => operation.gateway);
    const gateways = plan.map((level) =>
      level.flatMap(
        (part) =>
          this.#gateways.choose({ ...context, target: waiting.target, devices: part, busy }) ?? [],
      ),
    );
    const [gateway] = gateways[0]!;
    if (gateway === undefined) return "no node is left to act as fencing-gateway";
    const action = actionFor(context, waiting.target, waiting.action);
    this.#counter += 1;
    const fenceId = `${transition}.${this.#counter}.${waiting.target}.${time.wallMs}`;
    const bootId = replica.nodes.get(waiting.target)?.bootId ?? null;
    const { target, actionId, timeoutMs: deviceTimeoutMs } = waiting;
    const isMember = replica.nodes.get(target)?.condition === "member";
    const hasPower =
      isMember && context.heartbeats?.wasRecentAtLastReport({ target, bootId }) === true;
    const intent = { fenceId, target, bootId, action, plan, deviceTimeoutMs, hasPower };
    this.#fencings.push({
      operation: new FenceOperation(intent, gateways, this.#gateways),
      gatewayCount: context.members.filter((member) => member !== target).length,
      actionId,
      hasRebooted: false,
    });
    return {
      kind: "fenceStarted",
      atMs: time.wallMs,
      fenceId,
      target: waiting.target,
      bootId,
      action,
      gateway,
      devices: candidates.map(({ id }) => id),
      reason: waiting.reason,
    };
  }
}

/** Returns why a device of the target's plan cannot be used at the moment, or null if it can. */
function whyNotReady(replica: Replica, device: FenceDevice, { target }: Waiting): string | null {
  if (isUnread(device)) return `no node has read the metadata of ${device.agent}`;
  if (!lacksUnfencing(replica, device, target)) return null;
  return `${device.id} has not unfenced ${target}, so it cannot be relied on to cut it off`;
}

function noDeviceText(replica: Replica, waiting: Waiting, query: GapQuery): string {
  const [unready] = fencePlan(query)
    .flat(2)
    .flatMap((device) => whyNotReady(replica, device, waiting) ?? []);
  if (unready !== undefined) return unready;
  const { cause, remedy } = deviceGap(query);
  const watchdog = watchdogGap(replica, waiting);
  const reliesOnWatchdog = watchdog !== "" && query.devices.length + query.disabled.length === 0;
  return reliesOnWatchdog ? `${cause}${watchdog}` : `${cause}${watchdog}. ${remedy}`;
}
