/**
 * The gateway's ledger of power commands. An entry is written durably before a command is sent to a
 * device, and again when the outcome is known, so a repeated request can be answered from the
 * ledger even after a restart. Entries hold no device parameters and therefore no secrets.
 */
import type { Authority, BootId, NodeName } from "@quorate/core";
import type { FenceAction, FenceReply } from "../types.ts";

export interface LedgerEntry {
  readonly fenceId: string;
  /** Numbers this gateway's attempts in the order in which they started, from 1. */
  readonly sequence: number;
  readonly authority: Authority;
  readonly action: FenceAction;
  readonly target: NodeName;
  readonly targetBootId: BootId | null;
  /** Set if the result must not answer a request with another id. */
  readonly isUnshared?: true;
  /** Device ids, in the order in which to try them. */
  readonly devices: readonly string[];
  /** The outcome of the attempt, or null while the attempt runs. */
  readonly reply: FenceReply | null;
  /** Result of the power-on after a successful reboot. Null until known, and for other actions. */
  readonly powerOn: "succeeded" | "failed" | "unknown" | null;
}

/** The gateway's persistent state. */
export interface StoredFencing {
  /**
   * The newest DC authority (term and view) accepted so far; null before the first power command.
   */
  readonly authority: Authority | null;
  readonly ledger: readonly LedgerEntry[];
}

/** Number of finished entries to keep. The oldest are dropped first. */
export const LEDGER_LIMIT = 128;

/**
 * Returns the entries to drop so that at most LEDGER_LIMIT finished ones remain. Running attempts
 * are always kept.
 */
export function expiredEntries(entries: Iterable<LedgerEntry>): readonly LedgerEntry[] {
  const ended = [...entries]
    .filter((entry) => entry.reply !== null)
    .sort((a, b) => a.sequence - b.sequence);
  return ended.slice(0, Math.max(0, ended.length - LEDGER_LIMIT));
}

/**
 * Sets the outcome `unknown` on an entry whose attempt was interrupted by a gateway restart. The
 * command may or may not have taken effect.
 */
export function interrupted(entry: LedgerEntry): LedgerEntry {
  const reply: FenceReply = {
    fenceId: entry.fenceId,
    outcome: "unknown",
    device: entry.devices[0] ?? null,
    detail: "the fencing-gateway exited during the attempt",
    powered: null,
    targets: [],
    elapsedMs: 0,
  };
  return { ...entry, reply };
}
