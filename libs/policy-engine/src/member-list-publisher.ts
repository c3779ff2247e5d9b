/** Writes the member list for this node's membership service, and retries failed writes. */
import type { KnownRoster, Log, Timers, Written } from "@quorate/core";

export interface RosterPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly writeRoster: (roster: KnownRoster, written: Written) => void;
}

const RETRY_MS = 1_000;

export class RosterPublisher {
  readonly #ports: RosterPorts;
  #wanted: KnownRoster | null = null;
  #isWriting = false;
  #hasWarned = false;
  #isClosed = false;
  #cancelRetry = (): void => {};

  /** `known` is the stored member list, which is published at once. */
  constructor(ports: RosterPorts, known: KnownRoster) {
    this.#ports = ports;
    this.publish(known);
  }

  /** Publishes a member list, replacing any earlier list that has not been written yet. */
  publish(roster: KnownRoster): void {
    this.#wanted = roster;
    this.#write();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelRetry();
  }

  #write(): void {
    const roster = this.#wanted;
    if (roster === null || this.#isWriting || this.#isClosed) return;
    const { timers, log, writeRoster } = this.#ports;
    this.#cancelRetry();
    this.#isWriting = true;
    writeRoster(roster, (failure) => {
      this.#isWriting = false;
      if (failure === null) {
        this.#hasWarned = false;
        if (this.#wanted === roster) this.#wanted = null;
        return this.#write();
      }
      if (!this.#hasWarned)
        log.error(
          { error: failure },
          "cannot write the member list for the membership service; retrying",
        );
      this.#hasWarned = true;
      this.#cancelRetry = timers.after(RETRY_MS, () => this.#write());
    });
  }
}
