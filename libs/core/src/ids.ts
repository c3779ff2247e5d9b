/** Identifier and time types used throughout Quorate. They are plain aliases, not branded types. */

/** Name of a node as in the configuration (node-name.ts); equal to `uname` in the CIB. */
export type NodeName = string;
/** Id of a resource element in the CIB; a clone instance is written `id:0`. */
export type ResourceId = string;
/** Identifies one boot of a node (`/proc/sys/kernel/random/boot_id`, or the configured file). */
export type BootId = string;
/** Identifies one process incarnation: 16 hexadecimal digits, chosen at random on startup. */
export type SessionId = string;
/** Position in the Raft log, from 1. */
export type LogIndex = number;
/** Milliseconds since the Unix epoch, for display and for the CIB. Never used for ordering. */
export type WallMs = number;
/** Milliseconds on one process's monotonic clock. Only differences are meaningful. */
export type MonotonicMs = number;

/**
 * The fencing token attached to each command from the DC: the DC's Raft term and membership view.
 * Tokens are ordered by term, then by view. A receiver rejects a token that is older than the
 * newest token it has seen (decision "Authority").
 */
export interface Authority {
  readonly term: number;
  /** Raft log index of the committed membership view; 0 if no view has been committed yet. */
  readonly view: LogIndex;
}

/**
 * Compares by term, then by view. Negative if `a` is older than `b`, 0 if equal, positive if newer.
 */
export function compareAuthority(a: Authority, b: Authority): number {
  return a.term - b.term || a.view - b.view;
}
