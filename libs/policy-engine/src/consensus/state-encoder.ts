/**
 * Encodes states of the replica a slice at a time, because a large one would hold up Raft's
 * heartbeats. The jobs end in the order of their beginning.
 */
import { crc32 } from "@quorate/raft";
import { nextSlice } from "@quorate/replica";
import type { CommandCodec } from "../io/engine-io.ts";
import { joined } from "./log-store.ts";

/** A snapshot for the own store or for a follower, or a comparison of replicas. */
type Purpose = "store" | "send" | "compare";

interface Encoded {
  /** Empty for a comparison. */
  readonly data: Uint8Array;
  readonly checksum: number;
}

interface Job {
  readonly pieces: Iterator<string, void>;
  readonly onDone: (encoded: Encoded) => void;
  readonly parts: Uint8Array[];
  checksum: number;
}

/** In characters. */
const SLICE_LENGTH = 256 * 1_024;

export class StateEncoder {
  readonly #codec: CommandCodec;
  readonly #sliceLength: number;
  readonly #jobs = new Map<Purpose, Job>();

  constructor(codec: CommandCodec, sliceLength: number = SLICE_LENGTH) {
    this.#codec = codec;
    this.#sliceLength = sliceLength;
  }

  get isBusy(): boolean {
    return this.#jobs.size > 0;
  }

  has(purpose: Purpose): boolean {
    return this.#jobs.has(purpose);
  }

  /** Replaces any job of this purpose. An idle encoder finishes a small state at once. */
  begin(purpose: Purpose, pieces: Job["pieces"], onDone: Job["onDone"]): void {
    this.cancel(purpose);
    this.#jobs.set(purpose, { pieces, onDone, parts: [], checksum: 0 });
    if (this.#jobs.size === 1) this.advance();
  }

  cancel(...purposes: readonly Purpose[]): void {
    for (const purpose of purposes) this.#jobs.delete(purpose);
  }

  /** Encodes one slice. */
  advance(): void {
    const [first] = this.#jobs;
    if (first === undefined) return;
    const [purpose, job] = first;
    const text = nextSlice(job.pieces, this.#sliceLength);
    const part = this.#codec.encodeStateText(text);
    job.checksum = crc32(part, job.checksum);
    if (purpose !== "compare") job.parts.push(part);
    if (text.length >= this.#sliceLength) return;
    this.#jobs.delete(purpose);
    job.onDone({ data: joined(job.parts), checksum: job.checksum });
  }
}
