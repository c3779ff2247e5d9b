/**
 * The interface for driving one kind of fence device. An adapter only translates protocols;
 * @quorate/fencing-gateway decides what to run, how often, and what the results mean.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";

export interface DeviceAdapter {
  /**
   * Performs one call to the device. Resolves within `run.timeoutMs` and never rejects. The
   * result's `detail` contains no secrets. If `signal` is aborted, the call releases the device
   * and then resolves to `ABORTED`, so that the next call can use it at once.
   */
  run(run: DeviceRun, signal?: AbortSignal): Promise<DeviceResult>;
  /**
   * Ends all runs in progress; they resolve as `unknown`. An adapter that keeps sessions returns a
   * promise, which resolves within seconds, when it has logged out.
   */
  close(): void | Promise<void>;
}

export const ABORTED: DeviceResult = { kind: "unknown", detail: "aborted" };

/**
 * True if the signal is aborted. Use this function after an `await`, where TypeScript would wrongly
 * assume that `signal.aborted` is unchanged since the last check.
 */
export function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/**
 * Runs a `passwd_script` and returns the secret that it prints. Rejects with a human-readable
 * error.
 */
export type SecretScript = (script: string, signal?: AbortSignal) => Promise<string>;
