/**
 * Chooses how the policy-engine or the executor exchanges liveness signals with membership. Shared
 * records are used only while the current Watch stream has offered them. Otherwise every signal
 * is a message. Source: docs/internals/choices.md.
 */
import { type Log, type ServiceState, isUrgentSignal } from "@quorate/core";
import { openSignalFiles } from "./liveness-files.ts";
import { type LivenessSignals, type SignalMemory, signalsInMemory } from "./liveness-signals.ts";

export interface LivenessLinkOptions {
  readonly service: "policyEngine" | "executor";
  readonly run: string;
  /** Present if membership is a thread of this process. */
  readonly memory?: SignalMemory | undefined;
  readonly log: Pick<Log, "info">;
}

export interface ProgressMessage extends ServiceState {
  /** Tells membership that this service polls the offered records. */
  readonly usesRecords: boolean;
}

export class LivenessLink {
  readonly #options: LivenessLinkOptions;
  #signals: LivenessSignals | null = null;
  #previous: ServiceState | null = null;

  constructor(options: LivenessLinkOptions) {
    this.#options = options;
  }

  /** Accepts the records that membership offers, if this service can reach the same ones. */
  onOffer(id: string): void {
    const { run, memory, log } = this.#options;
    this.close();
    this.#signals =
      memory === undefined
        ? openSignalFiles({ run, log, creates: false })
        : signalsInMemory(memory);
    if (this.#signals === null || this.#signals.id === id) return;
    log.info(
      { offered: id, found: this.#signals.id },
      "liveness signals use gRPC, because membership has other files or another clock",
    );
    this.close();
  }

  /** Returns the message that the caller must send, or null if the record is enough. */
  signal(state: ServiceState): ProgressMessage | null {
    const isWritten = this.#signals?.signal(this.#options.service, state) === true;
    const isUrgent = isUrgentSignal(this.#previous, state);
    this.#previous = state;
    return isWritten && !isUrgent ? null : { ...state, usesRecords: this.#signals !== null };
  }

  /** Returns the age of the signal that membership has written since the last call, or null. */
  pollMembership(): number | null {
    return this.#signals?.poll("membership")?.ageMs ?? null;
  }

  /** Call when the stream ends. Signals are messages until the next offer. */
  close(): void {
    this.#signals?.close();
    this.#signals = null;
    this.#previous = null;
  }
}
