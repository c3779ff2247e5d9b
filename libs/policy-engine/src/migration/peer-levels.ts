/** Tracks the highest feature level that each peer supports, from its last packet. */
import { FIRST_LEVEL, LOWEST_LEVEL, type NodeName, STALE_STORE_LEVEL } from "@quorate/core";

export class PeerLevels {
  readonly #levels = new Map<NodeName, number>();

  note(node: NodeName, level: number = FIRST_LEVEL): void {
    this.#levels.set(node, level);
  }

  /** Returns null before the peer's first packet. */
  of(node: NodeName): number | null {
    return this.#levels.get(node) ?? null;
  }

  /** Whether the peer's release is older than the previous one, or null before its first packet. */
  isOutdated(node: NodeName): boolean | null {
    const level = this.of(node);
    return level === null ? null : level < LOWEST_LEVEL;
  }

  /**
   * True if the peer's packets must be dropped. Below `LOWEST_LEVEL` an outdated peer may still be
   * the DC, and gets this node's vote, unless its release cannot recognise a stale store.
   */
  isIgnored(node: NodeName, clusterLevel: number): boolean {
    const least = clusterLevel < LOWEST_LEVEL ? STALE_STORE_LEVEL : LOWEST_LEVEL;
    return (this.of(node) ?? least) < least;
  }

  /** Returns the reason why the cluster cannot use this level yet, or null if it can. */
  objection(level: number, others: readonly NodeName[]): string | null {
    const older = others.filter((node) => (this.of(node) ?? level) < level);
    if (older.length > 0) {
      return (
        `${older.join(", ")}: the installed version does not support feature level ${level}. ` +
        "Upgrade first"
      );
    }
    const unseen = others.filter((node) => this.of(node) === null);
    if (unseen.length === 0) return null;
    return (
      `${unseen.join(", ")}: not reached yet, so the installed version is unknown. ` +
      "Try again when all nodes are up"
    );
  }
}
