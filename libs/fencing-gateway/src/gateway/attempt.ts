/**
 * State machine for one attempt at a fence request. It tries the devices in order, each a bounded
 * number of times, until one confirms the result or the time budget runs out. It is pure: the core
 * starts each run, passes in the result, and advances the time.
 *
 * For off and on, it sends the command and then polls the status. Only the status confirms success,
 * whatever the command returned. A reboot is an off; the power-on is a separate attempt. For other
 * actions, the device's answer is the result.
 *
 * Invariant: `succeeded` always rests on an answer from a device. A timeout or an unreadable answer
 * gives `unknown`.
 */
import type { MonotonicMs } from "@quorate/core";
import {
  COMMAND_SHARE,
  IDENTIFY_SHARE,
  QUESTION_MS,
  RETRY_PAUSE_MS,
  RETRY_UNTIL_SHARE,
  VERIFY_WINDOW_MS,
} from "./attempt-times.ts";
import {
  type ActionOptions,
  fencingDelayMs,
  readActionOptions,
  readDeviceOptions,
} from "../devices/device-options.ts";
import type { DeviceResult, DeviceRun } from "./device-run.ts";
import { deviceTimes, totalMs } from "./device-times.ts";
import { deviceCommand, wantedPower } from "./power-command.ts";
import { hasStatusForList, isAsked, nameAt, plugByAnswer, plugFor } from "../devices/targets.ts";
import { type Trial, beginTrial, describeTrial, unconfirmedOutcome } from "./trial.ts";
import type { FenceAction, FenceDevice, FenceReply, FenceRequest } from "../types.ts";

/**
 * The steps on one device. `identify` is the host check: it queries whether the device covers the
 * target.
 */
type Question = "identify" | "command" | "verify";

export type Phase =
  | { readonly kind: "pausing"; readonly untilMs: MonotonicMs; readonly next: Question }
  | { readonly kind: "ready"; readonly next: Question }
  | { readonly kind: "running"; readonly question: Question; readonly overdueMs: MonotonicMs }
  | { readonly kind: "ended"; readonly reply: FenceReply };

export interface Attempt {
  readonly request: FenceRequest;
  readonly chance: number;
  readonly startedMs: MonotonicMs;
  readonly deadlineMs: MonotonicMs;
  /** The devices already tried, oldest first. */
  readonly past: readonly Trial[];
  /** The device being tried; null if none is left. */
  readonly trial: Trial | null;
  readonly rest: readonly FenceDevice[];
  readonly phase: Phase;
}

const POLL_PAUSES_MS: readonly number[] = [50, 100, 250, 500, 1_000];
/**
 * Grace period after a run's timeout. If the adapter has not answered by then, the result is
 * `unknown`.
 */
const OVERDUE_MS = 2_000;
const DETAIL_MAX = 1_000;

/**
 * The time budget counts from `receivedMs`, when the request arrived. `chance` is a random number
 * in [0, 1) for `pcmk_delay_max`.
 */
export function beginAttempt(
  request: FenceRequest,
  options: {
    readonly receivedMs: MonotonicMs;
    readonly nowMs: MonotonicMs;
    readonly chance: number;
  },
): Attempt {
  const attempt: Attempt = {
    request,
    chance: options.chance,
    startedMs: options.receivedMs,
    deadlineMs: options.receivedMs + request.timeoutMs,
    past: [],
    trial: null,
    rest: request.devices,
    phase: { kind: "ready", next: "command" },
  };
  return nextDevice(attempt, options.nowMs);
}

/** Advances the attempt if a pause, run timeout or deadline has expired. */
export function resumeAttempt(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const { phase } = attempt;
  switch (phase.kind) {
    case "pausing":
      if (nowMs >= attempt.deadlineMs) return end(attempt, nowMs);
      return nowMs < phase.untilMs
        ? attempt
        : { ...attempt, phase: { kind: "ready", next: phase.next } };
    case "ready":
      return nowMs >= attempt.deadlineMs ? end(attempt, nowMs) : attempt;
    case "running":
      if (nowMs < phase.overdueMs) return attempt;
      return finishRun(
        attempt,
        { kind: "unknown", detail: "the device adapter did not answer" },
        nowMs,
      );
    case "ended":
      return attempt;
  }
}

/** Returns when `resumeAttempt` must next be called, or null if the attempt has ended. */
export function attemptWakeMs(attempt: Attempt): MonotonicMs | null {
  switch (attempt.phase.kind) {
    case "pausing":
      return Math.min(attempt.phase.untilMs, attempt.deadlineMs);
    case "ready":
      return attempt.deadlineMs;
    case "running":
      return attempt.phase.overdueMs;
    case "ended":
      return null;
  }
}

/** Starts the next device run. Returns null unless the attempt is in the `ready` phase. */
export function startRun(
  attempt: Attempt,
  nowMs: MonotonicMs,
): { readonly attempt: Attempt; readonly run: DeviceRun } | null {
  const { phase, request } = attempt;
  if (phase.kind !== "ready" || attempt.trial === null) return null;
  const trial =
    phase.next === "command" ? withCommandTime(attempt, attempt.trial, nowMs) : attempt.trial;
  const asked = wantedRun(trial, phase.next);
  const timeoutMs = Math.max(
    1,
    Math.ceil(
      runEndMs(attempt, trial, { question: phase.next, ownMs: asked.timeoutMs, nowMs }) - nowMs,
    ),
  );
  const isList = asked.action === "list";
  const plug =
    phase.next === "identify" && !isList && request.target !== null
      ? nameAt(trial.device, request.target)
      : trial.plug;
  const mustKnow = phase.next === "identify" && trial.hasNoList;
  const run: DeviceRun = {
    device: trial.device,
    action: asked.action,
    actionName: asked.name,
    target: isList ? null : request.target,
    plug,
    ...(mustKnow ? { identifies: true } : {}),
    ...(isList && request.target !== null ? { sought: nameAt(trial.device, request.target) } : {}),
    timeoutMs,
  };
  return {
    attempt: {
      ...attempt,
      trial,
      phase: { kind: "running", question: phase.next, overdueMs: nowMs + timeoutMs + OVERDUE_MS },
    },
    run,
  };
}

/**
 * Starts the command's timeout on its first try. If the attempt is running late, shortens the
 * timeout to leave time for verification.
 */
function withCommandTime({ deadlineMs }: Attempt, trial: Trial, nowMs: MonotonicMs): Trial {
  if (trial.commandTime !== null) return trial;
  const { times, command, endMs } = trial;
  const leftMs = Math.min(endMs, deadlineMs) - nowMs;
  const shareMs = command.verified ? Math.ceil(leftMs * COMMAND_SHARE) : leftMs;
  const mostMs = times === null ? shareMs : Math.max(shareMs, leftMs - times.verifyMs);
  const lengthMs = Math.min(times?.commandMs ?? command.timeoutMs ?? mostMs, mostMs);
  return { ...trial, commandTime: { startMs: nowMs, lengthMs } };
}

/** Returns the deadline of a run, at which the agent is killed. */
function runEndMs(
  { deadlineMs }: Attempt,
  { identifyEndMs, endMs, commandTime, times }: Trial,
  {
    question,
    ownMs,
    nowMs,
  }: { readonly question: Question; readonly ownMs: number | null; readonly nowMs: MonotonicMs },
): MonotonicMs {
  const lastMs = Math.min(endMs, deadlineMs);
  const ownEndMs = ownMs === null ? lastMs : nowMs + ownMs;
  switch (question) {
    case "identify":
      return Math.min(
        ownMs === null && times !== null ? nowMs + QUESTION_MS : ownEndMs,
        identifyEndMs,
        lastMs,
      );
    case "command":
      return Math.min(commandTime!.startMs + commandTime!.lengthMs, lastMs);
    case "verify":
      return Math.min(ownEndMs, lastMs);
  }
}

function wantedRun(
  trial: Trial,
  question: Question,
): ActionOptions & { readonly action: FenceAction } {
  if (question === "command") return trial.command;
  const action = question === "identify" ? hostQuestion(trial) : "status";
  return { ...readActionOptions(trial.device, action), action };
}

function hostQuestion({ device, hasNoList }: Trial): "list" | "status" {
  return readDeviceOptions(device).hostCheck === "dynamic-list" && !hasNoList ? "list" : "status";
}

/** Applies the result of the run in progress. */
export function finishRun(attempt: Attempt, result: DeviceResult, nowMs: MonotonicMs): Attempt {
  const { phase, trial } = attempt;
  if (phase.kind !== "running" || trial === null) return attempt;
  switch (phase.question) {
    case "identify":
      return finishIdentify(attempt, trial, result, nowMs);
    case "command":
      return finishCommand(attempt, trial, result, nowMs);
    case "verify":
      return finishVerify(attempt, trial, result, nowMs);
  }
}

/**
 * Handles the result of the host check. No command has been sent yet, so a device that does not
 * know the target, or does not answer, is skipped.
 */
function finishIdentify(
  attempt: Attempt,
  before: Trial,
  result: DeviceResult,
  nowMs: MonotonicMs,
): Attempt {
  const target = attempt.request.target!;
  const question = hostQuestion(before);
  const plug = plugByAnswer(target, before.device, { question, answer: result });
  const { tries, action } = wantedRun(before, "identify");
  const asks = (before.asks ?? 0) + 1;
  const said =
    result.kind === "done" ? `does not know ${nameAt(before.device, target)}` : result.detail;
  const trial: Trial = {
    ...before,
    plug,
    asks,
    hostNote: withFirst(before.hostNote, `${action}: ${said}`, result),
  };
  if (plug !== null)
    return goOn(attempt, trial, { next: "command", pauseMs: delayOf(attempt, trial), nowMs });
  const answered = result.kind === "failed" || result.kind === "unverified";
  if (question === "list" && answered && hasStatusForList(before.device)) {
    const next = { ...trial, asks: 0, hasNoList: true };
    return goOn(attempt, next, { next: "identify", pauseMs: 0, nowMs });
  }
  const isOver = asks >= tries || nowMs + RETRY_PAUSE_MS >= trial.identifyEndMs;
  if (result.kind === "done" || isOver) return nextDevice(setAside(attempt, trial), nowMs);
  return goOn(attempt, trial, { next: "identify", pauseMs: RETRY_PAUSE_MS, nowMs });
}

/**
 * If the last try ended as `unknown` (typically a timeout), keeps the first try's message too,
 * because that usually has the real cause.
 */
function withFirst(first: string | null, last: string, { kind }: DeviceResult): string {
  if (kind !== "unknown" || first === null) return last;
  return `${first.split(THEN)[0]}${THEN}${last}`;
}

const THEN = "; then ";

/**
 * Returns the `pcmk_delay_*` delay, which breaks ties when two nodes fence each other. It applies
 * only before the attempt's first off or reboot.
 */
function delayOf({ request, past, chance }: Attempt, { device }: Trial): number {
  const isFirst = past.every(({ tries }) => tries === 0);
  const delays = request.target !== null && isFirst && wantedPower(request.action) === false;
  return delays ? fencingDelayMs(device, request.target, chance) : 0;
}

function finishCommand(
  attempt: Attempt,
  before: Trial,
  result: DeviceResult,
  nowMs: MonotonicMs,
): Attempt {
  const asksPower = before.command.action === "status";
  const trial: Trial = {
    ...before,
    tries: before.tries + 1,
    polls: 0,
    isTaken: result.kind === "done",
    inDoubt: before.inDoubt || result.kind === "unknown",
    refused: before.refused && result.kind === "failed",
    windowEndMs: result.kind === "done" ? nowMs + VERIFY_WINDOW_MS : nowMs,
    commandNote: withFirst(before.commandNote, result.detail, result),
    targets: result.kind === "done" ? result.targets : [],
    powered: result.kind === "done" && asksPower ? result.powered : before.powered,
  };
  if (trial.command.verified) return goOn(attempt, trial, { next: "verify", pauseMs: 0, nowMs });
  const answered = result.kind === "done" && !(asksPower && result.powered === null);
  return answered ? confirmed(attempt, trial, nowMs) : tryAgain(attempt, trial, nowMs);
}

function finishVerify(
  attempt: Attempt,
  before: Trial,
  result: DeviceResult,
  nowMs: MonotonicMs,
): Attempt {
  const powered = result.kind === "done" ? result.powered : null;
  const trial: Trial = { ...before, powered, polls: before.polls + 1, statusNote: result.detail };
  if (powered !== null && powered === wantedPower(attempt.request.action)) {
    if (!mayBeOld(attempt, trial, nowMs)) return confirmed(attempt, trial, nowMs);
    // Retry even if the command's timeout has expired: the retry gets part of the time left for
    // verification.
    const again = { ...trial, commandTime: null };
    return goOn(attempt, again, { next: "command", pauseMs: RETRY_PAUSE_MS, nowMs });
  }
  const pauseMs =
    POLL_PAUSES_MS[Math.min(before.polls, POLL_PAUSES_MS.length - 1)] ?? RETRY_PAUSE_MS;
  if (nowMs + pauseMs >= trial.windowEndMs) return tryAgain(attempt, trial, nowMs);
  return goOn(attempt, trial, { next: "verify", pauseMs, nowMs });
}

/**
 * True if an "off" status may be stale, so the command should be repeated. Some devices and cloud
 * services report a status that is several seconds old. After a lost command, "off" may date from
 * an earlier fencing while the machine is running again. Returns false if no tries or time are
 * left.
 */
function mayBeOld(attempt: Attempt, trial: Trial, nowMs: MonotonicMs): boolean {
  const isDue = nowMs + RETRY_PAUSE_MS < Math.min(trial.endMs, attempt.deadlineMs);
  const { powered, isTaken, tries, command } = trial;
  return powered === false && !isTaken && tries < command.tries && isDue;
}

function mayRepeat({ tries, command, commandTime }: Trial, nowMs: MonotonicMs): boolean {
  if (tries >= command.tries || commandTime === null) return false;
  return nowMs + RETRY_PAUSE_MS < commandTime.startMs + commandTime.lengthMs * RETRY_UNTIL_SHARE;
}

function tryAgain(attempt: Attempt, trial: Trial, nowMs: MonotonicMs): Attempt {
  if (mayRepeat(trial, nowMs))
    return goOn(attempt, trial, { next: "command", pauseMs: RETRY_PAUSE_MS, nowMs });
  return nextDevice(setAside(attempt, trial), nowMs);
}

/**
 * Schedules the next step on the same device after a pause, or moves to the next device if its time
 * would run out.
 */
function goOn(
  attempt: Attempt,
  trial: Trial,
  then: { readonly next: Question; readonly pauseMs: number; readonly nowMs: MonotonicMs },
): Attempt {
  const untilMs = then.nowMs + then.pauseMs;
  if (untilMs >= Math.min(trial.endMs, attempt.deadlineMs))
    return nextDevice(setAside(attempt, trial), then.nowMs);
  const phase: Phase =
    then.pauseMs === 0
      ? { kind: "ready", next: then.next }
      : { kind: "pausing", untilMs, next: then.next };
  return { ...attempt, trial, phase };
}

function setAside(attempt: Attempt, trial: Trial): Attempt {
  return { ...attempt, past: [...attempt.past, trial], trial: null };
}

function nextDevice(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const { action, target } = attempt.request;
  const usable = attempt.rest.filter(
    (device) => target === null || isAsked(device) || plugFor(target, device) !== null,
  );
  const [device, ...rest] = usable;
  if (device === undefined || nowMs >= attempt.deadlineMs) return end(attempt, nowMs);
  const { deviceTimeoutMs } = attempt.request;
  const times =
    deviceTimeoutMs === undefined ? null : deviceTimes(device, { action, target, deviceTimeoutMs });
  const shareMs = Math.floor((attempt.deadlineMs - nowMs) / usable.length);
  const trial = beginTrial({
    device,
    plug: target === null ? null : plugFor(target, device),
    asks: target !== null && isAsked(device) ? 0 : null,
    command: deviceCommand(action, device),
    times,
    identifyEndMs: nowMs + (times?.identifyMs ?? Math.ceil(shareMs * IDENTIFY_SHARE)),
    endMs: nowMs + (times === null ? shareMs : totalMs(times)),
  });
  const now = { ...attempt, rest, trial };
  if (trial.asks !== null) return goOn(now, trial, { next: "identify", pauseMs: 0, nowMs });
  return goOn(now, trial, { next: "command", pauseMs: delayOf(attempt, trial), nowMs });
}

function confirmed(attempt: Attempt, trial: Trial, nowMs: MonotonicMs): Attempt {
  return finish(setAside(attempt, trial), "succeeded", nowMs);
}

/** Ends an attempt that no device confirmed. */
function end(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const now = attempt.trial === null ? attempt : setAside(attempt, attempt.trial);
  const wanted = wantedPower(attempt.request.action);
  const failed = now.past.every((trial) => unconfirmedOutcome(trial, wanted) === "failed");
  return finish(now, failed ? "failed" : "unknown", nowMs);
}

function finish(
  attempt: Attempt,
  outcome: "succeeded" | "failed" | "unknown",
  nowMs: MonotonicMs,
): Attempt {
  const { request, past } = attempt;
  const last = past.at(-1);
  const late = nowMs >= attempt.deadlineMs ? "; timed out" : "";
  const tried =
    past.length === 0
      ? `no device was tried for ${request.target ?? "the request"}: none of the ${request.devices.length} given is configured for it`
      : past.map(describeTrial).join(" | ");
  const reply: FenceReply = {
    fenceId: request.fenceId,
    outcome,
    device: last?.device.id ?? null,
    detail: (past.length === 0 && late !== ""
      ? "timed out before any device was tried"
      : tried + late
    ).slice(0, DETAIL_MAX),
    powered:
      request.action === "status" && outcome === "succeeded" ? (last?.powered ?? null) : null,
    targets: request.action === "list" && outcome === "succeeded" ? (last?.targets ?? []) : [],
    elapsedMs: nowMs - attempt.startedMs,
  };
  return { ...attempt, phase: { kind: "ended", reply } };
}
