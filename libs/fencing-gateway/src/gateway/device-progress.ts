/** The progress of one device within one attempt. */
import type { MonotonicMs } from "@quorate/core";
import type { DeclaredActions } from "../agents/agent-readings.ts";
import type { DeviceTimes } from "./device-action-timeouts.ts";
import type { Plug } from "../devices/host-map.ts";
import { describeDevice } from "../devices/device-description.ts";
import { hasPlugs } from "../devices/sole-target.ts";
import { type DeviceCommand, wantedPower } from "./power-command.ts";
import type { FenceDevice, SbdStatus } from "../types.ts";

export interface DeviceProgress {
  readonly device: FenceDevice;
  readonly plug: Plug | null;
  readonly command: DeviceCommand;
  /**
   * The device's own timeouts. Null if the device gets a share of the request's total timeout
   * instead.
   */
  readonly times: DeviceTimes | null;
  /** Deadline for checking whether the device can fence the target. */
  readonly identifyEndMs: MonotonicMs;
  /** Deadline for all steps on this device. */
  readonly endMs: MonotonicMs;
  /** The time window for the command and its retries; null before the first try. */
  readonly commandTime: { readonly startMs: MonotonicMs; readonly lengthMs: number } | null;
  /**
   * Number of queries sent so far to check whether the device can fence the target. Null if the
   * device's hosts are configured statically.
   */
  readonly asks: number | null;
  /**
   * True if `list` failed or is known not to work, so `status` is used instead to check whether
   * the device can fence the target.
   */
  readonly hasNoList: boolean;
  /** Number of commands sent. */
  readonly tries: number;
  /** Number of status polls since the last command. */
  readonly polls: number;
  /** If the status has not confirmed the command by this time, the command may be repeated. */
  readonly windowEndMs: MonotonicMs;
  /** True if the device accepted the last command. */
  readonly isAccepted: boolean;
  /** How long the device took to accept a command; null if it has accepted none. */
  readonly acceptedInMs: number | null;
  /** Number of commands that met a busy device. They do not count against the retries. */
  readonly busyTries: number;
  /** Number of status reads that timed out. */
  readonly slowReads: number;
  /** Until this time an "off" may be stale (stale-off.ts). Null once the device has shown "on". */
  readonly staleOffUntilMs: MonotonicMs | null;
  /** True if the last status was such an "off". */
  readonly showsStaleOff: boolean;
  /** True if a command got no answer, so it may still take effect. */
  readonly hasUnansweredCommand: boolean;
  /** True if a command was not clearly refused (status-polling.ts). */
  readonly mayHaveSwitched: boolean;
  /** True if every command so far definitely had no effect. */
  readonly refused: boolean;
  /** The power state from the last status query; null if it could not be read. */
  readonly powered: boolean | null;
  readonly targets: readonly string[];
  readonly declared: DeclaredActions | null;
  readonly sbd?: SbdStatus | undefined;
  readonly maySwitch?: boolean | undefined;
  /** True if the device answered that it does not control the target. */
  readonly isNotCovered: boolean;
  readonly hasChangedHostKey?: true;
  /** Human-readable result of the last check whether the device can fence the target. */
  readonly hostNote: string | null;
  /** Human-readable result of the last command. */
  readonly commandNote: string | null;
  readonly statusNote: string | null;
}

type Start =
  | "device"
  | "plug"
  | "asks"
  | "hasNoList"
  | "command"
  | "times"
  | "staleOffUntilMs"
  | "identifyEndMs"
  | "endMs";

export function beginDevice(start: Pick<DeviceProgress, Start>): DeviceProgress {
  return {
    ...start,
    commandTime: null,
    hostNote: null,
    tries: 0,
    polls: 0,
    windowEndMs: 0,
    isAccepted: false,
    acceptedInMs: null,
    busyTries: 0,
    slowReads: 0,
    showsStaleOff: false,
    hasUnansweredCommand: false,
    mayHaveSwitched: false,
    refused: true,
    powered: null,
    targets: [],
    declared: null,
    isNotCovered: false,
    commandNote: null,
    statusNote: null,
  };
}

/**
 * Returns the outcome for a device that did not confirm the action. `failed` requires certainty: no
 * command went unanswered, and either the status shows the opposite state or every command was
 * refused. Everything else is `unknown`.
 */
export function unconfirmedOutcome(
  progress: DeviceProgress,
  wanted: boolean | null,
): "failed" | "unknown" {
  if (progress.hasUnansweredCommand) return "unknown";
  if (progress.command.verified && wanted !== null && progress.powered === !wanted) return "failed";
  return progress.refused ? "failed" : "unknown";
}

/** With `withAddress`, the text also says where the device is, so that it can be repaired. */
export function describeProgress(progress: DeviceProgress, withAddress: boolean): string {
  const address = withAddress ? addressOf(progress.device) : "";
  const name = address === "" ? progress.device.id : `${progress.device.id} at ${address}`;
  const times = progress.tries > 1 ? ` (${progress.tries} times)` : "";
  if (progress.plug === null && progress.hostNote !== null) return `${name}: ${progress.hostNote}`;
  const notes = [
    progress.commandNote === null
      ? "no time left to send the command"
      : `${progress.command.action}${times}: ${progress.commandNote}`,
    ...(progress.statusNote === null ? [] : [`status: ${progress.statusNote}`]),
  ];
  const plug = progress.plug !== null && hasPlugs(progress.device) ? ` plug ${progress.plug}` : "";
  const verdict = isConditionUnmet(progress) ? "its condition is not met: " : "";
  return `${name}${plug}: ${verdict}${notes.join("; ")}`;
}

/** The agent's own message then misleads: it says that it timed out waiting for the power. */
function isConditionUnmet({ device, command, tries, isAccepted }: DeviceProgress): boolean {
  const isTested = tries > 0 && wantedPower(command.action) === false;
  return isTested && !isAccepted && describeDevice(device).effect === "tests-condition";
}

/** Returns the device's network address, without any credentials that are written into it. */
export function addressOf({ parameters }: FenceDevice): string {
  return (parameters["ip"] ?? parameters["ipaddr"] ?? "").replace(/^.*@/s, "");
}
