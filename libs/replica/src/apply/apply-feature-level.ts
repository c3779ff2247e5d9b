/**
 * Tracks the feature levels that peers support, and raises the cluster's level (see
 * libs/core/src/feature-level.ts).
 */
import {
  DISK_LEVEL,
  DOCUMENTS_LEVEL,
  FIRST_LEVEL,
  INTERLOCK_LEVEL,
  type NodeName,
} from "@quorate/core";
import type { Command } from "../state/command.ts";
import { noteEarlierDevices } from "../state/earlier-devices.ts";
import { draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { seedDeletions } from "../state/seed-deletions.ts";
import { seedLedger } from "../state/seed-ledger.ts";

/**
 * The id of the request that sets a new cluster's feature level. All leaders use the same id, so
 * the request is applied only once.
 */
export const FIRST_LEVEL_REQUEST = "feature-level";

type RaiseLevel = Extract<Command, { kind: "featureLevel" }>;

/** The highest feature level that each peer supports, from its last packet. */
export class KnownLevels {
  readonly #levels = new Map<NodeName, number>();

  note(node: NodeName, level: number = FIRST_LEVEL): void {
    this.#levels.set(node, level);
  }

  of(node: NodeName): number | null {
    return this.#levels.get(node) ?? null;
  }

  /** Returns the reason why the cluster cannot use this level yet, or null if it can. */
  objection(level: number, others: readonly NodeName[]): string | null {
    const older = others.filter((node) => (this.of(node) ?? level) < level);
    if (older.length > 0) {
      return `${older.join(", ")}: the installed version does not support feature level ${level}. Upgrade first`;
    }
    const unseen = others.filter((node) => this.of(node) === null);
    if (unseen.length === 0) return null;
    return `${unseen.join(", ")}: not reached yet, so the installed version is unknown. Try again when all nodes are up`;
  }
}

export function applyFeatureLevel(replica: Replica, command: RaiseLevel): Applied {
  const { level, by, atMs, requestId } = command;
  if (level <= replica.featureLevel) return { events: [], error: null };
  const hadOwnLedger = replica.featureLevel < INTERLOCK_LEVEL;
  const beginsToCountDisks = replica.featureLevel < DISK_LEVEL && level >= DISK_LEVEL;
  if (beginsToCountDisks && requestId !== FIRST_LEVEL_REQUEST) noteEarlierDevices(replica);
  replica.featureLevel = level;
  // The ledgers of the processes may differ, so all begin anew from the replicated state
  if (hadOwnLedger && level >= INTERLOCK_LEVEL) {
    seedLedger(replica);
    seedDeletions(replica);
  }
  const isNew = requestId === FIRST_LEVEL_REQUEST && level >= DOCUMENTS_LEVEL;
  if (isNew) replica.founding = atMs.toString(36);
  const message = `The cluster is now at feature level ${level} (${by}). Nodes can no longer be downgraded`;
  const about = { data: { level: String(level) } };
  const event = draft("quorum.feature-level", "info", atMs, message, about);
  return { events: [event], error: null };
}
