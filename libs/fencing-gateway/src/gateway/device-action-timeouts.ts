/**
 * Computes how long one device may take for one action. As in Pacemaker, `pcmk_<action>_timeout`
 * overrides `stonith-timeout` and covers all tries of the command. The host check, the delay and
 * the verification get additional time. The gateway (attempt.ts), the DC and `quorate budget` all
 * use these times. Source: Pacemaker Explained, "Special Meta-Attributes for Fencing Resources".
 */
import type { NodeName } from "@quorate/core";
import { parseFractionalTimeMs } from "@quorate/cib";
import { QUERY_SHARE, QUERY_TIMEOUT_MS, VERIFY_WINDOW_MS } from "./fence-timing-constants.ts";
import { fencingDelayMs, readActionOptions, readDeviceOptions } from "../devices/device-options.ts";
import { deviceCommand, wantedPower } from "./power-command.ts";
import { hasDynamicHosts } from "../devices/devices-for-node.ts";
import type { FenceAction, FenceDevice, FenceRequest } from "../types.ts";

export interface DeviceTimes {
  /** Time allowed for one `list` or `status` that has no `pcmk_<action>_timeout`. */
  readonly queryMs: number;
  /**
   * Time allowed for checking whether the device can fence the target; 0 if the device's hosts are
   * configured statically.
   */
  readonly identifyMs: number;
  /** Maximum delay before the command, from `pcmk_delay_*`. */
  readonly delayMs: number;
  /** Time for the command, including retries. */
  readonly commandMs: number;
  /** Time allowed for status queries to confirm the command; 0 if the command is not verified. */
  readonly verifyMs: number;
}

export interface ActionAsked {
  readonly action: FenceAction;
  readonly target: NodeName | null;
  /** `stonith-timeout`: the default for actions without a `pcmk_<action>_timeout`. */
  readonly deviceTimeoutMs: number;
}

export function deviceTimes(device: FenceDevice, asked: ActionAsked): DeviceTimes {
  const { action, target, deviceTimeoutMs } = asked;
  const command = deviceCommand(action, device);
  const commandMs = command.timeoutMs ?? Math.max(deviceTimeoutMs, rebootMs(device, action));
  const queryMs = Math.max(
    Math.min(deviceTimeoutMs, QUERY_TIMEOUT_MS),
    Math.floor(commandMs * QUERY_SHARE),
  );
  const ask = (question: "list" | "status"): number =>
    readActionOptions(device, question).timeoutMs ?? queryMs;
  const isDelayed = target !== null && wantedPower(action) === false;
  return {
    queryMs,
    identifyMs: target !== null && hasDynamicHosts(device) ? identifyMs(device, ask) : 0,
    delayMs: isDelayed ? fencingDelayMs(device, target, 1) : 0,
    commandMs,
    verifyMs: command.verified ? confirmMs(device, queryMs) : 0,
  };
}

/**
 * Returns the time allowed for verifying a power command. If `pcmk_status_timeout` is set, the
 * result is the polling period plus that timeout for the last poll.
 */
function confirmMs(device: FenceDevice, queryMs: number): number {
  const { timeoutMs } = readActionOptions(device, "status");
  return timeoutMs === null ? queryMs : VERIFY_WINDOW_MS + timeoutMs;
}

/**
 * Returns the time allowed for checking whether the device can fence the target, including the
 * fallback to `status` if `list` fails.
 */
function identifyMs(device: FenceDevice, ask: (question: "list" | "status") => number): number {
  const { hostCheck, isCheckGiven } = readDeviceOptions(device);
  if (hostCheck === "status") return ask("status");
  return ask("list") + (isCheckGiven ? 0 : ask("status"));
}

/**
 * Returns `pcmk_reboot_timeout` for the actions `off` and `on`, which are the two halves of a
 * reboot. Returns 0 for other actions, or if that timeout is not set.
 */
function rebootMs(device: FenceDevice, action: FenceAction): number {
  const isHalf = action === "off" || action === "on";
  return isHalf ? (readActionOptions(device, "reboot").timeoutMs ?? 0) : 0;
}

export function totalMs({ identifyMs: ask, delayMs, commandMs, verifyMs }: DeviceTimes): number {
  return ask + delayMs + commandMs + verifyMs;
}

/** Returns the timeouts of a request. Its devices are tried in sequence, so their times add up. */
export function requestTimes(
  devices: readonly FenceDevice[],
  asked: ActionAsked,
): Required<Pick<FenceRequest, "timeoutMs" | "deviceTimeoutMs">> {
  const timeoutMs = devices.reduce((sum, device) => sum + totalMs(deviceTimes(device, asked)), 0);
  return { timeoutMs, deviceTimeoutMs: asked.deviceTimeoutMs };
}

/**
 * Warns if the waits configured in the agent's parameters (such as `login_timeout`) add up to more
 * than the time that Quorate allows for the command.
 */
export function timeProblems(device: FenceDevice, asked: ActionAsked): readonly string[] {
  const { commandMs } = deviceTimes(device, asked);
  const { name, innerMs } = ownTimes(device);
  if (innerMs <= commandMs) return [];
  const { timeoutMs } = deviceCommand(asked.action, device);
  const parameter = `pcmk_${asked.action}_timeout`;
  return [
    `may take ${seconds(innerMs)} because of its ${name}, but is killed after ${seconds(commandMs)}, ` +
      `which leaves the result unknown. Reduce ${name}, or ` +
      `${timeoutMs === null ? "set" : "raise"} ${parameter} to more than ${seconds(innerMs)}`,
  ];
}

/** Fence agent parameters whose waits add up within one command. */
const OWN_WAITS = ["delay", "login_timeout", "power_wait", "power_timeout"] as const;

/**
 * Sums the agent's explicitly configured waits. Its default limits do not apply, because the
 * gateway removes them.
 */
function ownTimes({ parameters }: FenceDevice): {
  readonly name: string;
  readonly innerMs: number;
} {
  const written = OWN_WAITS.flatMap((name) => {
    const ms = parseFractionalTimeMs(parameters[name] ?? "");
    return ms === null || ms === 0 ? [] : [{ name, ms }];
  });
  const name = written.map((one) => one.name).join(" and ");
  return { name, innerMs: written.reduce((total, { ms }) => total + ms, 0) };
}

function seconds(ms: number): string {
  return `${Math.ceil(ms / 100) / 10} s`;
}
