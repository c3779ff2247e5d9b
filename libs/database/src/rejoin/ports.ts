/** The facts that a rejoin needs, and the calls that it makes. A call that fails throws. */
import type { Branch, CommitRule } from "../lineage.ts";
import { type Calls, callsOf } from "../task.ts";

/** The answer of the agent's `compare_with_primary`. */
export type Relation = "follows" | "diverged" | "gap" | "foreign" | "unknown";

export interface Control {
  /** The system identifier, without a sign. */
  readonly system: string;
  /** True if it was stopped in order, and the file says how far its pages have been changed. */
  readonly isShutDown: boolean;
  /** The position of the last checkpoint. */
  readonly checkpoint: bigint | null;
  readonly checkpointTimeline: number;
  /** True with data checksums or `wal_log_hints`. */
  readonly logsHints: boolean;
  readonly segmentBytes: bigint;
}

/** The local data directory. */
export interface Copy {
  readonly isRunning: boolean;
  /** Null if the control file is unreadable or damaged. */
  readonly control: Control | null;
  /** The names of its branches, oldest first. Empty if they cannot be read. */
  readonly branches: readonly string[];
  readonly hasConninfo: boolean;
  readonly hasCrashedAsPrimary: boolean;
  readonly isHalfRewound: boolean;
  /** False if it was restored, is being restored, or has run as a primary outside the cluster. */
  readonly isIntact: boolean;
  /** True if it is a mount point, or has tablespaces or a linked `pg_wal`. */
  readonly hasLinkedParts: boolean;
  /** From its settings; null if they are asynchronous. A wildcard is spelt "+". */
  readonly rule: CommitRule | null;
}

/** The server that answers as the primary. */
export interface Source {
  readonly system: string;
  readonly lineage: readonly Branch[];
  /** True if the cluster has promoted it. That includes promotions that lost commits. */
  readonly isProven: boolean;
  /** These three come from the record. */
  readonly generation: number;
  readonly node: string;
  readonly standbys: readonly string[];
}

export interface LocalWal {
  readonly end: bigint;
  /** The redo position of the last checkpoint before the fork. */
  readonly redo: bigint;
  readonly commitsAfterFork: number;
}

/** The first bytes of a segment. */
export interface WalPiece {
  readonly segment: string;
  readonly bytes: bigint;
}

/** The answer of the source in a session such as `pg_rewind` opens. */
export interface SourceState {
  /** Tells one running server from another. */
  readonly startedAt: string;
  readonly isSuperuser: boolean;
  readonly seesStandbys: boolean;
  /** The timeline that `pg_rewind` would read from the control file. */
  readonly controlTimeline: number;
  readonly streaming: readonly { readonly name: string; readonly flushed: bigint }[];
  readonly walBytes: number;
}

/** An IP address, or null for the address in `primary_conninfo`. */
export type Route = string | null;

export type RewindResult =
  | { readonly kind: "rewound"; readonly fork: bigint | null; readonly copied: string }
  | { readonly kind: "untouched"; readonly reason: string };

export interface RejoinPorts {
  nowMs(): number;
  sleep(ms: number): void;
  say(line: string): void;
  readCopy(): Copy;
  readRecordedSystem(): string | null;
  compare(): Relation;
  /** Null if no primary answers. */
  readSource(): Source | null;
  freeBytes(): number;
  keepUnarchivedWal(): void;

  /** Waits until no other server is being copied. */
  takeTurn(): void;
  endTurn(): void;
  dataBytes(): number;
  discardDownload(): void;
  /** Fills `DATA.new`, and returns its system identifier. */
  download(): string;
  /** Gives the download the local settings, marks it as intact and complete, and syncs it. */
  completeDownload(): void;
  /** Returns the new path of the data. */
  setDataAside(): string;
  /** Renames a complete download if the data is missing. */
  finishReplacement(): void;

  readWal(fork: bigint): LocalWal;
  digestLocalWal(piece: WalPiece): string;
  /** Null if the source no longer has the segment. */
  digestSourceWal(route: Route, piece: WalPiece): string | null;
  resolve(node: string): Route;
  askSource(route: Route): SourceState;
  checkpointSource(route: Route): void;
  /** Syncs the segments, the local files and the summary to a new directory, and returns it. */
  save(segments: readonly string[], summary: string): string;
  recoverFromCrash(): void;
  /** Turns the saved directory into the marker. */
  mark(saved: string): void;
  runRewind(route: Route): RewindResult;
  restoreLocalFiles(): void;
  /** Puts back these segments, makes the copy a held standby that is no witness, and syncs it. */
  completeRewind(segments: readonly string[]): void;
  /** Returns the new path of the saved directory. */
  unmark(): string;
}

export const host: Calls<RejoinPorts> = callsOf();
