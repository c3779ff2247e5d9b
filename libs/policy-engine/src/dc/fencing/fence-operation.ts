/**
 * The state machine for one fencing of one node:
 *
 * 1. `committingIntent`: waits for the commit of the fence intent, which dc-fencing.ts proposes.
 * 2. `awaitingGateway`: waits for the reply to one request, and is entered again for each request.
 * 3. `awaitingWatchdog`: waits for the watchdog countdown, only if the watchdog is the last level.
 *    `awaitingSbd`: holds back the success of an SBD device until the target's lease has run out.
 *    `awaitingOtherMachine`: holds back a success while another machine has the target's name.
 * 4. `committingResult`: the outcome is proposed on entering this state.
 *
 * The gateway switches the power and confirms the result
 * (libs/fencing-gateway/src/gateway/attempt.ts). The `verify` step here is not that confirmation:
 * in a level with several devices, it only re-reads the power supplies that were switched earlier.
 *
 * No device is touched before the intent is committed. A timeout counts as `unknown`, never as
 * `succeeded`.
 */
import type { Authority, BootId, MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceAction,
  type FenceDevice,
  type FenceLevel,
  type FenceReply,
  type FenceRequest,
  describeDevice,
  isSbd,
  mayRestorePower,
  provesBootEnded,
  requestTimes,
  withSingleOn,
} from "@quorate/fencing-gateway";
import type { Command, Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import { type PlanPosition, nextInLevel, startOfLevel } from "./fence-request-sequence.ts";
import type { GatewaySelection } from "./gateway-selection.ts";
import { OffStopwatch } from "./off-stopwatch.ts";
import { OtherMachineCheck, survivalText } from "./other-machine.ts";
import { SbdFencing, isSbdReply } from "./sbd-fencing.ts";
import { LastHeartbeats, WatchdogCountdown, isWatchdog } from "./watchdog-countdown.ts";

/**
 * The DC waits this much longer than the gateway's own timeout before counting the outcome as
 * unknown.
 */
const REPLY_SLACK_MS = 2_000;

/**
 * Returns the ids of the devices that this node has seen report the running target as off. The log
 * may not have them yet, or no longer.
 */
export type LocalDistrust = (target: NodeName) => readonly string[];

export interface DcFencingContext {
  readonly replica: Replica;
  readonly authority: Authority;
  readonly node: NodeName;
  /** The nodes in the view. Each of them can act as a fencing gateway. */
  readonly members: readonly NodeName[];
  /** When each node's last heartbeat arrived. By default, no heartbeats are known. */
  readonly heartbeats?: LastHeartbeats;
  /** True while the DC lets a rebooted node rejoin, instead of fencing its earlier boot. */
  readonly awaitsAdmission?: ((node: NodeName, time: Time) => boolean) | undefined;
  /** By default, only the log disproves devices. */
  readonly distrusted?: LocalDistrust | undefined;
}

/** A period in which the target may be fencing this node. */
export interface Blackout {
  readonly fromMs: MonotonicMs;
  readonly untilMs: MonotonicMs;
}

/** The parameters of a fencing. They are fixed when the fence intent is proposed. */
export interface FenceIntent {
  readonly fenceId: string;
  readonly target: NodeName;
  /** The boot id of the target that this fencing must end. */
  readonly bootId: BootId | null;
  readonly action: FenceAction;
  readonly plan: readonly FenceLevel[];
  /** The value of `stonith-timeout`. */
  readonly deviceTimeoutMs: number;
  /** True if the target is known to have power, so that the time of its `off` is meaningful. */
  readonly hasPower: boolean;
  /** If a level fails in this period, the fencing ends instead of trying the next level. */
  readonly blackout?: Blackout | null;
}

/** The state of a fencing whose intent has been committed. */
interface Committed {
  readonly targetBootId: BootId | null;
  /**
   * The watchdog countdown, which starts when the fence intent is committed and runs while the
   * devices are tried.
   */
  readonly watchdog: WatchdogCountdown;
  readonly sbd: SbdFencing;
  readonly otherMachine: OtherMachineCheck;
  /** Null unless the target is known to have power. */
  readonly stopwatch: OffStopwatch | null;
  /**
   * The DC's latest authority (term and view). Gateways refuse requests that carry an older
   * authority.
   */
  authority: Authority;
}

type State =
  | { readonly kind: "committingIntent" }
  | {
      readonly kind: "awaitingGateway";
      readonly committed: Committed;
      readonly deadlineMs: MonotonicMs;
    }
  | { readonly kind: "awaitingWatchdog"; readonly committed: Committed }
  | { readonly kind: "awaitingSbd"; readonly committed: Committed; readonly sent: StepResult }
  | { readonly kind: "awaitingOtherMachine"; readonly committed: Committed }
  | { readonly kind: "committingResult" };

type FenceEnded = Extract<Command, { kind: "fenceEnded" }>;
type Outcome = "succeeded" | "failed" | "unknown";

interface StepResult {
  readonly outcome: Outcome;
  readonly device: string | null;
  readonly detail: string;
}

/**
 * Whether the target has rebooted since this fencing began. `rebooted`: the target has a new boot
 * id. `superseded`: the target has a new boot id, and a fencing of that new boot is waiting.
 */
export type TargetStatus = "sameBoot" | "rebooted" | "superseded";

export class FenceOperation {
  readonly intent: FenceIntent;
  readonly #selection: GatewaySelection;
  /** The gateway for each request, by fencing level and by position within the level. */
  readonly #gateways: readonly NodeName[][];
  #state: State = { kind: "committingIntent" };
  #position: PlanPosition = startOfLevel(0);
  #requestCount = 0;
  /** The devices that have succeeded in the current level. */
  #devices: string[] = [];
  readonly #details: string[] = [];
  /** The outcome if no level succeeds. */
  #failure: Exclude<Outcome, "succeeded"> = "failed";

  constructor(intent: FenceIntent, gateways: readonly NodeName[][], selection: GatewaySelection) {
    this.intent = intent;
    this.#gateways = gateways;
    this.#selection = selection;
  }

  get level(): FenceLevel {
    return this.intent.plan[this.#position.level]!;
  }

  get gateway(): NodeName {
    return this.#gateways[this.#position.level]![this.#position.part]!;
  }

  /**
   * True if only an SBD message is outstanding. Unlike a power command, it cannot harm a later boot
   * of the target, so the fencing may be abandoned.
   */
  get awaitsOnlySbd(): boolean {
    const { kind } = this.#state;
    if (this.level.length > 1) return false;
    return kind === "awaitingSbd" || (kind === "awaitingGateway" && this.#part.every(isSbd));
  }

  awaits(requestId: string): boolean {
    return "committed" in this.#state && this.#requestId === requestId;
  }

  onIntentCommitted(context: DcFencingContext, time: Time): readonly DcEffect[] {
    if (this.#state.kind !== "committingIntent") return [];
    const { replica, authority } = context;
    const targetBootId = replica.nodes.get(this.intent.target)?.bootId ?? null;
    const watchdog = new WatchdogCountdown(replica, this.intent);
    const sbd = new SbdFencing(replica, this.intent);
    const { action, plan, hasPower } = this.intent;
    const isTimed = hasPower && action !== "on";
    const stopwatch = isTimed ? new OffStopwatch(plan) : null;
    const otherMachine = new OtherMachineCheck(context, this.intent.target);
    const committed = { authority, targetBootId, watchdog, sbd, stopwatch, otherMachine };
    return this.#send(committed, time);
  }

  onReply(
    reply: FenceReply,
    { authority, target }: { readonly authority: Authority; readonly target: TargetStatus },
    time: Time,
  ): readonly DcEffect[] {
    if (!("committed" in this.#state) || this.#state.kind === "awaitingSbd") return [];
    if (this.#state.kind === "awaitingOtherMachine") return [];
    const { committed } = this.#state;
    committed.authority = authority;
    committed.stopwatch?.onReply(this.level, reply, time.nowMs);
    const result = this.#resultOf(reply);
    const endsBoot = result.outcome === "succeeded" && this.intent.action !== "on";
    if (endsBoot && isSbdReply(this.#part, result.device)) {
      this.#state = { kind: "awaitingSbd", committed, sent: result };
      return [];
    }
    return this.#onResult(committed, result, target, time);
  }

  /** Handles timeouts, a lost gateway and the end of the watchdog's countdown. */
  tick(context: DcFencingContext, target: TargetStatus, time: Time): readonly DcEffect[] {
    const state = this.#state;
    if (!("committed" in state)) return [];
    const { committed } = state;
    committed.authority = context.authority;
    committed.watchdog.tick(time.nowMs);
    committed.sbd.tick(time.nowMs);
    if (state.kind === "awaitingOtherMachine") return this.#awaitOtherMachine(committed, time);
    if (state.kind === "awaitingSbd") {
      const waited = committed.sbd.outcome(time.nowMs, context.heartbeats ?? new LastHeartbeats());
      if (waited === null) return [];
      const detail = `${state.sent.detail}; ${waited.detail}`;
      const result = { outcome: waited.outcome, device: state.sent.device, detail };
      return this.#onResult(committed, result, target, time);
    }
    if (state.kind === "awaitingWatchdog") {
      const result = committed.watchdog.outcome(
        time.nowMs,
        context.heartbeats ?? new LastHeartbeats(),
      );
      return result === null ? [] : this.#onResult(committed, result, target, time);
    }
    if (time.nowMs > state.deadlineMs) {
      const detail = `no answer from the fencing-gateway on ${this.gateway}`;
      return this.#onResult(committed, { outcome: "unknown", device: null, detail }, target, time);
    }
    if (target !== "sameBoot" || context.members.includes(this.gateway)) return [];
    return this.#changeGateway(committed, context, time);
  }

  /**
   * Ends this fencing without waiting for the gateway's reply, because a later boot of the target
   * must be fenced now.
   */
  supersede(time: Time): readonly DcEffect[] {
    if (!("committed" in this.#state)) return [];
    // Avoid this gateway for the next fencing, because it is still busy with the abandoned request
    this.#selection.failed(this.intent.target, this.#part, this.gateway);
    return [this.#endAfterReboot(time)];
  }

  /**
   * Ends this fencing, because an administrator has confirmed that the target is off. A fence
   * intent that is still being committed is ahead of the result in the log.
   */
  cancel(by: string, time: Time): readonly DcEffect[] {
    if (this.#state.kind === "committingResult") return [];
    this.#details.push(`cancelled: ${by} confirmed that ${this.intent.target} is off`);
    return [this.#end("unknown", null, time)];
  }

  get #part(): readonly FenceDevice[] {
    return this.level[this.#position.part]!;
  }

  get #requestId(): string {
    const { fenceId } = this.intent;
    return this.#requestCount === 0 ? fenceId : `${fenceId}/${this.#requestCount}`;
  }

  #resultOf({ outcome, powered, device, detail }: FenceReply): StepResult {
    if (this.#position.step === "verify" && outcome === "succeeded" && powered !== false)
      return {
        outcome: "failed",
        device,
        detail: `${device ?? "a device"} reports that the power is on again`,
      };
    return { outcome: outcome === "refused" ? "failed" : outcome, device, detail };
  }

  /**
   * Resends the request through another gateway. If no other gateway is available, the current
   * request is left to time out.
   */
  #changeGateway(committed: Committed, context: DcFencingContext, time: Time): readonly DcEffect[] {
    const { target } = this.intent;
    const gateway = this.#selection.choose({ ...context, target, devices: this.#part, busy: [] });
    if (gateway === null) return [];
    this.#details.push(`the gateway node ${this.gateway} was lost`);
    this.#gateways[this.#position.level]![this.#position.part] = gateway;
    return this.#sendNext(committed, this.#position, time);
  }

  #onResult(
    committed: Committed,
    { outcome, device, detail }: StepResult,
    target: TargetStatus,
    time: Time,
  ): readonly DcEffect[] {
    const { plan, action, blackout } = this.intent;
    this.#details.push(detail);
    if (outcome === "unknown") this.#failure = "unknown";
    let next: PlanPosition | null;
    if (outcome === "succeeded") {
      if (device !== null && this.#position.step === "switch") this.#devices.push(device);
      next = nextInLevel(this.#position, this.level, action);
      if (next === null)
        return [...this.#powerOn(committed), ...this.#onLevelDone(committed, time)];
    } else {
      this.#selection.failed(this.intent.target, this.#part, this.gateway);
      this.#devices = [];
      const level = this.#position.level + 1;
      next = level < plan.length ? startOfLevel(level) : null;
      if (
        next !== null &&
        blackout &&
        blackout.fromMs < time.nowMs &&
        time.nowMs < blackout.untilMs
      ) {
        this.#details.push(
          `the other devices wait while ${this.intent.target} may fence this node`,
        );
        next = null;
      }
    }
    // A target that has rebooted keeps running, so do not leave any of its power supplies switched
    // off
    const restored = target === "rebooted" ? this.#powerOn(committed) : [];
    if (next === null) return [...restored, this.#end(this.#failure, device, time)];
    if (target !== "sameBoot") return [...restored, this.#endAfterReboot(time)];
    return this.#sendNext(committed, next, time);
  }

  #sendNext(committed: Committed, position: PlanPosition, time: Time): readonly DcEffect[] {
    this.#position = position;
    this.#requestCount += 1;
    return this.#send(committed, time);
  }

  /**
   * Sends the current request. A reboot through several devices is sent as "off" to each device, so
   * that all power supplies are off together.
   */
  #send(committed: Committed, { nowMs }: Time): readonly DcEffect[] {
    const { level, intent } = this;
    if (isWatchdog(level)) {
      this.#state = { kind: "awaitingWatchdog", committed };
      return [];
    }
    const switchAction = level.length > 1 && intent.action === "reboot" ? "off" : intent.action;
    const action = this.#position.step === "verify" ? "status" : switchAction;
    const devices = committed.sbd.forRequest(this.#part);
    const isCondition = devices.every((one) => describeDevice(one).effect === "tests-condition");
    const marks = isCondition && level.length > 1 ? { isCondition } : {};
    const order = { action, fenceId: this.#requestId, devices, ...marks } as const;
    const effect = this.#request(committed, this.gateway, order);
    committed.stopwatch?.onRequest(nowMs);
    const deadlineMs = nowMs + effect.request.timeoutMs + REPLY_SLACK_MS;
    this.#state = { kind: "awaitingGateway", committed, deadlineMs };
    return [effect];
  }

  /**
   * Switches the power back on, to complete a reboot through several devices. The replies are not
   * awaited: power-on-retries.ts follows up.
   */
  #powerOn(committed: Committed): readonly DcEffect[] {
    const { level, intent } = this;
    if (intent.action !== "reboot" || level.length === 1) return [];
    const gateways = this.#gateways[this.#position.level]!;
    return level
      .map((devices, part) => ({ devices, gateway: gateways[part]! }))
      .filter(({ devices }) => devices.every(mayRestorePower))
      .map(({ devices, gateway }, part) => {
        const fenceId = `${intent.fenceId}/on/${part}`;
        return this.#request(committed, gateway, {
          action: "on",
          fenceId,
          devices: devices.map(withSingleOn),
        });
      });
  }

  #request(
    { authority, targetBootId }: Committed,
    gateway: NodeName,
    order: Pick<FenceRequest, "action" | "fenceId" | "devices" | "isCondition">,
  ): Extract<DcEffect, { kind: "fenceRequest" }> {
    const { target, deviceTimeoutMs } = this.intent;
    const times = requestTimes(order.devices, { action: order.action, target, deviceTimeoutMs });
    const request: FenceRequest = { authority, target, targetBootId, ...order, ...times };
    return { kind: "fenceRequest", gateway, request };
  }

  #endAfterReboot(time: Time): DcEffect {
    this.#details.push(`${this.intent.target} has rebooted in the meantime`);
    return this.#end(this.#failure, null, time);
  }

  /** The devices through which the current level has succeeded. */
  get #used(): readonly FenceDevice[] {
    const ids = this.#devices;
    return this.level.flat().filter(({ id }) => ids.length === 0 || ids.includes(id));
  }

  #onLevelDone(committed: Committed, time: Time): readonly DcEffect[] {
    const isByName = !isWatchdog(this.level) && !this.#used.some(isSbd);
    if (!isByName || this.intent.action === "on" || !committed.otherMachine.isNeeded)
      return [this.#succeed(committed, time)];
    this.#state = { kind: "awaitingOtherMachine", committed };
    return this.#awaitOtherMachine(committed, time);
  }

  #awaitOtherMachine(committed: Committed, time: Time): readonly DcEffect[] {
    const survival = committed.otherMachine.outcome(time.nowMs);
    if (survival === null) return [];
    this.#details.push(survivalText(survival, this.intent.target));
    if (survival === "survived") return [this.#succeed(committed, time)];
    return [this.#end("unknown", this.#devices.join(",") || null, time)];
  }

  #succeed({ stopwatch }: Committed, time: Time): DcEffect {
    const ids = this.#devices;
    const isIsolated = !this.#used.some(provesBootEnded);
    const ended = this.#ended("succeeded", ids.length === 0 ? null : ids.join(","), time);
    if (isIsolated) return { kind: "propose", command: { ...ended, isIsolated } };
    const offTime = stopwatch?.read(this.level, ids) ?? null;
    return { kind: "propose", command: offTime === null ? ended : { ...ended, offTime } };
  }

  #end(outcome: Exclude<Outcome, "succeeded">, device: string | null, time: Time): DcEffect {
    return { kind: "propose", command: this.#ended(outcome, device, time) };
  }

  #ended(outcome: Outcome, device: string | null, { wallMs: atMs }: Time): FenceEnded {
    this.#state = { kind: "committingResult" };
    const { fenceId } = this.intent;
    const detail = this.#details.join(" + ");
    return { kind: "fenceEnded", atMs, fenceId, outcome, device, detail };
  }
}
