/**
 * How one kind of fence device is driven. An adapter only translates: what to do, how often and
 * what it means is @quorate/fencing-gateway's.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";

export interface DeviceAdapter {
  /**
   * Answers within `run.timeoutMs`; never rejects. Details hold no secret. When `signal` is
   * aborted, the run releases its login on the device and then answers `ABORTED`, so that the next
   * run can log in at once.
   */
  run(run: DeviceRun, signal?: AbortSignal): Promise<DeviceResult>;
  /** Ends what is under way; its runs answer `unknown`. */
  close(): void;
}

export const ABORTED: DeviceResult = { kind: "unknown", detail: "aborted" };

/** A function, because the compiler assumes that `signal.aborted` survives an `await`. */
export function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/** Reads a secret that a script prints (`passwd_script`). Rejects with a text for people. */
export type SecretScript = (script: string, signal?: AbortSignal) => Promise<string>;
