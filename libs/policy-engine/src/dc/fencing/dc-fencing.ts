/**
 * Fencing as the DC drives it: sentence into the log, then the gateway, then the outcome into the
 * log. A fencing that fails or stays unknown is repeated through another gateway after a growing
 * pause; it never counts as done. Where the topology names several devices for a level, the fencing
 * is one request after the other, and done when all are.
 */
import { type Authority, type BootId, type NodeName, type Time, assert } from "@quorate/core";
import {
  type FenceAction,
  type FenceDevice,
  type FenceLevel,
  type FenceReply,
  type FenceRequest,
  canConfirm,
  disabledDevicesGap,
  fenceDevices,
  fencePlan,
  readActionOptions,
  requestTimes,
} from "@quorate/fencing-gateway";
import type { Command, FenceRecord, Replica } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import { orderedAction } from "../../state-queries/manual-fencing.ts";
import { Gateways } from "./gateway-selection.ts";
import { RetryPauses } from "./retry-backoff.ts";
import {
  LastHeard,
  WatchdogCount,
  isWatchdog,
  watchdogGap,
  withWatchdog,
} from "./watchdog-countdown.ts";

const PAUSE_MAX_MS = 30_000;
/** A gateway gets this much longer than its own budget before its answer counts as unknown. */
const REPLY_SLACK_MS = 2_000;

interface Fencing {
  readonly fenceId: string;
  readonly target: NodeName;
  /** Life of the target that is to end. */
  readonly bootId: BootId | null;
  /**
   * The target has restarted: what is still asked for would hit a life that nobody sentenced.
   */
  isOutlived: boolean;
  /** Of the walk that waits for it; null: none does any more. */
  actionId: number | null;
  /** For each part of each level. */
  readonly gateways: readonly NodeName[][];
  /** `stonith-timeout`. */
  readonly deviceTimeoutMs: number;
  /** Tried in order until one of them is done in all its parts. */
  readonly plan: readonly FenceLevel[];
  readonly action: FenceAction;
  stage: "sentencing" | "requested" | "recording";
  deadlineMs: number;
  /** Nodes whose gateway can be asked. */
  readonly able: number;
  /** The request under way: which part of which level, under what id, in whose name. */
  level: number;
  part: number;
  /** All parts are done: whether the first ones still are is asked once more. */
  isChecking: boolean;
  requests: number;
  authority: Authority | null;
  targetBootId: BootId | null;
  /** What came of the requests before. */
  readonly devices: string[];
  readonly details: string[];
  unknown: boolean;
  /** Runs from the sentence on, whatever else is tried first. */
  watchdog: WatchdogCount | null;
}

interface Waiting {
  readonly target: NodeName;
  /** As it is known now. */
  readonly bootId: BootId | null;
  readonly action: FenceAction;
  readonly actionId: number;
  readonly timeoutMs: number;
  readonly reason: string;
}

export interface DcFencingContext {
  readonly replica: Replica;
  readonly authority: Authority;
  readonly node: NodeName;
  /** Nodes of the view: each can act as gateway, which checks the authority itself. */
  readonly members: readonly NodeName[];
  /** Default: nobody is heard. */
  readonly heard?: LastHeard;
}

/**
 * A fencing or unfencing is over; `actionId`: the action of the walk that waited for it, if one
 * did.
 */
export interface FenceNews {
  readonly target: NodeName;
  readonly actionId: number | null;
  readonly succeeded: boolean;
  readonly detail: string;
}

export class DcFencing {
  #fencings: Fencing[] = [];
  #waiting: Waiting[] = [];
  readonly #pauses = new RetryPauses(PAUSE_MAX_MS);
  readonly #gateways = new Gateways();
  #counter = 0;

  /** A former DC began it, and its gateway may go on. */
  inherit(fencing: Pick<FenceRecord, "target" | "bootId" | "gateway">): void {
    this.#gateways.inherit(fencing);
  }

  /**
   * Asks for a node to be fenced on behalf of an action of the walk. A fencing under way will do:
   * the same node is never fenced twice at once.
   */
  request(waiting: Waiting): void {
    const same = this.#fencings.find(
      ({ target, bootId }) => target === waiting.target && bootId === waiting.bootId,
    );
    if (same !== undefined && same.actionId === null) {
      same.actionId = waiting.actionId;
    } else this.#waiting.push(waiting);
  }

  /**
   * The walk is over. What was not yet sentenced is given up; what is under way goes on by itself.
   */
  detach(): void {
    this.#waiting = [];
    for (const fencing of this.#fencings) fencing.actionId = null;
  }

  /** Whether the power of this node is being switched off. */
  isFencing(node: NodeName): boolean {
    return this.#fencings.some(({ target }) => target === node);
  }

  /** Ids of the devices that the fencings under way are using. */
  get devicesInUse(): ReadonlySet<string> {
    const devices = this.#fencings.flatMap(({ plan, level }) => plan[level]!.flat());
    return new Set(devices.map(({ id }) => id));
  }

  /** Whether a fencing still waits for the answer to this request. */
  awaits(id: string): boolean {
    return this.#fencings.some((one) => one.stage === "requested" && requestId(one) === id);
  }

  /** This node is not the DC any more. */
  abandon(): void {
    this.#waiting = [];
    this.#fencings = [];
    this.#gateways.forget();
  }

  get idle(): boolean {
    return this.#fencings.length === 0 && this.#waiting.length === 0;
  }

  /** Sentences what is due and times out what was not answered. */
  advance(
    context: DcFencingContext,
    time: Time,
    transition: number,
  ): { readonly effects: readonly DcEffect[]; readonly news: readonly FenceNews[] } {
    const effects: DcEffect[] = [];
    const news: FenceNews[] = [];
    for (const fencing of this.#fencings) {
      effects.push(...this.#outlive(fencing, context.replica, time));
    }
    for (const waiting of this.#waiting) {
      if (!this.#pauses.isOver(waiting.target, time.nowMs)) continue;
      if (this.#fencings.some(({ target }) => target === waiting.target)) continue;
      this.#waiting = this.#waiting.filter((other) => other !== waiting);
      const sentence = this.#sentence(context, waiting, time, transition);
      if (typeof sentence === "string") {
        this.#pauses.failed(waiting.target, time.nowMs);
        effects.push({
          kind: "log",
          level: "error",
          message: "cannot fence",
          fields: { node: waiting.target, why: sentence },
        });
        const { target, actionId } = waiting;
        news.push({ target, actionId, succeeded: false, detail: sentence });
      } else {
        effects.push({ kind: "propose", command: sentence });
      }
    }
    for (const fencing of this.#fencings) {
      if (fencing.stage === "requested") fencing.authority = context.authority;
      effects.push(...this.#countOn(fencing, context, time), ...this.#seek(fencing, context, time));
    }
    return { effects, news };
  }

  /**
   * A later life of the target that is lost too does not wait for the answer about the former one.
   */
  #outlive(fencing: Fencing, { nodes }: Replica, time: Time): readonly DcEffect[] {
    const { target, bootId, stage } = fencing;
    fencing.isOutlived = (nodes.get(target)?.bootId ?? null) !== bootId;
    const isAwaited = this.#waiting.some((waiting) => waiting.target === target);
    if (!fencing.isOutlived || !isAwaited || stage !== "requested") return [];
    this.#gateways.failed(target, fencing.plan[fencing.level]![fencing.part]!, gatewayOf(fencing)); // it is busy with the old request
    return [this.#giveUp(fencing, time)];
  }

  /**
   * The new life runs on, and a supply that was switched off stays so: nobody would notice until
   * the other one fails.
   */
  #restore(fencing: Fencing, level: FenceLevel): readonly DcEffect[] {
    const isAwaited = this.#waiting.some(({ target }) => target === fencing.target);
    return isAwaited ? [] : this.#powerOn(fencing, level);
  }

  #giveUp(fencing: Fencing, time: Time): DcEffect {
    fencing.details.push(`${fencing.target} has restarted meanwhile`);
    return this.#record(fencing, fencing.unknown ? "unknown" : "failed", null, time);
  }

  /** The sentence is in the log: now the device may be touched. */
  onFenceStarted(fenceId: string, context: DcFencingContext, time: Time): readonly DcEffect[] {
    const fencing = this.#fencings.find((other) => other.fenceId === fenceId);
    if (fencing === undefined || fencing.stage !== "sentencing") return [];
    fencing.stage = "requested";
    fencing.authority = context.authority;
    fencing.targetBootId = context.replica.nodes.get(fencing.target)?.bootId ?? null;
    fencing.watchdog = new WatchdogCount(context.replica, fencing);
    return this.#ask(fencing, time);
  }

  /** When it is the turn of the watchdog, nobody is asked: the time since the sentence decides. */
  #countOn(fencing: Fencing, { heard }: DcFencingContext, time: Time): readonly DcEffect[] {
    fencing.watchdog?.tick(time.nowMs);
    const isDue = fencing.stage === "requested" && isWatchdog(fencing.plan[fencing.level]);
    if (!isDue || fencing.watchdog === null) return [];
    const outcome = fencing.watchdog.outcome(time.nowMs, heard ?? new LastHeard());
    return outcome === null ? [] : this.#goOn(fencing, outcome, time);
  }

  /** `authority`: of now; an older one is obeyed no more when what comes next is asked for. */
  onReply(reply: FenceReply, authority: Authority, time: Time): readonly DcEffect[] {
    const fencing = this.#fencings.find((other) => requestId(other) === reply.fenceId);
    if (fencing === undefined || fencing.stage !== "requested") return [];
    fencing.authority = authority;
    const outcome = reply.outcome === "refused" ? "failed" : reply.outcome;
    const isBack = fencing.isChecking && outcome === "succeeded" && reply.powered !== false;
    const detail = isBack ? `${reply.device ?? "a device"} has power again` : reply.detail;
    return this.#goOn(
      fencing,
      { outcome: isBack ? "failed" : outcome, device: reply.device, detail },
      time,
    );
  }

  /** Goes on where no answer came in time, or where the gateway that was asked is lost. */
  #seek(fencing: Fencing, context: DcFencingContext, time: Time): readonly DcEffect[] {
    if (fencing.stage !== "requested" || isWatchdog(fencing.plan[fencing.level])) return [];
    const gateway = gatewayOf(fencing);
    if (time.nowMs > fencing.deadlineMs) {
      const detail = `no answer from the fencing-gateway on ${gateway}`;
      return this.#goOn(fencing, { outcome: "unknown", device: null, detail }, time);
    }
    return context.members.includes(gateway) ? [] : this.#askAnother(fencing, context, time);
  }

  /** The gateway is lost, and its answer with it. Where no other is left the time decides. */
  #askAnother(fencing: Fencing, context: DcFencingContext, time: Time): readonly DcEffect[] {
    const devices = fencing.plan[fencing.level]![fencing.part]!;
    const gateway = this.#gateways.choose({
      ...context,
      target: fencing.target,
      devices,
      busy: [],
    });
    if (gateway === null) return [];
    fencing.details.push(`${gatewayOf(fencing)}, which was asked, is lost`);
    fencing.gateways[fencing.level]![fencing.part] = gateway;
    return this.#askNext(fencing, time);
  }

  /**
   * A level counts when all of its parts are done; when one is not, the next level is tried from
   * its beginning.
   */
  #goOn(
    fencing: Fencing,
    {
      outcome,
      device,
      detail,
    }: { outcome: "succeeded" | "failed" | "unknown"; device: string | null; detail: string },
    time: Time,
  ): readonly DcEffect[] {
    fencing.details.push(detail);
    fencing.unknown ||= outcome === "unknown";
    const done = outcome === "succeeded";
    const level = fencing.plan[fencing.level]!;
    if (!done) this.#gateways.failed(fencing.target, level[fencing.part]!, gatewayOf(fencing));
    if (done && device !== null && !fencing.isChecking) fencing.devices.push(device);
    const next = done ? nextPart(fencing, level) : null;
    if (done && next === null)
      return [
        ...this.#powerOn(fencing, level),
        this.#record(
          fencing,
          "succeeded",
          fencing.devices.length === 0 ? null : fencing.devices.join(","),
          time,
        ),
      ];
    const restored = fencing.isOutlived ? this.#restore(fencing, level) : [];
    if (!done && fencing.level + 1 === fencing.plan.length)
      return [
        ...restored,
        this.#record(fencing, fencing.unknown ? "unknown" : "failed", device, time),
      ];
    if (fencing.isOutlived) return [...restored, this.#giveUp(fencing, time)];
    if (!done) fencing.devices.length = 0;
    fencing.part = next?.part ?? 0;
    fencing.isChecking = next?.isChecking ?? false;
    fencing.level += done ? 0 : 1;
    return this.#askNext(fencing, time);
  }

  #askNext(fencing: Fencing, time: Time): readonly DcEffect[] {
    fencing.requests += 1;
    return this.#ask(fencing, time);
  }

  /**
   * Devices that work together must all be off at one moment, so none of them brings the power back
   * by itself.
   */
  #ask(fencing: Fencing, { nowMs }: Time): readonly DcEffect[] {
    const level = fencing.plan[fencing.level]!;
    if (isWatchdog(level)) {
      fencing.deadlineMs = Number.POSITIVE_INFINITY;
      return [];
    }
    const whole = level.length > 1 && fencing.action === "reboot" ? "off" : fencing.action;
    const action = fencing.isChecking ? "status" : whole;
    const what = { action, fenceId: requestId(fencing), devices: level[fencing.part]! } as const;
    const asked = request(fencing, gatewayOf(fencing), what);
    fencing.deadlineMs = nowMs + asked.request.timeoutMs + REPLY_SLACK_MS;
    return [asked];
  }

  /** The other half of a reboot by several devices. Nobody waits for it: the target was off. */
  #powerOn(fencing: Fencing, level: FenceLevel): readonly DcEffect[] {
    if (fencing.action !== "reboot" || level.length === 1) return [];
    // What lets a node in only when the cluster says so is left as it is
    const isRevived = (device: FenceDevice): boolean =>
      readActionOptions(device, "reboot").name !== "off";
    const gateways = fencing.gateways[fencing.level]!;
    const parts = level.map((devices, part) => ({ devices, gateway: gateways[part]! }));
    return parts
      .filter(({ devices }) => devices.every(isRevived))
      .map(({ devices, gateway }, part) => {
        const fenceId = `${fencing.fenceId}/on/${part}`;
        return request(fencing, gateway, { action: "on", fenceId, devices });
      });
  }

  /** The outcome is in the log: now the walk may rest on it. */
  onFenceEnded(
    command: Extract<Command, { kind: "fenceEnded" }>,
    time: Time,
  ): readonly FenceNews[] {
    const fencing = this.#fencings.find(({ fenceId }) => fenceId === command.fenceId);
    if (fencing === undefined) return [];
    this.#fencings = this.#fencings.filter((other) => other !== fencing);
    const succeeded = command.outcome === "succeeded";
    if (succeeded) {
      this.#pauses.succeeded(fencing.target);
      this.#gateways.succeeded(fencing.target);
    } else this.#pauses.failed(fencing.target, time.nowMs, fencing.able);
    const { target, actionId } = fencing;
    return [{ target, actionId, succeeded, detail: command.detail }];
  }

  #sentence(
    context: DcFencingContext,
    waiting: Waiting,
    time: Time,
    transition: number,
  ): Command | string {
    const { replica } = context;
    const liars = disprovedDevices(replica, waiting.target);
    const devices = fenceDevices(replica.cib.root).filter(({ id }) => !liars.has(id));
    const known = fencePlan({ cib: replica.cib, target: waiting.target, devices });
    const plan = withWatchdog(known, replica, { ...waiting, distrusted: liars });
    const candidates = [...new Set(plan.flat(2))];
    if (candidates.length === 0)
      return liars.size === 0
        ? noDeviceText(replica, waiting)
        : `${[...liars].join(", ")} confirmed that ${waiting.target} is off, which it is not; no other fence device can switch it`;
    const busy = this.#fencings.map(gatewayOf);
    const gateways = plan.map((level) =>
      level.flatMap(
        (part) =>
          this.#gateways.choose({ ...context, target: waiting.target, devices: part, busy }) ?? [],
      ),
    );
    const [gateway] = gateways[0]!;
    if (gateway === undefined) return "no node is left to act as fencing-gateway";
    const action = orderedAction(replica, waiting.target, waiting.action);
    this.#counter += 1;
    const fenceId = `${transition}.${this.#counter}.${waiting.target}.${time.wallMs}`;
    const bootId = replica.nodes.get(waiting.target)?.bootId ?? null;
    this.#fencings.push({
      fenceId,
      target: waiting.target,
      bootId,
      isOutlived: false,
      actionId: waiting.actionId,
      gateways,
      plan,
      action,
      deviceTimeoutMs: waiting.timeoutMs,
      deadlineMs: Number.POSITIVE_INFINITY,
      able: context.members.filter((member) => member !== waiting.target).length,
      stage: "sentencing",
      level: 0,
      part: 0,
      isChecking: false,
      requests: 0,
      authority: null,
      targetBootId: null,
      devices: [],
      details: [],
      unknown: false,
      watchdog: null,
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

  #record(
    fencing: Fencing,
    outcome: "succeeded" | "failed" | "unknown",
    device: string | null,
    time: Time,
  ): DcEffect {
    fencing.stage = "recording";
    return {
      kind: "propose",
      command: {
        kind: "fenceEnded",
        atMs: time.wallMs,
        fenceId: fencing.fenceId,
        outcome,
        device,
        detail: fencing.details.join(" + "),
      },
    };
  }
}

function noDeviceText(replica: Replica, waiting: Waiting): string {
  return (
    disabledDevicesGap(replica.cib, waiting.target) ??
    `no fence device can switch ${waiting.target}${watchdogGap(replica, waiting)}`
  );
}

/** Id of the request under way; the gateway knows each by its own. */
function requestId({ fenceId, requests }: Fencing): string {
  return requests === 0 ? fenceId : `${fenceId}/${requests}`;
}

/** Of the request under way. */
function gatewayOf({ gateways, level, part }: Fencing): NodeName {
  return gateways[level]![part]!;
}

/**
 * What follows when a part is done; null: nothing. Somebody may have switched the first supply on
 * again while the last one went off. Who cannot tell whether there is power is not asked.
 */
function nextPart(
  { part, isChecking, action }: Fencing,
  level: FenceLevel,
): { readonly part: number; readonly isChecking: boolean } | null {
  if (!isChecking && part + 1 < level.length) return { part: part + 1, isChecking };
  const first = isChecking ? part + 1 : 0;
  const next = level.findIndex(
    (devices, at) => at >= first && at + 1 < level.length && devices.every(canConfirm),
  );
  return next === -1 || action === "on" ? null : { part: next, isChecking: true };
}

function request(
  { authority, target, targetBootId, deviceTimeoutMs }: Fencing,
  gateway: NodeName,
  what: Pick<FenceRequest, "action" | "fenceId" | "devices">,
): Extract<DcEffect, { kind: "fenceRequest" }> {
  assert(authority !== null, `fencing of ${target} is asked for before its sentence`);
  const times = requestTimes(what.devices, { action: what.action, target, deviceTimeoutMs });
  const asked: FenceRequest = { authority, target, targetBootId, ...what, ...times };
  return { kind: "fenceRequest", gateway, request: asked };
}

/**
 * Devices that said of the target's present life that it is off, when it was not (decision D5):
 * they switch something else.
 */
function disprovedDevices(replica: Replica, target: NodeName): ReadonlySet<string> {
  const bootId = replica.nodes.get(target)?.bootId ?? null;
  const wrong = replica.fences.filter(
    (fence) => fence.target === target && fence.bootId === bootId && fence.contradicted === true,
  );
  return new Set(wrong.flatMap(({ device }) => device?.split(",") ?? []));
}
