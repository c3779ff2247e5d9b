/**
 * Decides how a node's copies of the shared secrets must change. Pure.
 *
 * A copy may be newer than the replica: during the replay at a start, after the store was wiped,
 * and after `quorate recover` on a node that was behind. Fencing depends on the copy, so a record
 * beside the copies says where each came from, and an older replica changes none of them.
 */
import { type LogIndex, type SharedSecret, type WallMs } from "@quorate/core";

/** The state of the replica that the copies follow. */
export interface SecretSource {
  /** The cluster's UUID, which `quorate recover` changes. */
  readonly cluster: string;
  /** The cluster's creation time, which `quorate recover` keeps. */
  readonly founding: string | null;
  readonly applied: LogIndex;
  readonly secrets: ReadonlyMap<string, SharedSecret>;
}

/** The contents of the directory. */
export interface StoredCopies {
  /** The text of the record, or "" if there is none. */
  readonly record: string;
  /** The content of each copy by name. Null if the readers of secrets would refuse the file. */
  readonly files: ReadonlyMap<string, string | null>;
}

/** The record must be stored first, so that a replay after a crash cannot undo the rest. */
export interface CopyChange {
  readonly record: string;
  /** The new content of each copy that changes. Null removes the copy. */
  readonly files: ReadonlyMap<string, string | null>;
}

export interface CopyPlan {
  /** Null if the directory is as it should be. */
  readonly change: CopyChange | null;
  /** The copies that stay although the cluster has an older value or none. */
  readonly kept: readonly string[];
  /** The plan is void once the replica has reached this index. Null if it has. */
  readonly awaitedIndex: LogIndex | null;
}

interface Origin extends Pick<SecretSource, "cluster" | "founding"> {
  readonly version: LogIndex;
  readonly atMs: WallMs;
}

interface CopyRecord extends Pick<SecretSource, "cluster" | "applied"> {
  readonly origins: readonly (readonly [string, Origin])[];
}

export function planCopies(source: SecretSource, stored: StoredCopies): CopyPlan {
  const { cluster, founding, applied, secrets } = source;
  const record = parseRecord(stored.record);
  if (record.cluster === cluster && applied < record.applied)
    return { change: null, kept: [], awaitedIndex: record.applied };
  const known = new Map(record.origins);
  const origins = new Map<string, Origin>();
  const files = new Map<string, string | null>();
  const kept: string[] = [];
  for (const name of [...new Set([...secrets.keys(), ...stored.files.keys()])].toSorted()) {
    const secret = secrets.get(name);
    const origin = stored.files.has(name) ? known.get(name) : undefined;
    const isWritten = secret !== undefined && stored.files.get(name) === copyText(secret);
    if (secret !== undefined && (isWritten || !isNewer(origin, secret, source))) {
      origins.set(name, { cluster, founding, version: secret.version, atMs: secret.atMs });
      if (!isWritten) files.set(name, copyText(secret));
      continue;
    }
    // The origin outlasts the file, in case the removal is interrupted
    if (origin !== undefined) origins.set(name, origin);
    // Only the log that once had the secret can show that it was removed
    if (origin?.cluster === cluster) files.set(name, null);
    else kept.push(name);
  }
  const isSame =
    files.size === 0 && JSON.stringify([...origins]) === JSON.stringify(record.origins);
  const next: CopyRecord = { cluster, applied, origins: [...origins] };
  const change = isSame ? null : { record: JSON.stringify(next), files };
  return { change, kept, awaitedIndex: null };
}

export function copyText({ value }: Pick<SharedSecret, "value">): string {
  return `${value}\n`;
}

/**
 * True if the copy has a change that a recovery has lost. The time is compared too, because the
 * indexes of two recoveries overlap.
 */
function isNewer(origin: Origin | undefined, secret: SharedSecret, source: SecretSource): boolean {
  if (origin === undefined || origin.cluster === source.cluster) return false;
  const { founding, version, atMs } = origin;
  return founding === source.founding && version > secret.version && atMs >= secret.atMs;
}

/** A damaged record counts as none: the copies then follow the replica, and none is removed. */
function parseRecord(text: string): CopyRecord {
  try {
    const { cluster, applied, origins } = JSON.parse(text) as CopyRecord;
    return { cluster, applied, origins: [...new Map(origins)] };
  } catch {
    return { cluster: "", applied: 0, origins: [] };
  }
}
