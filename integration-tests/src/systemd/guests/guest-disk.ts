/** Watches the shared disk, on which each guest (guest.s) shows its boots and its progress. */
import { closeSync, openSync, readSync, writeSync } from "node:fs";

export const GUESTS = ["alder", "birch", "cedar"] as const;
export type Guest = (typeof GUESTS)[number];

export const SLICE_BYTES = 1_048_576;
const PULSE_OFFSET = 512;
const ORDER_OFFSET = 1_024;
/** A guest writes every 110 ms. */
const POLL_MS = 5;

export interface Pulse {
  /** By `performance.now()`. */
  readonly atMs: number;
  /** Drawn at each boot. */
  readonly boot: number;
  readonly count: number;
}

export interface GuestDisk {
  pulses(guest: Guest): readonly Pulse[];
  /** A busy guest keeps changing its memory. */
  setBusy(guest: Guest, isBusy: boolean): void;
  close(): void;
}

export function offsetOf(guest: Guest): number {
  return GUESTS.indexOf(guest) * SLICE_BYTES;
}

export function watchGuestDisk(image: string): GuestDisk {
  const file = openSync(image, "r+");
  const seen = new Map(GUESTS.map((guest) => [guest, [] as Pulse[]]));
  const bytes = Buffer.alloc(8);
  const timer = setInterval(() => {
    for (const [guest, pulses] of seen) {
      readSync(file, bytes, 0, bytes.length, offsetOf(guest) + PULSE_OFFSET);
      const [boot, count] = [bytes.readUInt32LE(0), bytes.readUInt32LE(4)];
      const last = pulses.at(-1) ?? { boot: 0, count: 0 };
      if (boot !== last.boot || count !== last.count)
        pulses.push({ atMs: performance.now(), boot, count });
    }
  }, POLL_MS);
  return {
    pulses: (guest) => seen.get(guest)!,
    setBusy: (guest, isBusy) =>
      void writeSync(file, isBusy ? "D" : "-", offsetOf(guest) + ORDER_OFFSET),
    close() {
      clearInterval(timer);
      closeSync(file);
    },
  };
}

export interface Experience {
  readonly reboots: number;
  readonly longestGapMs: number;
  /** The writes of a second copy, or of one that was resumed with outdated memory. */
  readonly staleWrites: number;
}

export function experienceOf(pulses: readonly Pulse[], sinceMs: number): Experience {
  const result = { reboots: 0, longestGapMs: 0, staleWrites: 0 };
  const boots = new Set<number>();
  for (const [at, pulse] of pulses.entries()) {
    const last = pulses[at - 1];
    if (last !== undefined && pulse.atMs >= sinceMs) {
      result.longestGapMs = Math.max(result.longestGapMs, pulse.atMs - last.atMs);
      if (!boots.has(pulse.boot)) result.reboots += 1;
      else if (pulse.boot !== last.boot || pulse.count < last.count) result.staleWrites += 1;
    }
    boots.add(pulse.boot);
  }
  return result;
}
