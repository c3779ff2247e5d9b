/** Monitors the free space on this node's data disk. */
import { type Finding, QuorateError } from "@quorate/core";
import { type Logger, every, freeDiskBytes } from "@quorate/runtime";

export interface DiskWatch {
  /** Returns the warning for the local status, or null if there is enough space. */
  warning(): string | null;
  /**
   * Returns the disk space problem to report to all nodes, or null. The text omits the exact free
   * space, so that the text rarely changes.
   */
  finding(): Pick<Finding, "severity" | "text"> | null;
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

const MIB = 1_048_576;
const LOW_BYTES = 128 * MIB;
/**
 * With less free space than this, the disk counts as full, and services can write only into the
 * space that their stores have reserved.
 */
const FULL_BYTES = 16 * MIB;
const POLL_MS = 5_000;

type Level = "enough" | "low" | "full";

export function createDiskWatch({
  path,
  node,
  log,
  freeBytes = () => freeDiskBytes(path),
}: DiskWatchOptions): DiskWatch {
  let loggedLevel: Level = "enough";
  const poll = (): { readonly level: Level; readonly text: string } => {
    const free = freeBytes() ?? LOW_BYTES;
    const left = `the disk with ${path} has ${Math.floor(free / MIB)} MiB left`;
    if (free >= LOW_BYTES) return { level: "enough", text: left };
    if (free >= FULL_BYTES)
      return { level: "low", text: `${left}: free some space before it is full` };
    const consequence = "this node refuses CIB changes, and may soon be unable to vote";
    return {
      level: "full",
      text: `THE DISK IS FULL: ${left}. Free some space; until then ${consequence}`,
    };
  };
  const logLevelChange = (): void => {
    const { level, text } = poll();
    if (level === loggedLevel) return;
    loggedLevel = level;
    log[level === "enough" ? "info" : "warn"]({}, text);
  };
  logLevelChange();
  const stop = every(POLL_MS, logLevelChange, { ref: false });
  return {
    warning() {
      const { level, text } = poll();
      return level === "enough" ? null : text.replace(/^./, (first) => first.toUpperCase());
    },
    finding() {
      const { level } = poll();
      if (level === "enough") return null;
      const bytes = level === "low" ? LOW_BYTES : FULL_BYTES;
      const left = `the disk with ${path} has less than ${bytes / MIB} MiB left`;
      if (level === "low")
        return { severity: "warning", text: `${left}: free some space before it is full` };
      return {
        severity: "critical",
        text: `THE DISK IS FULL: ${left}. Free some space, or the node may soon be unable to vote`,
      };
    },
    demandRoom() {
      const { level, text } = poll();
      if (level !== "full") return;
      throw new QuorateError("QUORATE_STORE_FAILED", `nothing was changed on ${node}: ${text}`);
    },
    close: stop,
  };
}
