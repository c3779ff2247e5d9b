/** Monitors the free space on this node's data disk. */
import { QuorateError } from "@quorate/core";
import { type MachineFacts, storageFindings } from "@quorate/health";
import { type Logger, every, freeDiskBytes } from "@quorate/runtime";

export interface DiskWatch {
  facts(): NonNullable<MachineFacts["disk"]>;
  /**
   * Checks that the disk has room for a change. The reserved space does not count, because it is
   * kept for Raft.
   * @throws QuorateError QUORATE_STORE_FAILED if the disk is full.
   */
  demandRoom(): void;
  close(): void;
}

export interface DiskWatchOptions {
  /** The data directory. */
  readonly path: string;
  readonly node: string;
  readonly log: Pick<Logger, "warn" | "info">;
  readonly freeBytes?: () => number | null;
}

const POLL_MS = 5_000;

export function createDiskWatch({
  path,
  node,
  log,
  freeBytes = () => freeDiskBytes(path),
}: DiskWatchOptions): DiskWatch {
  let loggedReason: string | undefined;
  const facts: DiskWatch["facts"] = () => ({ path, freeBytes: freeBytes() });
  const logChange = (): void => {
    const [found] = storageFindings(node, { disk: facts() });
    if (found?.reason === loggedReason) return;
    loggedReason = found?.reason;
    if (found === undefined) log.info({}, `the disk with ${path} has enough space again`);
    else log.warn({}, found.detail ?? found.text);
  };
  logChange();
  const stop = every(POLL_MS, logChange, { ref: false });
  return {
    facts,
    demandRoom() {
      const [found] = storageFindings(node, { disk: facts() });
      if (found?.reason !== "full") return;
      throw new QuorateError(
        "QUORATE_STORE_FAILED",
        `nothing was changed on ${node}: ${found.detail}`,
      );
    },
    close: stop,
  };
}
