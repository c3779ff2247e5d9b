/**
 * Keeps the current boots of all nodes listed in this node's slot on one SBD device. A gateway
 * fences this node only through a disk that lists the gateway's own boot. Source:
 * docs/adr/0030-sbd.md.
 */
import type { BootId, MonotonicMs } from "@quorate/core";
import {
  type DiskPorts,
  type OwnSlot,
  hasBoots,
  recordBoots,
  runProcedure,
} from "@quorate/fencing-gateway";

/** The pause before a write that had no effect is repeated. */
const RETRY_PAUSE_MS = 2_000;

interface Attempt {
  readonly bootIds: readonly BootId[];
  /** Infinite while the write is in progress. */
  retryAtMs: MonotonicMs;
  error: string | null;
}

export class BootList {
  readonly #ports: DiskPorts;
  /** The last write, until a poll has shown its effect. */
  #attempt: Attempt | null = null;
  #problem: string | null = null;

  constructor(ports: DiskPorts) {
    this.#ports = ports;
  }

  /** Says why the slot cannot be updated, or is null. Begins with the device's path. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Call after each poll that found the mailbox clear. Polls do not wait for the write. */
  update(own: OwnSlot, bootIds: readonly BootId[]): void {
    const { timers } = this.#ports;
    const last = this.#attempt;
    if (hasBoots(own, bootIds) || (last !== null && hasBoots(own, last.bootIds))) {
      this.#attempt = null;
      this.#problem = null;
    } else if (last !== null) {
      if (timers.nowMs() < last.retryAtMs) return;
      const why = last.error ?? `${own.disk.path} does not keep what is written to it`;
      this.#problem = `${why}, so a node that has booted since cannot fence this node through it`;
    }
    if (hasBoots(own, bootIds)) return;
    const attempt: Attempt = { bootIds, retryAtMs: Number.POSITIVE_INFINITY, error: null };
    this.#attempt = attempt;
    runProcedure(recordBoots(own, bootIds), this.#ports, (outcome) => {
      attempt.retryAtMs = timers.nowMs() + RETRY_PAUSE_MS;
      attempt.error = outcome.ok ? null : outcome.error.message;
    });
  }
}
