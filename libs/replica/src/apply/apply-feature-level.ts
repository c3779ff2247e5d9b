/**
 * The feature level of a cluster (see libs/core/src/feature-level.ts): who knows it, and its raise.
 */
import { DOCUMENTS_LEVEL, FIRST_LEVEL, type NodeName } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";

/** Of a cluster that was just made. One for all leaders: it is applied once. */
export const FIRST_LEVEL_REQUEST = "feature-level";

type RaiseLevel = Extract<Command, { kind: "featureLevel" }>;

/** What the other nodes' programs know, as they said in their last packet. */
export class KnownLevels {
  readonly #levels = new Map<NodeName, number>();

  note(node: NodeName, level: number = FIRST_LEVEL): void {
    this.#levels.set(node, level);
  }

  of(node: NodeName): number | null {
    return this.#levels.get(node) ?? null;
  }

  /** Why the cluster cannot have this level now; null: it can. */
  objection(level: number, others: readonly NodeName[]): string | null {
    const older = others.filter((node) => (this.of(node) ?? level) < level);
    if (older.length > 0) {
      return `${older.join(", ")}: the version there does not know feature level ${level}. Upgrade first`;
    }
    const unheard = others.filter((node) => this.of(node) === null);
    if (unheard.length === 0) return null;
    return `${unheard.join(", ")}: not heard yet, so the version there is not known. Try again when all nodes are there`;
  }
}

export function applyFeatureLevel(replica: Replica, command: RaiseLevel): Applied {
  const { level, by, atMs, requestId } = command;
  if (level <= replica.featureLevel) return { events: [], error: null };
  replica.featureLevel = level;
  const isNew = requestId === FIRST_LEVEL_REQUEST && level >= DOCUMENTS_LEVEL;
  if (isNew) replica.founding = atMs.toString(36);
  const message = `The cluster has feature level ${level} now (${by}): no node can go back to an older version`;
  const about = { data: { level: String(level) } };
  const event = draft("quorum.feature-level", "info", atMs, message, about);
  return { events: [event], error: null };
}
