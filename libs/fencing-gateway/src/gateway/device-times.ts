/**
 * How long one device may take for one action. `pcmk_off_timeout` and its like replace
 * `stonith-timeout`, as in Pacemaker: they hold for all tries of the command together. What is done
 * besides has time of its own: the questions before and after the command, and a delay.
 * The gateway works by these times (attempt.ts), the DC waits by them, and `quorate budget` adds
 * them up. Source: Pacemaker Explained, "Special Meta-Attributes for Fencing Resources".
 */
import type { NodeName } from "@quorate/core";
import { QUESTION_MS, VERIFY_WINDOW_MS } from "./attempt-times.ts";
import { fencingDelayMs, readActionOptions, readDeviceOptions } from "../devices/device-options.ts";
import { parseDurationMs } from "../devices/duration.ts";
import { deviceCommand, wantedPower } from "./power-command.ts";
import { isAsked } from "../devices/targets.ts";
import type { FenceAction, FenceDevice, FenceRequest } from "../types.ts";

export interface DeviceTimes {
  /** Until the device has said whether it feeds the node; 0: it is not asked. */
  readonly identifyMs: number;
  /** Longest delay of the command, by `pcmk_delay_*`. */
  readonly delayMs: number;
  /** For the command, with its repetitions. */
  readonly commandMs: number;
  /** After that, until the status confirms the command; 0: it is believed. */
  readonly verifyMs: number;
}

export interface ActionAsked {
  readonly action: FenceAction;
  readonly target: NodeName | null;
  /** `stonith-timeout`: for an action of a device that has no time of its own. */
  readonly deviceTimeoutMs: number;
}

export function deviceTimes(device: FenceDevice, asked: ActionAsked): DeviceTimes {
  const { action, target, deviceTimeoutMs } = asked;
  const command = deviceCommand(action, device);
  const questionMs = Math.min(deviceTimeoutMs, QUESTION_MS);
  const ask = (question: "list" | "status"): number =>
    readActionOptions(device, question).timeoutMs ?? questionMs;
  const isDelayed = target !== null && wantedPower(action) === false;
  return {
    identifyMs: target !== null && isAsked(device) ? identifyMs(device, ask) : 0,
    delayMs: isDelayed ? fencingDelayMs(device, target, 1) : 0,
    commandMs: command.timeoutMs ?? Math.max(deviceTimeoutMs, rebootMs(device, action)),
    verifyMs: command.verified ? confirmMs(device, deviceTimeoutMs) : 0,
  };
}

/** It is asked for some seconds until it says so; the last question has its own time. */
function confirmMs(device: FenceDevice, deviceTimeoutMs: number): number {
  const { timeoutMs } = readActionOptions(device, "status");
  return timeoutMs === null ? Math.min(deviceTimeoutMs, QUESTION_MS) : VERIFY_WINDOW_MS + timeoutMs;
}

/** A device that has no list may be asked for the status of the node after that. */
function identifyMs(device: FenceDevice, ask: (question: "list" | "status") => number): number {
  const { hostCheck, isCheckGiven } = readDeviceOptions(device);
  if (hostCheck === "status") return ask("status");
  return ask("list") + (isCheckGiven ? 0 : ask("status"));
}

/** A reboot is an off and an on: whoever allows two minutes for it allows them for its halves. */
function rebootMs(device: FenceDevice, action: FenceAction): number {
  const isHalf = action === "off" || action === "on";
  return isHalf ? (readActionOptions(device, "reboot").timeoutMs ?? 0) : 0;
}

export function totalMs({ identifyMs: ask, delayMs, commandMs, verifyMs }: DeviceTimes): number {
  return ask + delayMs + commandMs + verifyMs;
}

/**
 * The time limits of a request: its devices are tried one after the other, each with its own time.
 */
export function requestTimes(
  devices: readonly FenceDevice[],
  asked: ActionAsked,
): Required<Pick<FenceRequest, "timeoutMs" | "deviceTimeoutMs">> {
  const timeoutMs = devices.reduce((sum, device) => sum + totalMs(deviceTimes(device, asked)), 0);
  return { timeoutMs, deviceTimeoutMs: asked.deviceTimeoutMs };
}

/** Time-outs of the agent itself that do not fit into the time that its command gets. */
export function timeProblems(device: FenceDevice, asked: ActionAsked): readonly string[] {
  const { commandMs } = deviceTimes(device, asked);
  const { name, innerMs } = ownTimes(device);
  if (innerMs <= commandMs) return [];
  const { timeoutMs } = deviceCommand(asked.action, device);
  const parameter = `pcmk_${asked.action}_timeout`;
  return [
    `may take ${seconds(innerMs)} by its own ${name}, and is ended after ${seconds(commandMs)}: ` +
      "whether it switched is unknown then. Shorten its own, or " +
      `${timeoutMs === null ? "set" : "raise"} ${parameter} to more than ${seconds(innerMs)}`,
  ];
}

/** Parameters of fence agents by which one command waits, one after the other. */
const OWN_WAITS = ["delay", "login_timeout", "power_wait", "power_timeout"] as const;

/** What is written; the defaults of agents are shorter than any command's time. */
function ownTimes({ parameters }: FenceDevice): {
  readonly name: string;
  readonly innerMs: number;
} {
  const written = OWN_WAITS.flatMap((name) => {
    const ms = parseDurationMs(parameters[name] ?? "");
    return ms === null || ms === 0 ? [] : [{ name, ms }];
  });
  const name = written.map((one) => one.name).join(" and ");
  return { name, innerMs: written.reduce((total, { ms }) => total + ms, 0) };
}

function seconds(ms: number): string {
  return `${Math.ceil(ms / 100) / 10} s`;
}
