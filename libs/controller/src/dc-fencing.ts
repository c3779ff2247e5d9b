/**
 * Fencing as the DC drives it: sentence into the log, then the gateway, then the outcome into the log.
 * An attempt that fails or stays unknown is repeated through another gateway after a growing pause; it never counts as done.
 * Where the topology names several devices for a level, the attempt is one request after the other, and done when all are.
 */
import { type Authority, type BootId, type NodeName, assert } from "@quorate/core";
import type { FenceAction, FenceDevice, FenceReply, FenceRequest } from "@quorate/fencing";
import { canConfirm, fenceDevices, readActionOptions, requestTimes } from "@quorate/fencing";
import type { Command } from "./command.ts";
import type { DcEffect, Time } from "./effects.ts";
import { orderedAction } from "./fence-order.ts";
import { type FenceLevel, fencePlan } from "./fence-plan.ts";
import { Gateways } from "./gateways.ts";
import type { FenceRecord, Replica } from "./replica.ts";
import { RetryPauses } from "./retry-pauses.ts";
import {
  LastHeard,
  WatchdogCount,
  isWatchdog,
  watchdogGap,
  withWatchdog,
} from "./watchdog-count.ts";

const PAUSE_MAX_MS = 30_000;
/** A gateway gets this much longer than its own budget before its answer counts as unknown. */
const REPLY_SLACK_MS = 2_000;

interface Attempt {
  readonly fenceId: string;
  readonly target: NodeName;
  /** Life of the target that is to end. */
  readonly bootId: BootId | null;
  /** The target has started anew: what is still asked for would hit a life that nobody sentenced. */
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

/** A fencing or unfencing is over; `actionId`: the action of the walk that waited for it, if one did. */
export interface FenceNews {
  readonly target: NodeName;
  readonly actionId: number | null;
  readonly succeeded: boolean;
  readonly detail: string;
}

export class DcFencing {
  #attempts: Attempt[] = [];
  #waiting: Waiting[] = [];
  readonly #pauses = new RetryPauses(PAUSE_MAX_MS);
  readonly #gateways = new Gateways();
  #counter = 0;

  /** A former DC began it, and its gateway may go on. */
  inherit(fencing: Pick<FenceRecord, "target" | "bootId" | "gateway">): void {
    this.#gateways.inherit(fencing);
  }

  /**
   * Asks for a node to be fenced on behalf of an action of the walk. An attempt under way will do:
   * the same node is never fenced twice at once.
   */
  request(waiting: Waiting): void {
    const same = this.#attempts.find(
      ({ target, bootId }) => target === waiting.target && bootId === waiting.bootId,
    );
    if (same !== undefined && same.actionId === null) {
      same.actionId = waiting.actionId;
    } else this.#waiting.push(waiting);
  }

  /** The walk is over. What was not yet sentenced is given up; what is under way goes on for itself. */
  detach(): void {
    this.#waiting = [];
    for (const attempt of this.#attempts) attempt.actionId = null;
  }

  /** Whether the power of this node is being switched off. */
  isFencing(node: NodeName): boolean {
    return this.#attempts.some(({ target }) => target === node);
  }

  /** This node is not the DC any more. */
  abandon(): void {
    this.#waiting = [];
    this.#attempts = [];
    this.#gateways.forget();
  }

  get idle(): boolean {
    return this.#attempts.length === 0 && this.#waiting.length === 0;
  }

  /** Sentences what is due and times out what was not answered. */
  advance(
    context: DcFencingContext,
    time: Time,
    transition: number,
  ): { readonly effects: readonly DcEffect[]; readonly news: readonly FenceNews[] } {
    const effects: DcEffect[] = [];
    const news: FenceNews[] = [];
    for (const attempt of this.#attempts) {
      effects.push(...this.#outlive(attempt, context.replica, time));
    }
    for (const waiting of this.#waiting) {
      if (!this.#pauses.isOver(waiting.target, time.nowMs)) continue;
      if (this.#attempts.some(({ target }) => target === waiting.target)) continue;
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
    for (const attempt of this.#attempts) {
      if (attempt.stage === "requested") attempt.authority = context.authority;
      effects.push(...this.#countOn(attempt, context, time), ...this.#seek(attempt, context, time));
    }
    return { effects, news };
  }

  /** A later life of the target that is lost too does not wait for the answer about the former one. */
  #outlive(attempt: Attempt, { nodes }: Replica, time: Time): readonly DcEffect[] {
    const { target, bootId, stage } = attempt;
    attempt.isOutlived = (nodes.get(target)?.bootId ?? null) !== bootId;
    const isAwaited = this.#waiting.some((waiting) => waiting.target === target);
    if (!attempt.isOutlived || !isAwaited || stage !== "requested") return [];
    this.#gateways.failed(target, attempt.plan[attempt.level]![attempt.part]!, gatewayOf(attempt)); // it is busy with the old request
    return [this.#giveUp(attempt, time)];
  }

  /** The new life runs on, and a supply that was switched off stays so: nobody would notice until the other one fails. */
  #restore(attempt: Attempt, level: FenceLevel): readonly DcEffect[] {
    const isAwaited = this.#waiting.some(({ target }) => target === attempt.target);
    return isAwaited ? [] : this.#powerOn(attempt, level);
  }

  #giveUp(attempt: Attempt, time: Time): DcEffect {
    attempt.details.push(`${attempt.target} has started anew meanwhile`);
    return this.#record(attempt, attempt.unknown ? "unknown" : "failed", null, time);
  }

  /** The sentence is in the log: now the device may be touched. */
  onFenceStarted(fenceId: string, context: DcFencingContext, time: Time): readonly DcEffect[] {
    const attempt = this.#attempts.find((other) => other.fenceId === fenceId);
    if (attempt === undefined || attempt.stage !== "sentencing") return [];
    attempt.stage = "requested";
    attempt.authority = context.authority;
    attempt.targetBootId = context.replica.nodes.get(attempt.target)?.bootId ?? null;
    attempt.watchdog = new WatchdogCount(context.replica, attempt);
    return this.#ask(attempt, time);
  }

  /** When it is the turn of the watchdog, nobody is asked: the time since the sentence decides. */
  #countOn(attempt: Attempt, { heard }: DcFencingContext, time: Time): readonly DcEffect[] {
    attempt.watchdog?.tick(time.nowMs);
    const isDue = attempt.stage === "requested" && isWatchdog(attempt.plan[attempt.level]);
    if (!isDue || attempt.watchdog === null) return [];
    const outcome = attempt.watchdog.outcome(time.nowMs, heard ?? new LastHeard());
    return outcome === null ? [] : this.#goOn(attempt, outcome, time);
  }

  /** `authority`: of now; an older one is obeyed no more when what comes next is asked for. */
  onReply(reply: FenceReply, authority: Authority, time: Time): readonly DcEffect[] {
    const attempt = this.#attempts.find((other) => requestId(other) === reply.fenceId);
    if (attempt === undefined || attempt.stage !== "requested") return [];
    attempt.authority = authority;
    const outcome = reply.outcome === "refused" ? "failed" : reply.outcome;
    const isBack = attempt.isChecking && outcome === "succeeded" && reply.powered !== false;
    const detail = isBack ? `${reply.device ?? "a device"} has power again` : reply.detail;
    return this.#goOn(
      attempt,
      { outcome: isBack ? "failed" : outcome, device: reply.device, detail },
      time,
    );
  }

  /** Goes on where no answer came in time, or where the gateway that was asked is lost. */
  #seek(attempt: Attempt, context: DcFencingContext, time: Time): readonly DcEffect[] {
    if (attempt.stage !== "requested" || isWatchdog(attempt.plan[attempt.level])) return [];
    const gateway = gatewayOf(attempt);
    if (time.nowMs > attempt.deadlineMs) {
      const detail = `no answer from the fencing-gateway on ${gateway}`;
      return this.#goOn(attempt, { outcome: "unknown", device: null, detail }, time);
    }
    return context.members.includes(gateway) ? [] : this.#askAnother(attempt, context, time);
  }

  /** The gateway is lost, and its answer with it. Where no other is left the time decides. */
  #askAnother(attempt: Attempt, context: DcFencingContext, time: Time): readonly DcEffect[] {
    const devices = attempt.plan[attempt.level]![attempt.part]!;
    const gateway = this.#gateways.choose({
      ...context,
      target: attempt.target,
      devices,
      busy: [],
    });
    if (gateway === null) return [];
    attempt.details.push(`${gatewayOf(attempt)}, which was asked, is lost`);
    attempt.gateways[attempt.level]![attempt.part] = gateway;
    return this.#askNext(attempt, time);
  }

  /** A level counts when all of its parts are done; when one is not, the next level is tried from its beginning. */
  #goOn(
    attempt: Attempt,
    {
      outcome,
      device,
      detail,
    }: { outcome: "succeeded" | "failed" | "unknown"; device: string | null; detail: string },
    time: Time,
  ): readonly DcEffect[] {
    attempt.details.push(detail);
    attempt.unknown ||= outcome === "unknown";
    const done = outcome === "succeeded";
    const level = attempt.plan[attempt.level]!;
    if (!done) this.#gateways.failed(attempt.target, level[attempt.part]!, gatewayOf(attempt));
    if (done && device !== null && !attempt.isChecking) attempt.devices.push(device);
    const next = done ? nextPart(attempt, level) : null;
    if (done && next === null)
      return [
        ...this.#powerOn(attempt, level),
        this.#record(
          attempt,
          "succeeded",
          attempt.devices.length === 0 ? null : attempt.devices.join(","),
          time,
        ),
      ];
    const restored = attempt.isOutlived ? this.#restore(attempt, level) : [];
    if (!done && attempt.level + 1 === attempt.plan.length)
      return [
        ...restored,
        this.#record(attempt, attempt.unknown ? "unknown" : "failed", device, time),
      ];
    if (attempt.isOutlived) return [...restored, this.#giveUp(attempt, time)];
    if (!done) attempt.devices.length = 0;
    attempt.part = next?.part ?? 0;
    attempt.isChecking = next?.isChecking ?? false;
    attempt.level += done ? 0 : 1;
    return this.#askNext(attempt, time);
  }

  #askNext(attempt: Attempt, time: Time): readonly DcEffect[] {
    attempt.requests += 1;
    return this.#ask(attempt, time);
  }

  /** Devices that work together must all be off at one moment, so none of them brings the power back by itself. */
  #ask(attempt: Attempt, { nowMs }: Time): readonly DcEffect[] {
    const level = attempt.plan[attempt.level]!;
    if (isWatchdog(level)) {
      attempt.deadlineMs = Number.POSITIVE_INFINITY;
      return [];
    }
    const whole = level.length > 1 && attempt.action === "reboot" ? "off" : attempt.action;
    const action = attempt.isChecking ? "status" : whole;
    const what = { action, fenceId: requestId(attempt), devices: level[attempt.part]! } as const;
    const asked = request(attempt, gatewayOf(attempt), what);
    attempt.deadlineMs = nowMs + asked.request.timeoutMs + REPLY_SLACK_MS;
    return [asked];
  }

  /** The other half of a reboot by several devices. Nobody waits for it: the target was off. */
  #powerOn(attempt: Attempt, level: FenceLevel): readonly DcEffect[] {
    if (attempt.action !== "reboot" || level.length === 1) return [];
    // What lets a node in only when the cluster says so is left as it is
    const isRevived = (device: FenceDevice): boolean =>
      readActionOptions(device, "reboot").name !== "off";
    const gateways = attempt.gateways[attempt.level]!;
    const parts = level.map((devices, part) => ({ devices, gateway: gateways[part]! }));
    return parts
      .filter(({ devices }) => devices.every(isRevived))
      .map(({ devices, gateway }, part) => {
        const fenceId = `${attempt.fenceId}/on/${part}`;
        return request(attempt, gateway, { action: "on", fenceId, devices });
      });
  }

  /** The outcome is in the log: now the walk may rest on it. */
  onFenceEnded(
    command: Extract<Command, { kind: "fenceEnded" }>,
    time: Time,
  ): readonly FenceNews[] {
    const attempt = this.#attempts.find(({ fenceId }) => fenceId === command.fenceId);
    if (attempt === undefined) return [];
    this.#attempts = this.#attempts.filter((other) => other !== attempt);
    const succeeded = command.outcome === "succeeded";
    if (succeeded) {
      this.#pauses.succeeded(attempt.target);
      this.#gateways.succeeded(attempt.target);
    } else this.#pauses.failed(attempt.target, time.nowMs, attempt.able);
    const { target, actionId } = attempt;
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
        ? `no fence device can switch ${waiting.target}${watchdogGap(replica, waiting)}`
        : `${[...liars].join(", ")} confirmed that ${waiting.target} is off, which it is not; no other fence device can switch it`;
    const busy = this.#attempts.map(gatewayOf);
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
    this.#attempts.push({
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
    attempt: Attempt,
    outcome: "succeeded" | "failed" | "unknown",
    device: string | null,
    time: Time,
  ): DcEffect {
    attempt.stage = "recording";
    return {
      kind: "propose",
      command: {
        kind: "fenceEnded",
        atMs: time.wallMs,
        fenceId: attempt.fenceId,
        outcome,
        device,
        detail: attempt.details.join(" + "),
      },
    };
  }
}

/** Id of the request under way; the gateway knows each by its own. */
function requestId({ fenceId, requests }: Attempt): string {
  return requests === 0 ? fenceId : `${fenceId}/${requests}`;
}

/** Of the request under way. */
function gatewayOf({ gateways, level, part }: Attempt): NodeName {
  return gateways[level]![part]!;
}

/**
 * What follows when a part is done; null: nothing. Somebody may have switched the first supply on again
 * while the last one went off. Who cannot tell whether there is power is not asked.
 */
function nextPart(
  { part, isChecking, action }: Attempt,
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
  { authority, target, targetBootId, deviceTimeoutMs }: Attempt,
  gateway: NodeName,
  what: Pick<FenceRequest, "action" | "fenceId" | "devices">,
): Extract<DcEffect, { kind: "fenceRequest" }> {
  assert(authority !== null, `fencing of ${target} is asked for before its sentence`);
  const times = requestTimes(what.devices, { action: what.action, target, deviceTimeoutMs });
  const asked: FenceRequest = { authority, target, targetBootId, ...what, ...times };
  return { kind: "fenceRequest", gateway, request: asked };
}

/** Devices that said of the target's present life that it is off, when it was not (decision D5): they switch something else. */
function disprovedDevices(replica: Replica, target: NodeName): ReadonlySet<string> {
  const bootId = replica.nodes.get(target)?.bootId ?? null;
  const wrong = replica.fences.filter(
    (fence) => fence.target === target && fence.bootId === bootId && fence.contradicted === true,
  );
  return new Set(wrong.flatMap(({ device }) => device?.split(",") ?? []));
}
