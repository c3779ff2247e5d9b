/** The pace of the status reads that confirm a power command. */
import type { MonotonicMs } from "@quorate/core";
import type { DeviceResult } from "./device-adapter-interface.ts";
import type { DeviceProgress } from "./device-progress.ts";
import { QUERY_TIMEOUT_MS, VERIFY_WINDOW_MS } from "./fence-timing-constants.ts";

const PAUSES_MS: readonly number[] = [50, 100, 250, 500, ...Array<number>(10).fill(1_000)];
const PAUSE_MS_MAX = 2_000;
/** Each read that times out gives the next one this many times as long. */
const READ_GROWTH = 4;
/** A read may take at least this many times as long as the device took for the command. */
const COMMANDS_PER_READ = 2;
/** An agent that fails sooner was refused. A later failure may be its own `power_timeout`. */
const REFUSAL_MS_MAX = 2_000;

export function mayHaveSwitched({ kind }: DeviceResult, tookMs: number): boolean {
  return kind === "unverified" ? tookMs >= REFUSAL_MS_MAX : kind !== "failed";
}

export function pollPauseMs({ polls }: DeviceProgress): number {
  return PAUSES_MS[polls] ?? PAUSE_MS_MAX;
}

/** Returns the time after which a read is given up and repeated: 5 s, then 20 s by default. */
export function readLimitMs({ times, slowReads, acceptedInMs }: DeviceProgress): number {
  const firstMs = Math.max(
    (times?.queryMs ?? QUERY_TIMEOUT_MS) / READ_GROWTH,
    COMMANDS_PER_READ * (acceptedInMs ?? 0),
  );
  return firstMs * READ_GROWTH ** slowReads;
}

/** True for an `on` that its sender follows up itself: see `withSingleOn`. */
export function isSingleOn({ command }: DeviceProgress): boolean {
  return command.action === "on" && command.tries === 1;
}

/**
 * True if the status may yet confirm the command. Not so if the device has refused every command,
 * or answers nothing, so that the next device gets its turn.
 */
export function isWorthPolling(progress: DeviceProgress, atMs: MonotonicMs): boolean {
  const { acceptedInMs, powered, showsStaleOff, commandTime } = progress;
  if (isSingleOn(progress)) return false;
  if (showsStaleOff) return true;
  if (acceptedInMs === null && !(progress.mayHaveSwitched && powered !== null)) return false;
  const verifyMs = progress.times?.verifyMs ?? VERIFY_WINDOW_MS;
  return atMs < commandTime!.startMs + commandTime!.lengthMs + verifyMs;
}
