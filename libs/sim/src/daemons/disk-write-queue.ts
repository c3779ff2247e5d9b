/** Serializes the disk writes of one process. */
import type { Prng, Written } from "@quorate/core";
import type { NodeDisk } from "../world/disk.ts";
import type { Process } from "./process.ts";

/** Performs the write. Returns the error, or null on success. */
export type Apply = () => unknown;

interface Write {
  readonly apply: Apply;
  readonly written: Written;
}

/** Calls `complete` when a write that begins now would be synced. */
export function afterSync(
  { process, disk, prng }: { process: Process; disk: NodeDisk; prng: Prng },
  complete: () => void,
): void {
  process.after(disk.syncMs(prng), () => disk.whenResponsive(() => process.do(complete)));
}

export class Writer {
  readonly #process: Process;
  readonly #disk: NodeDisk;
  readonly #prng: Prng;
  /** The queued writes. The first write is in progress. */
  #writes: Write[] = [];

  constructor(process: Process, disk: NodeDisk, prng: Prng) {
    this.#process = process;
    this.#disk = disk;
    this.#prng = prng;
  }

  get isBusy(): boolean {
    return this.#writes.length > 0;
  }

  write(apply: Apply, written: Written): void {
    this.#writes.push({ apply, written });
    if (this.#writes.length === 1) this.#begin();
  }

  /** Simulates a process exit: the write in progress may or may not reach the disk. */
  end(): void {
    const [current] = this.#writes.splice(0);
    if (current === undefined || this.#disk.writeFailure !== null) return;
    if (this.#prng.below(2) === 0) current.apply();
  }

  #begin(): void {
    afterSync({ process: this.#process, disk: this.#disk, prng: this.#prng }, () => {
      const write = this.#writes.shift();
      if (write === undefined) return;
      const failure = this.#disk.writeFailure ?? write.apply();
      if (this.#writes.length > 0) this.#begin();
      write.written(failure);
    });
  }
}
