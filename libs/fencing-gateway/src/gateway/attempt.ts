/**
 * State machine for one attempt at a fence request. The attempt tries the devices in order, each
 * within its timeout, until a device confirms the result or the time budget runs out. The
 * module is pure: the gateway core starts each device call, passes in the result, and advances the
 * time.
 *
 * For `off` and `on`, the attempt sends the command and then polls the power status. Only the
 * status confirms success, whatever the command returned. A reboot is performed as an `off`; the
 * power-on is a separate attempt. For other actions, the device's answer is the result.
 *
 * Invariant: the outcome `succeeded` always requires an answer from a device. A timeout or an
 * unreadable answer gives `unknown`.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import {
  COMMAND_SHARE,
  IDENTIFY_SHARE,
  RETRY_PAUSE_MS,
  RETRY_UNTIL_SHARE,
  VERIFY_WINDOW_MS,
} from "./fence-timing-constants.ts";
import {
  type ActionOptions,
  fencingDelayMs,
  readActionOptions,
  readDeviceOptions,
} from "../devices/device-options.ts";
import { describeDevice, isSwitch } from "../devices/device-description.ts";
import type { PlugLookup } from "../devices/host-list.ts";
import type { DeviceResult, DeviceRun } from "./device-adapter-interface.ts";
import { deviceTimes, totalMs } from "./device-action-timeouts.ts";
import { deviceCommand, wantedPower } from "./power-command.ts";
import {
  canFallBackToStatus,
  coversNode,
  hasDynamicHosts,
  nameAt,
  namesNode,
  plugByAnswer,
  plugFor,
} from "../devices/devices-for-node.ts";
import {
  type DeviceProgress,
  beginDevice,
  describeProgress,
  unconfirmedOutcome,
} from "./device-progress.ts";
import { isAdvisoryCheck, waitsForBusyDevice } from "./preempt-power-status-queries.ts";
import { showsPower } from "./stale-off.ts";
import {
  isSingleOn,
  isWorthPolling,
  mayHaveSwitched,
  pollPauseMs,
  readLimitMs,
} from "./status-polling.ts";
import type { FenceAction, FenceDevice, FenceReply, FenceRequest } from "../types.ts";

const PRECHECK_MS_MAX = 15_000;

/**
 * The steps on one device. `identify` is the host check: it queries whether the device covers the
 * target. `precheck` reads the status before an `off`, only while it may be stale (stale-off.ts).
 */
type Step = "identify" | "precheck" | "command" | "verify";

export type Phase =
  | { readonly kind: "pausing"; readonly untilMs: MonotonicMs; readonly next: Step }
  | { readonly kind: "ready"; readonly next: Step }
  | {
      readonly kind: "running";
      readonly question: Step;
      readonly startedMs: MonotonicMs;
      readonly overdueMs: MonotonicMs;
    }
  | { readonly kind: "ended"; readonly reply: FenceReply };

export interface Attempt {
  readonly request: FenceRequest;
  readonly chance: number;
  readonly startedMs: MonotonicMs;
  readonly deadlineMs: MonotonicMs;
  /** The devices already tried, oldest first. */
  readonly past: readonly DeviceProgress[];
  /** The device being tried; null if none is left. */
  readonly progress: DeviceProgress | null;
  readonly rest: readonly FenceDevice[];
  readonly phase: Phase;
  /** True once the target is back with a new boot id: see `withdrawAttempt`. */
  readonly isWithdrawn: boolean;
}

type Running = Extract<Phase, { kind: "running" }>;

/** Marks an attempt whose failure says nothing about the device. It must not change. */
export const TARGET_REBOOTED = "the target rebooted during the attempt";
const STALE_OFF =
  'off, which proves nothing: the plug has not shown "on" since it was mapped or last powered on';
/**
 * Grace period after the timeout of a device call. If the device driver has not answered by the end
 * of this period, the result is `unknown`.
 */
const OVERDUE_MS = 2_000;
const DETAIL_MAX = 1_000;

/**
 * Starts an attempt. The time budget counts from `receivedMs`, when the request arrived. `chance`
 * is a random number in [0, 1) that sets the random part of `pcmk_delay_max`.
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
    progress: null,
    rest: request.devices,
    phase: { kind: "ready", next: "command" },
    isWithdrawn: false,
  };
  return nextDevice(attempt, options.nowMs);
}

/**
 * Ensures that the attempt sends no further command, which would hit the target's new boot. A
 * command that was sent may still take effect, so the status is polled as usual: the DC starts
 * nothing on the node meanwhile, and a reboot that does switch it off gets its power-on.
 */
export function withdrawAttempt(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const { phase, progress } = attempt;
  if (phase.kind === "ended" || progress === null) return attempt;
  const withdrawn = { ...attempt, rest: [], isWithdrawn: true };
  if (phase.kind === "running" || phase.next === "verify") return withdrawn;
  return awaitSentCommands(withdrawn, progress, nowMs);
}

/** Takes the place of the next command of a withdrawn attempt. */
function awaitSentCommands(
  attempt: Attempt,
  progress: DeviceProgress,
  nowMs: MonotonicMs,
): Attempt {
  const pauseMs = pollPauseMs(progress);
  // A repeat that was already scheduled has reset the command's time
  const timed = withCommandTime(attempt, progress, nowMs);
  const isSent = progress.command.verified && progress.commandNote !== null;
  // No other device waits for its turn, so an unreadable status does not end the polling
  const mayTakeEffect = isWorthPolling({ ...timed, powered: true }, nowMs + pauseMs);
  if (isSent && (progress.powered === false || mayTakeEffect))
    return scheduleStep(attempt, timed, { next: "verify", pauseMs, nowMs });
  const commandNote = progress.commandNote ?? "not sent";
  return end(finishDevice(attempt, { ...progress, commandNote }), nowMs);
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
  if (phase.kind !== "ready" || attempt.progress === null) return null;
  const progress =
    phase.next === "command" ? withCommandTime(attempt, attempt.progress, nowMs) : attempt.progress;
  const asked = wantedRun(progress, phase.next);
  const timeoutMs = Math.max(
    1,
    Math.ceil(
      runEndMs(attempt, progress, { question: phase.next, ownMs: asked.timeoutMs, nowMs }) - nowMs,
    ),
  );
  const isList = asked.action === "list";
  const plug =
    phase.next === "identify" && !isList && request.target !== null
      ? nameAt(progress.device, request.target)
      : progress.plug;
  const mustKnow =
    phase.next === "identify" &&
    !isList &&
    (progress.hasNoList || !namesNode(progress.device, request.target!));
  const checksPermission =
    request.checksPermission === true && request.action === "status" && phase.next === "command";
  const run: DeviceRun = {
    device: progress.device,
    action: asked.action,
    actionName: asked.name,
    ...(wantedPower(asked.action) === null && isPartOfSwitching(request)
      ? { servesCommand: true }
      : {}),
    target: isList ? null : request.target,
    plug,
    ...(mustKnow ? { identifies: true } : {}),
    ...(checksPermission ? { checksPermission } : {}),
    ...(phase.next === "identify" && request.action === "on" ? { precedesOn: true } : {}),
    ...(isList && request.target !== null
      ? { sought: nameAt(progress.device, request.target) }
      : {}),
    timeoutMs,
  };
  return {
    attempt: {
      ...attempt,
      progress,
      phase: {
        kind: "running",
        question: phase.next,
        startedMs: nowMs,
        overdueMs: nowMs + timeoutMs + OVERDUE_MS,
      },
    },
    run,
  };
}

/** A `status` that is no check confirms an earlier `off` of a level with several devices. */
function isPartOfSwitching({ action, isAdvisory, checksPermission }: FenceRequest): boolean {
  if (action !== "status") return wantedPower(action) !== null;
  return isAdvisory !== true && checksPermission !== true;
}

/**
 * Starts the timer for the device's command, on the first try only. If the attempt is close to its
 * deadline, the command gets less time, so that some remains for verifying the power state.
 */
function withCommandTime(
  { deadlineMs }: Attempt,
  progress: DeviceProgress,
  nowMs: MonotonicMs,
): DeviceProgress {
  if (progress.commandTime !== null) return progress;
  const { times, command, endMs } = progress;
  const leftMs = Math.min(endMs, deadlineMs) - nowMs;
  const shareMs = command.verified ? Math.ceil(leftMs * COMMAND_SHARE) : leftMs;
  const mostMs = times === null ? shareMs : Math.max(shareMs, leftMs - times.verifyMs);
  const lengthMs = Math.min(times?.commandMs ?? command.timeoutMs ?? mostMs, mostMs);
  return { ...progress, commandTime: { startMs: nowMs, lengthMs } };
}

/** Returns the deadline of a run, at which the agent is killed. */
function runEndMs(
  { deadlineMs }: Attempt,
  progress: DeviceProgress,
  {
    question,
    ownMs,
    nowMs,
  }: { readonly question: Step; readonly ownMs: number | null; readonly nowMs: MonotonicMs },
): MonotonicMs {
  const { identifyEndMs, endMs, commandTime, times, acceptedInMs } = progress;
  const lastMs = Math.min(endMs, deadlineMs);
  const ownEndMs = ownMs === null ? lastMs : nowMs + ownMs;
  switch (question) {
    case "identify":
      return Math.min(
        ownMs === null && times !== null ? nowMs + times.queryMs : ownEndMs,
        identifyEndMs,
        lastMs,
      );
    case "command":
      return Math.min(commandTime!.startMs + commandTime!.lengthMs, lastMs);
    case "precheck":
      // The command waits for this read
      return Math.min(nowMs + Math.min(ownMs ?? readLimitMs(progress), PRECHECK_MS_MAX), lastMs);
    case "verify": {
      const limitMs = readLimitMs(progress);
      // Giving up a read helps only if its repeat gets more time
      const isRepeatable = ownMs === null && acceptedInMs !== null && nowMs + 2 * limitMs < lastMs;
      return isRepeatable ? nowMs + limitMs : Math.min(ownEndMs, lastMs);
    }
  }
}

function wantedRun(
  progress: DeviceProgress,
  question: Step,
): ActionOptions & { readonly action: FenceAction } {
  if (question === "command") return progress.command;
  const action = question === "identify" ? hostQuestion(progress) : "status";
  return { ...readActionOptions(progress.device, action), action };
}

function hostQuestion({ device, hasNoList }: DeviceProgress): "list" | "status" {
  return readDeviceOptions(device).hostCheck === "dynamic-list" && !hasNoList ? "list" : "status";
}

/** Applies the result of the run in progress. */
export function finishRun(attempt: Attempt, result: DeviceResult, nowMs: MonotonicMs): Attempt {
  const { phase, progress } = attempt;
  if (phase.kind !== "running" || progress === null) return attempt;
  if (result.kind === "failed" && result.hasChangedHostKey === true) {
    // A retry would get the same key
    const refused = { ...progress, hasChangedHostKey: true, commandNote: result.detail } as const;
    return nextDevice(finishDevice(attempt, refused), nowMs);
  }
  switch (phase.question) {
    case "identify":
      return finishIdentify(attempt, progress, result, nowMs);
    case "precheck": {
      const isOn = result.kind === "done" && result.powered === true;
      // No status will follow this command, so this "on" is the only proof of the plug
      if (!isOn && !progress.command.verified) {
        const isOff = result.kind === "done" && result.powered === false;
        const commandNote = `not sent, since the status is ${isOff ? STALE_OFF : "unknown"}`;
        return nextDevice(finishDevice(attempt, { ...progress, commandNote }), nowMs);
      }
      const next = isOn ? { ...progress, staleOffUntilMs: null } : progress;
      return scheduleStep(attempt, next, { next: "command", pauseMs: 0, nowMs });
    }
    case "command":
      return finishCommand(attempt, progress, { result, phase }, nowMs);
    case "verify":
      return finishVerify(attempt, progress, { result, phase }, nowMs);
  }
}

/**
 * Handles the result of the query whether the device can fence the target. No power command has
 * been sent yet, so it is safe to skip a device that does not know the target or does not answer.
 */
function finishIdentify(
  attempt: Attempt,
  before: DeviceProgress,
  result: DeviceResult,
  nowMs: MonotonicMs,
): Attempt {
  const target = attempt.request.target!;
  const question = hostQuestion(before);
  const lookup =
    result.kind === "done" ? plugByAnswer(target, before.device, question, result) : null;
  const plug = lookup?.kind === "found" ? lookup.plug : null;
  const { tries, action } = wantedRun(before, "identify");
  const asks = (before.asks ?? 0) + 1;
  const summary = lookup === null ? result.detail : lookupText(lookup, before.device, target);
  const progress: DeviceProgress = {
    ...before,
    plug,
    asks,
    isNotCovered: lookup?.kind === "absent" && question === "list",
    hostNote: keepFirstError(before.hostNote, `${action}: ${summary}`, result),
  };
  if (plug !== null) return scheduleCommand(attempt, progress, nowMs);
  const answered = result.kind === "failed" || result.kind === "unverified";
  if (question === "list" && answered && canFallBackToStatus(before.device, target)) {
    const next = { ...progress, asks: 0, hasNoList: true };
    return scheduleStep(attempt, next, { next: "identify", pauseMs: 0, nowMs });
  }
  const isOver = asks >= tries || nowMs + RETRY_PAUSE_MS >= progress.identifyEndMs;
  if (result.kind === "done" || isOver) return nextDevice(finishDevice(attempt, progress), nowMs);
  return scheduleStep(attempt, progress, { next: "identify", pauseMs: RETRY_PAUSE_MS, nowMs });
}

function lookupText(lookup: PlugLookup, device: FenceDevice, target: NodeName): string {
  const name = nameAt(device, target);
  if (lookup.kind !== "ambiguous") return `does not know ${name}`;
  return (
    `${lookup.plugs.length} plugs have the name ${name} (${lookup.plugs.join(", ")}), so none ` +
    `is switched. Choose with pcmk_host_map=${target}:PLUG`
  );
}

/**
 * Returns the error message for a command. If the last try ended as `unknown` (typically a
 * timeout), the first try's message is included too, because the first message usually names the
 * real cause.
 */
function keepFirstError(first: string | null, last: string, { kind }: DeviceResult): string {
  if (kind !== "unknown" || first === null) return last;
  return `${first.split(THEN)[0]}${THEN}${last}`;
}

const THEN = "; then ";

/**
 * Returns the `pcmk_delay_*` delay, which breaks ties when two nodes fence each other. It applies
 * only before the attempt's first off or reboot that switches the target.
 */
function delayOf({ request, past, chance }: Attempt, { device }: DeviceProgress): number {
  const isFirst = past.every((one) => one.tries === 0 || !isSwitch(one.device));
  const delays = request.target !== null && isFirst && wantedPower(request.action) === false;
  return delays ? fencingDelayMs(device, request.target, chance) : 0;
}

/** Schedules the first command on a device. */
function scheduleCommand(attempt: Attempt, progress: DeviceProgress, nowMs: MonotonicMs): Attempt {
  const pauseMs = delayOf(attempt, progress);
  const { command, device, staleOffUntilMs } = progress;
  const isCycle = command.action === "reboot" && showsPower(device);
  const needsPrecheck = (command.verified || isCycle) && staleOffUntilMs !== null;
  const next = needsPrecheck ? "precheck" : "command";
  return scheduleStep(attempt, progress, { next, pauseMs, nowMs });
}

interface EndedRun {
  readonly result: DeviceResult;
  readonly phase: Running;
}

function isStaleOff({ staleOffUntilMs }: DeviceProgress, { result, phase }: EndedRun): boolean {
  const isOff = result.kind === "done" && result.powered === false;
  return isOff && staleOffUntilMs !== null && phase.startedMs < staleOffUntilMs;
}

/** Returns the pause that a busy device asks for, or null. */
function busyPauseMs(result: DeviceResult): number | null {
  if (result.kind !== "unknown" || result.retryAfterMs === undefined) return null;
  return Math.max(result.retryAfterMs, RETRY_PAUSE_MS);
}

function finishCommand(
  attempt: Attempt,
  before: DeviceProgress,
  run: EndedRun,
  nowMs: MonotonicMs,
): Attempt {
  const { result, phase } = run;
  const asksPower = before.command.action === "status";
  const progress: DeviceProgress = {
    ...before,
    acceptedInMs: result.kind === "done" ? nowMs - phase.startedMs : before.acceptedInMs,
    tries: before.tries + 1,
    polls: 0,
    isAccepted: result.kind === "done",
    hasUnansweredCommand: before.hasUnansweredCommand || result.kind === "unknown",
    mayHaveSwitched: before.mayHaveSwitched || mayHaveSwitched(result, nowMs - phase.startedMs),
    refused: before.refused && result.kind === "failed",
    windowEndMs: result.kind === "done" ? nowMs + VERIFY_WINDOW_MS : nowMs,
    commandNote: keepFirstError(before.commandNote, result.detail, result),
    targets: result.kind === "done" ? result.targets : [],
    declared: result.kind === "done" ? (result.declared ?? null) : null,
    sbd: result.kind === "done" ? result.sbd : undefined,
    maySwitch: result.kind === "done" ? result.maySwitch : undefined,
    powered: result.kind === "done" && asksPower ? result.powered : before.powered,
  };
  const pauseMs = busyPauseMs(result);
  const waitsIfBusy = waitsForBusyDevice(attempt.request) && !isSingleOn(progress);
  if (pauseMs !== null && waitsIfBusy && isInCommandTime(progress, nowMs + pauseMs)) {
    const busy = { ...progress, busyTries: progress.busyTries + 1 };
    return scheduleStep(attempt, busy, { next: "command", pauseMs, nowMs });
  }
  if (asksPower && isStaleOff(progress, run))
    return confirmed(attempt, { ...progress, powered: null, commandNote: STALE_OFF }, nowMs);
  if (progress.command.verified)
    return scheduleStep(attempt, progress, { next: "verify", pauseMs: 0, nowMs });
  const answered = result.kind === "done" && !(asksPower && result.powered === null);
  return answered ? confirmed(attempt, progress, nowMs) : tryAgain(attempt, progress, nowMs);
}

function finishVerify(
  attempt: Attempt,
  before: DeviceProgress,
  run: EndedRun,
  nowMs: MonotonicMs,
): Attempt {
  const { result, phase } = run;
  const showsStaleOff = isStaleOff(before, run);
  const powered = result.kind === "done" && !showsStaleOff ? result.powered : null;
  // An adapter's timer may fire a little early
  const isSlow = result.kind === "unknown" && nowMs - phase.startedMs > readLimitMs(before) / 2;
  const progress: DeviceProgress = {
    ...before,
    powered,
    showsStaleOff,
    polls: before.polls + 1,
    slowReads: before.slowReads + Number(isSlow),
    statusNote: showsStaleOff ? STALE_OFF : result.detail,
  };
  if (powered === true && progress.staleOffUntilMs !== null) {
    const current = { ...progress, staleOffUntilMs: null };
    if (attempt.isWithdrawn) return awaitSentCommands(attempt, current, nowMs);
    // The commands so far may have been skipped, because the machine seemed to be off
    const again = { ...current, commandTime: null, tries: 0, busyTries: 0 };
    return scheduleStep(attempt, again, { next: "command", pauseMs: 0, nowMs });
  }
  if (powered !== null && powered === wantedPower(attempt.request.action)) {
    if (!mayBeStale(attempt, progress, nowMs)) return confirmed(attempt, progress, nowMs);
    // Retry even if the command's timeout has expired: the retry gets part of the time left for
    // verification.
    const again = { ...progress, commandTime: null };
    return scheduleStep(attempt, again, { next: "command", pauseMs: RETRY_PAUSE_MS, nowMs });
  }
  const pauseMs = Math.max(pollPauseMs(before), busyPauseMs(result) ?? 0);
  const polls =
    nowMs + pauseMs < progress.windowEndMs ||
    (!mayRepeat(progress, nowMs) && isWorthPolling(progress, nowMs + pauseMs));
  if (!polls) return tryAgain(attempt, progress, nowMs);
  return scheduleStep(attempt, progress, { next: "verify", pauseMs, nowMs });
}

/**
 * True if the power-off command should be repeated although the device reports the status "off".
 * Some devices and cloud services report a status that is several seconds old. If the device did
 * not accept our command, that "off" may date from an earlier fencing, and the machine may be
 * running again. Returns false if the command cannot be repeated.
 */
function mayBeStale(attempt: Attempt, progress: DeviceProgress, nowMs: MonotonicMs): boolean {
  if (attempt.isWithdrawn) return false;
  const isDue = nowMs + RETRY_PAUSE_MS < Math.min(progress.endMs, attempt.deadlineMs);
  return progress.powered === false && !progress.isAccepted && hasTries(progress) && isDue;
}

function hasTries({ tries, busyTries, command }: DeviceProgress): boolean {
  return tries - busyTries < command.tries;
}

function mayRepeat(progress: DeviceProgress, nowMs: MonotonicMs): boolean {
  return hasTries(progress) && isInCommandTime(progress, nowMs + RETRY_PAUSE_MS);
}

function isInCommandTime({ commandTime }: DeviceProgress, atMs: MonotonicMs): boolean {
  if (commandTime === null) return false;
  return atMs < commandTime.startMs + commandTime.lengthMs * RETRY_UNTIL_SHARE;
}

function tryAgain(attempt: Attempt, progress: DeviceProgress, nowMs: MonotonicMs): Attempt {
  if (attempt.isWithdrawn) return awaitSentCommands(attempt, progress, nowMs);
  if (mayRepeat(progress, nowMs))
    return scheduleStep(attempt, progress, { next: "command", pauseMs: RETRY_PAUSE_MS, nowMs });
  return nextDevice(finishDevice(attempt, progress), nowMs);
}

/**
 * Schedules the next step on the same device after a pause. Moves on to the next device instead if
 * the current device's time would run out during the pause.
 */
function scheduleStep(
  attempt: Attempt,
  progress: DeviceProgress,
  then: { readonly next: Step; readonly pauseMs: number; readonly nowMs: MonotonicMs },
): Attempt {
  if (attempt.isWithdrawn && then.next !== "verify")
    return awaitSentCommands(attempt, progress, then.nowMs);
  const untilMs = then.nowMs + then.pauseMs;
  if (untilMs >= Math.min(progress.endMs, attempt.deadlineMs))
    return nextDevice(finishDevice(attempt, progress), then.nowMs);
  const phase: Phase =
    then.pauseMs === 0
      ? { kind: "ready", next: then.next }
      : { kind: "pausing", untilMs, next: then.next };
  return { ...attempt, progress, phase };
}

function finishDevice(attempt: Attempt, progress: DeviceProgress): Attempt {
  return { ...attempt, past: [...attempt.past, progress], progress: null };
}

function nextDevice(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const { action, target } = attempt.request;
  const usable = attempt.rest.filter(
    (device) => target === null || whySkipped(device, attempt.request) === null,
  );
  const [device, ...rest] = usable;
  if (device === undefined || nowMs >= attempt.deadlineMs) return end(attempt, nowMs);
  const { deviceTimeoutMs } = attempt.request;
  const times =
    deviceTimeoutMs === undefined ? null : deviceTimes(device, { action, target, deviceTimeoutMs });
  const shareMs = Math.floor((attempt.deadlineMs - nowMs) / usable.length);
  const progress = beginDevice({
    device,
    plug: target === null ? null : plugFor(target, device),
    hasNoList:
      target !== null && !describeDevice(device).hasList && canFallBackToStatus(device, target),
    asks: target !== null && hasDynamicHosts(device) ? 0 : null,
    command: deviceCommand(action, device),
    staleOffUntilMs: staleOffEndMs(attempt, device, nowMs),
    times,
    identifyEndMs: nowMs + (times?.identifyMs ?? Math.ceil(shareMs * IDENTIFY_SHARE)),
    endMs: nowMs + (times === null ? shareMs : totalMs(times)),
  });
  const now = { ...attempt, rest, progress };
  if (progress.asks !== null)
    return scheduleStep(now, progress, { next: "identify", pauseMs: 0, nowMs });
  return scheduleCommand(now, progress, nowMs);
}

/** Only a fencing and the check of a suspect draw a conclusion from "off". */
function staleOffEndMs(
  { request, startedMs }: Attempt,
  { id }: FenceDevice,
  nowMs: MonotonicMs,
): MonotonicMs | null {
  const untilMs = startedMs + (request.staleOffMs?.[id] ?? 0);
  const reliesOnOff = wantedPower(request.action) === false || isAdvisoryCheck(request);
  return reliesOnOff && nowMs < untilMs ? untilMs : null;
}

/** Returns why the device cannot serve a request that has a target, or null if it can. */
function whySkipped(device: FenceDevice, request: FenceRequest): string | null {
  if (!coversNode(device, request.target!)) return "is not configured for it";
  if (wantedPower(request.action) === null) return null;
  const { effect, refusal } = describeDevice(device);
  if (refusal !== null) return `cannot be used safely: ${refusal}`;
  const isMistaken = effect === "tests-condition" && request.isCondition !== true;
  return isMistaken ? "only tests a condition, which is no fencing" : null;
}

function nothingTriedText(request: FenceRequest): string {
  const { target, devices } = request;
  const refused = target === null ? [] : devices.filter((device) => coversNode(device, target));
  const why =
    refused.length === 0
      ? `none of the ${devices.length} given is configured for it`
      : refused.map((device) => `${device.id} ${whySkipped(device, request)}`).join("; ");
  return `no device was tried for ${target ?? "the request"}: ${why}`;
}

function confirmed(attempt: Attempt, progress: DeviceProgress, nowMs: MonotonicMs): Attempt {
  return finish(finishDevice(attempt, progress), "succeeded", nowMs);
}

/** Ends an attempt that no device confirmed. */
function end(attempt: Attempt, nowMs: MonotonicMs): Attempt {
  const now = attempt.progress === null ? attempt : finishDevice(attempt, attempt.progress);
  const wanted = wantedPower(attempt.request.action);
  const failed = now.past.every((progress) => unconfirmedOutcome(progress, wanted) === "failed");
  return finish(now, failed ? "failed" : "unknown", nowMs);
}

function finish(
  attempt: Attempt,
  outcome: "succeeded" | "failed" | "unknown",
  nowMs: MonotonicMs,
): Attempt {
  const { request, past } = attempt;
  const last = past.at(-1);
  const confirming = outcome === "succeeded" ? last : undefined;
  const late = nowMs >= attempt.deadlineMs ? "; timed out" : "";
  const withdrawn = attempt.isWithdrawn ? `; ${TARGET_REBOOTED}` : "";
  const tried =
    past.length === 0
      ? nothingTriedText(request)
      : past.map((one) => describeProgress(one, one !== confirming)).join(" | ");
  const declared = confirming?.declared ?? null;
  const isNotCovered =
    past.length === request.devices.length && past.every((one) => one.isNotCovered);
  const reply: FenceReply = {
    fenceId: request.fenceId,
    outcome,
    device: last?.device.id ?? null,
    detail: (past.length === 0 && late !== ""
      ? "timed out before any device was tried"
      : tried + late + withdrawn
    ).slice(0, DETAIL_MAX),
    powered:
      request.action === "status" && outcome === "succeeded" ? (last?.powered ?? null) : null,
    targets: request.action === "list" && outcome === "succeeded" ? (last?.targets ?? []) : [],
    ...(declared === null ? {} : { declared }),
    ...(confirming?.sbd && { sbd: confirming.sbd }),
    ...(confirming?.maySwitch === undefined ? {} : { maySwitch: confirming.maySwitch }),
    ...(isNotCovered && past.length > 0 ? { isNotCovered } : {}),
    ...(outcome !== "succeeded" && past.some((one) => one.hasChangedHostKey)
      ? { hasChangedHostKey: true }
      : {}),
    elapsedMs: nowMs - attempt.startedMs,
  };
  return { ...attempt, phase: { kind: "ended", reply } };
}
