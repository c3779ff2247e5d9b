/** The records through which the services of one node signal that they are alive. */
import { type PolledSignal, type ServiceState, isUrgentSignal } from "@quorate/core";

type Source = "membership" | "policyEngine" | "executor";

export class LivenessRecords {
  readonly #nowMs: () => number;
  readonly #records = new Map<Source, { state: ServiceState; atMs: number; isRead: boolean }>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Returns true if the signal must also be sent as a message. */
  write(source: Source, state: ServiceState = { diskWaitMs: 0, isIdle: false }): boolean {
    const previous = this.#records.get(source)?.state ?? null;
    this.#records.set(source, { state, atMs: this.#nowMs(), isRead: false });
    return isUrgentSignal(previous, state);
  }

  poll(source: Source): PolledSignal | null {
    const record = this.#records.get(source);
    if (record === undefined || record.isRead) return null;
    record.isRead = true;
    return { ...record.state, ageMs: this.#nowMs() - record.atMs };
  }

  /** The exit of membership ends the streams of all services. */
  onExit(source: Source): void {
    if (source === "membership") this.#records.clear();
    else this.#records.delete(source);
  }
}
