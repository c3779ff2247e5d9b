/**
 * Tests the store's disk without writing to it. A probe that fails or hangs proves nothing, but
 * makes the next monitors write. A real fault then shows as a stalled or failed write.
 */
import { constants } from "node:fs";
import { mkdir, open } from "node:fs/promises";
import { join } from "node:path";
import type { Timers } from "@quorate/core";

/** The part of this global that is used here. TypeScript declares it only for browsers. */
declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { buffer: ArrayBuffer };
};

export interface DiskProbeOptions {
  /** The store's directory. */
  readonly directory: string;
  readonly timers: Pick<Timers, "nowMs" | "after">;
  readonly onDoubt: () => void;
}

const { O_DIRECT, O_NOATIME, O_RDWR } = constants;
const PAUSE_MS = 5_000;
const TIMEOUT_MS = 1_000;
const BLOCK_BYTES = 4_096;

/** Returns the function to call after each monitor. At most one probe is pending. */
export function createDiskProbe({
  directory,
  timers,
  onDoubt,
}: DiskProbeOptions): () => Promise<void> {
  let block: Uint8Array | undefined;
  let dueMs = Number.NEGATIVE_INFINITY;
  let isPending = false;
  return async () => {
    if (timers.nowMs() < dueMs) return;
    dueMs = timers.nowMs() + PAUSE_MS;
    if (isPending) return onDoubt();
    isPending = true;
    const cancel = timers.after(TIMEOUT_MS, onDoubt);
    try {
      // O_DIRECT needs an aligned buffer, which in Node.js only a WebAssembly.Memory provides
      block ??= new Uint8Array(new WebAssembly.Memory({ initial: 1, maximum: 1 }).buffer);
      await probe(directory, block);
    } catch {
      onDoubt();
    } finally {
      cancel();
      isPending = false;
    }
  };
}

async function probe(directory: string, block: Uint8Array): Promise<void> {
  // Opening for writing fails on a read-only file system
  const file = await open(join(directory, "data.mdb"), O_RDWR | O_DIRECT | O_NOATIME);
  await file.read(block, 0, BLOCK_BYTES, 0).finally(() => file.close());
  // A frozen file system serves reads, but blocks mkdir even for a directory that exists
  await mkdir(directory, { recursive: true });
}
