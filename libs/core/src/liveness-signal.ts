/** The content of a local liveness signal. Source: docs/internals/choices.md. */
export interface ServiceState {
  /** How long the service has been blocked on its disk, or 0. */
  readonly diskWaitMs: number;
  /** True if the service allows idle mode. */
  readonly isIdle: boolean;
}

export interface PolledSignal extends ServiceState {
  /** The time since the service wrote the signal. */
  readonly ageMs: number;
}

/** True if the signal must be sent as a message, because it should not wait for the next poll. */
export function isUrgentSignal(previous: ServiceState | null, next: ServiceState): boolean {
  if (previous === null) return true;
  return previous.isIdle !== next.isIdle || waitsForDisk(previous) !== waitsForDisk(next);
}

function waitsForDisk({ diskWaitMs }: ServiceState): boolean {
  return diskWaitMs > 0;
}
