/** What one device did in one attempt. */
import type { MonotonicMs } from "@quorate/core";
import type { DeviceTimes } from "./device-times.ts";
import type { Plug } from "../devices/host-map.ts";
import type { DeviceCommand } from "./power-command.ts";
import type { FenceDevice } from "../types.ts";

export interface Trial {
  readonly device: FenceDevice;
  readonly plug: Plug | null;
  readonly command: DeviceCommand;
  /** What it may take; null: it has a share of the request's time. */
  readonly times: DeviceTimes | null;
  /** When it must have said whether it feeds the target. */
  readonly identifyEndMs: MonotonicMs;
  /** When its time is over. */
  readonly endMs: MonotonicMs;
  /** Of the first command and its repetitions; null before that. */
  readonly commandTime: { readonly startMs: MonotonicMs; readonly lengthMs: number } | null;
  /** Questions whether the device feeds the target; null: its configuration says so. */
  readonly asks: number | null;
  /** It has no list: the status is asked for instead. */
  readonly hasNoList: boolean;
  /** Commands given. */
  readonly tries: number;
  /** Status questions since the last command. */
  readonly polls: number;
  /** Until when the status is read again rather than the command repeated. */
  readonly windowEndMs: MonotonicMs;
  /** The device says that it carried out the last command. */
  readonly isTaken: boolean;
  /** A command got no answer: it may still be carried out. */
  readonly inDoubt: boolean;
  /** Every command so far was certainly not carried out. */
  readonly refused: boolean;
  /** What the last status said; null when it could not be read. */
  readonly powered: boolean | null;
  readonly targets: readonly string[];
  /** Answer to the last question whether it feeds the target. */
  readonly hostNote: string | null;
  /** Answer to the last command and to the last status question, for people. */
  readonly commandNote: string | null;
  readonly statusNote: string | null;
}

type Start = "device" | "plug" | "asks" | "command" | "times" | "identifyEndMs" | "endMs";

export function beginTrial(start: Pick<Trial, Start>): Trial {
  return {
    ...start,
    commandTime: null,
    hasNoList: false,
    hostNote: null,
    tries: 0,
    polls: 0,
    windowEndMs: 0,
    isTaken: false,
    inDoubt: false,
    refused: true,
    powered: null,
    targets: [],
    commandNote: null,
    statusNote: null,
  };
}

/**
 * The outcome of a device that did not confirm. `failed` is a statement of fact: no command is in
 * doubt, and either the status says the opposite of what was wanted or no command was carried out.
 * Everything else is `unknown`.
 */
export function unconfirmedOutcome(trial: Trial, wanted: boolean | null): "failed" | "unknown" {
  if (trial.inDoubt) return "unknown";
  if (trial.command.verified && wanted !== null && trial.powered === !wanted) return "failed";
  return trial.refused ? "failed" : "unknown";
}

export function describeTrial(trial: Trial): string {
  const times = trial.tries > 1 ? ` (${trial.tries} times)` : "";
  if (trial.plug === null && trial.hostNote !== null)
    return `${trial.device.id}: ${trial.hostNote}`;
  const notes = [
    trial.commandNote === null
      ? "no time left to ask"
      : `${trial.command.action}${times}: ${trial.commandNote}`,
    ...(trial.statusNote === null ? [] : [`status: ${trial.statusNote}`]),
  ];
  const plug = trial.plug === null ? "" : ` plug ${trial.plug}`;
  return `${trial.device.id}${plug}: ${notes.join("; ")}`;
}
