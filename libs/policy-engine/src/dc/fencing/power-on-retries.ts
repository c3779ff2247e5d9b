/**
 * Completes reboots. The first `on` follows the `off` at once. The DC then reads the status until
 * the device shows "on", and repeats the command meanwhile. No transition waits for this.
 *
 * A retry is a status read, a log entry and the `on`. The read shows that the gateway is not
 * paused. The entry shows that this node is still the DC, and has applied every fence intent and
 * confirmation. Source: docs/adr/0045-slow-devices.md.
 */
import { clusterValue } from "@quorate/cib";
import type { Authority, MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  type FenceReply,
  isFencingEnabled,
  requestTimes,
  withSingleOn,
} from "@quorate/fencing-gateway";
import type { Command, CommandOutcome, FenceRecord, Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import { deviceQueryTimeoutMs } from "../../fence-state/device-query-timeout.ts";
import {
  POWER_ONS_DOCUMENT,
  type PowerOn,
  type PowerOnState,
  documentWith,
  isLatestEvent,
  lagMsOf,
  unsettledPowerOns,
} from "../../fence-state/power-ons.ts";
import { cancelRequest } from "./cancel-request.ts";
import { probeRequest } from "./gateway-probes.ts";
import { GatewaySelection } from "./gateway-selection.ts";

/** The last `on` is sent after this time. BMCs refuse the command for up to a minute. */
const RETRY_MS = 90_000;
/** An older reboot is not completed, as after an outage: somebody may be at the machine by now. */
const AGE_MS_MAX = 600_000;
/** The pause before each read. The last value repeats. */
const PAUSES_MS: readonly number[] = [500, 1_000, 2_000, 4_000, 8_000, 10_000];
const OVERDUE_PAUSE_MS = 60_000;
/** After a slower commit, the gateway's answer is too old to send it a command. */
const COMMIT_MS_MAX = 3_000;
/** No attempt outlasts this many further reboots of its target. */
const CANCELLED_BOOTS_MAX = 4;

export interface PowerOnContext {
  readonly authority: Authority;
  /** The members that can act as a gateway. */
  readonly members: readonly NodeName[];
}

interface PowerOnOptions {
  readonly node: NodeName;
  /** Identifies this DC's leadership term. */
  readonly name: string;
  readonly replica: Replica;
  readonly emit: (effect: DcEffect) => void;
}

type Step =
  | { readonly kind: "pause"; readonly untilMs: MonotonicMs }
  | { readonly kind: "status" | "on"; readonly id: string; readonly gateway: NodeName }
  | {
      readonly kind: "commit";
      readonly id: string;
      /** The gateway that gets an `on` after the commit, if any. */
      readonly gateway: NodeName | null;
      readonly untilMs: MonotonicMs;
    };

/** One power-on, during one boot of its node. */
interface Watch {
  powerOn: PowerOn;
  readonly sinceMs: MonotonicMs;
  step: Step;
  pauses: number;
  retriedAtMs: MonotonicMs;
}

export class PowerOnRetries {
  readonly #options: PowerOnOptions;
  readonly #gateways = new GatewaySelection();
  /** Each node's last fencing at the time of a confirmation. Its success may be logged later. */
  readonly #confirmed = new Map<NodeName, string | undefined>();
  #watches = new Map<string, Watch>();
  #applied = -1;
  #count = 0;

  constructor(options: PowerOnOptions) {
    this.#options = options;
  }

  /** True if the node may be switched on to complete this reboot. */
  isWanted(fence: FenceRecord): boolean {
    const isConfirmed = this.#confirmed.get(fence.target) === fence.fenceId;
    return !isConfirmed && isLatestEvent(this.#options.replica, fence);
  }

  tick(context: PowerOnContext, time: Time): void {
    this.#update(context, time);
    for (const watch of this.#watches.values()) {
      const { step } = watch;
      const isOver =
        "untilMs" in step ? time.nowMs >= step.untilMs : !context.members.includes(step.gateway);
      if (isOver) this.#read(watch, context, time);
    }
  }

  /** Call for every applied entry, before any fencing acts on it. */
  onApplied(
    command: Command,
    { error }: CommandOutcome,
    context: PowerOnContext,
    time: Time,
  ): void {
    if (command.kind === "fenceConfirmed" && error === null) {
      const last = this.#options.replica.fences.findLast(({ target }) => target === command.target);
      this.#confirmed.set(command.target, last?.fenceId);
      this.#cancelEarlierReboots(command.target, context);
    }
    if (command.kind === "fenceStarted" && command.action !== "on")
      this.#cancelEarlierReboots(command.target, context);
    if (this.#watches.size === 0) return;
    this.#update(context, time);
    const watch = command.kind === "document" ? this.#find(command.requestId) : undefined;
    if (watch?.step.kind !== "commit") return;
    const { gateway, untilMs } = watch.step;
    const isInTime = error === null && time.nowMs < untilMs;
    if (gateway === null || !isInTime || !this.#mayRetry(watch)) return pause(watch, time);
    watch.retriedAtMs = time.nowMs;
    this.#send(watch, "on", gateway, context);
  }

  onReply({ fenceId, outcome, powered, device, isNotCovered }: FenceReply, time: Time): void {
    const watch = this.#find(fenceId);
    if (watch === undefined || "untilMs" in watch.step) return;
    const { step, powerOn, sinceMs } = watch;
    const isOn = outcome === "succeeded" && (step.kind === "on" || powered === true);
    const isUnrelated = isNotCovered === true && !powerOn.getsOn;
    if (isOn || isUnrelated) return this.#commit(watch, "settled", null, time);
    if (step.kind === "on" || outcome === "refused") return pause(watch, time);
    if (outcome !== "succeeded")
      this.#gateways.failed(powerOn.fence.target, [powerOn.device], step.gateway);
    if (this.#isBack(powerOn)) {
      // The node may run on another power supply. A device that fails has a problem of its own
      const waitMs = Math.max(RETRY_MS, lagMsOf(this.#options.replica, powerOn.device));
      if (time.nowMs - sinceMs < waitMs) return pause(watch, time);
      return this.#commit(watch, outcome === "succeeded" ? "stays-off" : "settled", null, time);
    }
    if (!this.#mayRetry(watch)) return pause(watch, time);
    if (watch.retriedAtMs - sinceMs >= RETRY_MS || isTooOld(watch, time))
      return this.#commit(watch, "overdue", null, time);
    // Without a device in the reply, the gateway itself may not have answered
    if (device === null) return pause(watch, time);
    this.#commit(watch, "open", step.gateway, time);
  }

  /** A gateway that still polls for an earlier reboot would answer the new "off" with its `on`. */
  #cancelEarlierReboots(target: NodeName, { authority, members }: PowerOnContext): void {
    const { replica, emit } = this.#options;
    const reboots = replica.fences.filter(
      (one) => one.target === target && one.action === "reboot",
    );
    const boots = new Set(reboots.map(({ bootId }) => bootId));
    boots.delete(replica.nodes.get(target)?.bootId ?? null);
    for (const bootId of [...boots].slice(-CANCELLED_BOOTS_MAX)) {
      const request = cancelRequest({ fenceId: this.#nextId(), target, bootId }, authority);
      for (const gateway of members) emit({ kind: "fenceRequest", gateway, request });
    }
  }

  /** Follows the log, and aborts the requests that it has overtaken. */
  #update(context: PowerOnContext, time: Time): void {
    const { replica } = this.#options;
    if (replica.applied === this.#applied) return;
    this.#applied = replica.applied;
    const previous = this.#watches;
    this.#watches = new Map();
    for (const [node, { bootId }] of replica.nodes) {
      for (const powerOn of unsettledPowerOns(replica, node)) {
        const { fence, device, state, getsOn } = powerOn;
        const isAwaited = getsOn && fence.outcome === "succeeded" && state !== "withdrawn";
        if (!this.#isBack(powerOn) && !(isAwaited && fence.bootId === bootId)) continue;
        const key = `${fence.fenceId} ${device.id} ${bootId}`;
        const watch = previous.get(key) ?? this.#newWatch(powerOn, time);
        watch.powerOn = powerOn;
        this.#watches.set(key, watch);
      }
    }
    for (const [key, watch] of previous) {
      const mayContinue = watch.step.kind === "on" ? this.#mayRetry(watch) : !this.#isHeld(watch);
      if (!this.#watches.has(key) || !mayContinue) this.#abort(watch, context, time);
    }
  }

  #newWatch(powerOn: PowerOn, { nowMs }: Time): Watch {
    // That gateway keeps the retries behind the first `on`
    this.#gateways.inherit(powerOn.fence);
    const untilMs = nowMs + (this.#isBack(powerOn) ? 0 : PAUSES_MS[0]!);
    const step = { kind: "pause", untilMs } as const;
    return { powerOn, sinceMs: nowMs, step, pauses: 0, retriedAtMs: nowMs };
  }

  #isBack({ fence }: PowerOn): boolean {
    const record = this.#options.replica.nodes.get(fence.target);
    const isNewBoot = record?.condition === "member" && record.bootId !== fence.bootId;
    return isNewBoot && fence.outcome !== "pending";
  }

  /** True while a fencing or a drill may need the device, which may allow only one login. */
  #isHeld({ powerOn: { device } }: Watch): boolean {
    const { fences, drills, cib } = this.#options.replica;
    if (drills.current !== null || !isFencingEnabled(cib.root)) return true;
    return fences.some((one) => one.outcome === "pending" && one.devices.includes(device.id));
  }

  #mayRetry(watch: Watch): boolean {
    const { state, fence } = watch.powerOn;
    return state === "open" && this.isWanted(fence) && !this.#isHeld(watch);
  }

  #read(watch: Watch, context: PowerOnContext, time: Time): void {
    const { node, replica } = this.#options;
    const { fence, device, state } = watch.powerOn;
    const isBack = this.#isBack(watch.powerOn);
    if (!isBack && !this.isWanted(fence)) return this.#commit(watch, "withdrawn", null, time);
    if (!isBack && state === "open" && time.nowMs - watch.sinceMs > AGE_MS_MAX)
      return this.#commit(watch, "overdue", null, time);
    const query = { replica, node, target: fence.target, devices: [device], busy: [] };
    const gateway = this.#gateways.choose({ ...query, members: context.members });
    if (gateway === null || this.#isHeld(watch)) return pause(watch, time);
    this.#send(watch, "status", gateway, context);
  }

  #send(
    watch: Watch,
    action: "status" | "on",
    gateway: NodeName,
    { authority }: PowerOnContext,
  ): void {
    const { replica, emit } = this.#options;
    const { target, bootId: targetBootId } = watch.powerOn.fence;
    const devices = [withSingleOn(watch.powerOn.device)];
    const deviceTimeoutMs =
      action === "on"
        ? clusterValue(replica.cib, "stonith-timeout")
        : deviceQueryTimeoutMs(replica.cib);
    const fenceId = this.#nextId();
    watch.step = { kind: action, id: fenceId, gateway };
    const order = { authority, fenceId, action, target, targetBootId, devices };
    const times = requestTimes(devices, { action, target, deviceTimeoutMs });
    const request = { ...order, ...times, isAdvisory: true, isUnshared: true } as const;
    emit({ kind: "fenceRequest", gateway, request });
  }

  #commit(watch: Watch, state: PowerOnState, gateway: NodeName | null, time: Time): void {
    if (gateway === null && state === watch.powerOn.state) return pause(watch, time);
    const { replica, emit } = this.#options;
    const requestId = this.#nextId();
    watch.step = { kind: "commit", id: requestId, gateway, untilMs: time.nowMs + COMMIT_MS_MAX };
    const command: Command = {
      kind: "document",
      atMs: time.wallMs,
      requestId,
      name: POWER_ONS_DOCUMENT,
      expected: replica.documents.get(POWER_ONS_DOCUMENT)?.version ?? 0,
      text: documentWith(replica, { ...watch.powerOn, state }),
      by: "the cluster",
    };
    emit({ kind: "propose", command });
  }

  /** A probe makes the gateway abort its advisory requests. */
  #abort(watch: Watch, { authority }: PowerOnContext, time: Time): void {
    const { step } = watch;
    if ("untilMs" in step) return;
    const request = probeRequest(`${step.id}/cancel`, authority);
    this.#options.emit({ kind: "fenceRequest", gateway: step.gateway, request });
    pause(watch, time);
  }

  #find(id: string): Watch | undefined {
    return [...this.#watches.values()].find(({ step }) => "id" in step && step.id === id);
  }

  #nextId(): string {
    this.#count += 1;
    return `power-on/${this.#options.name}/${this.#count}`;
  }
}

function pause(watch: Watch, { nowMs }: Time): void {
  watch.pauses += 1;
  const isGivenUp = ["overdue", "stays-off"].includes(watch.powerOn.state);
  const lastMs = isGivenUp ? OVERDUE_PAUSE_MS : PAUSES_MS.at(-1)!;
  watch.step = { kind: "pause", untilMs: nowMs + (PAUSES_MS[watch.pauses] ?? lastMs) };
}

function isTooOld({ powerOn }: Watch, { wallMs }: Time): boolean {
  return wallMs - (powerOn.fence.endedAtMs ?? 0) > AGE_MS_MAX;
}
