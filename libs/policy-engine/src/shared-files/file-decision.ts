/**
 * Decides what a node does with its copy of a shared file. Pure.
 * Invariant: a copy that this node has not written or adopted is never replaced unless it is kept.
 */

/** A digest of a file's content, owner, group and mode. It never leaves its node. */
export type Fingerprint = string;

export const NO_FILE: Fingerprint = "none";

export interface FileSource {
  /** The last first push or restore. */
  readonly override: string;
  /** The cluster's UUID, which `quorate recover` changes. */
  readonly cluster: string | null;
}

/** A node's record of one file. It is synced to disk before the file changes. */
export interface FileRecord extends FileSource {
  /** The copy that this node has last written, adopted or kept. */
  readonly had: Fingerprint;
  /** The copy that it is writing. After a crash, the disk may have either. */
  readonly writing?: Fingerprint;
  /** Where it has kept the copy that its last write replaced. */
  readonly kept?: string;
}

export interface Comparison {
  readonly wanted: Fingerprint;
  readonly found: Fingerprint;
}

export type FileDecision = "nothing" | "adopt" | "write" | "keepAndWrite" | "conflict";

export function decideFile(
  { wanted, found }: Comparison,
  { override, cluster }: FileSource,
  record: FileRecord | undefined,
): FileDecision {
  const isOverridden = record?.override !== override;
  const isSameSource = !isOverridden && record.cluster === cluster;
  if (found === wanted) {
    const isRecorded = isSameSource && record.had === found && record.writing === undefined;
    return isRecorded ? "nothing" : "adopt";
  }
  if (!isOverridden && found !== record.had && found !== record.writing) return "conflict";
  // After a recovery, this may be the last copy of a push that the log has lost
  return isSameSource || found === NO_FILE ? "write" : "keepAndWrite";
}
