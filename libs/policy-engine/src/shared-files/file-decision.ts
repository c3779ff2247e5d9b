/**
 * Decides what a node does with its copy of a shared file. Pure.
 * Invariant: a copy that this node has not written or adopted is never replaced unless it is kept.
 */

/** A digest of a file's content, owner, group and mode. It never leaves its node. */
export type Fingerprint = string;

export const NO_FILE: Fingerprint = "none";

/** What a node remembers about one file. It is durable before the file changes. */
export interface FileRecord {
  /** The first push or restore that this node has last obeyed. */
  readonly override: string;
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
  override: string,
  record: FileRecord | undefined,
): FileDecision {
  const isOverridden = record?.override !== override;
  if (found === wanted) {
    const isRecorded = !isOverridden && record.had === found && record.writing === undefined;
    return isRecorded ? "nothing" : "adopt";
  }
  if (isOverridden) return found === NO_FILE ? "write" : "keepAndWrite";
  return found === record.had || found === record.writing ? "write" : "conflict";
}
