/**
 * The interface for driving one kind of fence device. An adapter only translates protocols;
 * @quorate/fencing-gateway decides what to run, how often, and what the results mean.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";

export interface DeviceAdapter {
  /**
   * Resolves within `run.timeoutMs` and never rejects. Details contain no secrets. If `signal` is
   * aborted, the run releases its login on the device and then resolves to `ABORTED`, so that the
   * next run can log in at once.
   */
  run(run: DeviceRun, signal?: AbortSignal): Promise<DeviceResult>;
  /** Ends all runs in progress; they resolve as `unknown`. */
  close(): void;
}

export const ABORTED: DeviceResult = { kind: "unknown", detail: "aborted" };

/**
 * This is a function because TypeScript would otherwise keep its narrowing of `signal.aborted`
 * across an `await`.
 */
export function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/**
 * Runs a `passwd_script` and returns the secret that it prints. Rejects with a human-readable
 * error.
 */
export type SecretScript = (script: string, signal?: AbortSignal) => Promise<string>;
