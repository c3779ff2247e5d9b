/**
 * Compares the copies that wait for a promotion. The PostgreSQL agent publishes `ID-progress` as
 * "GENERATION RANK TIMELINE POSITION": deploy/ocf/lib/postgresql/election.sh.
 */
import type { NodeName } from "@quorate/core";

export interface Comparison {
  /** The running copy that has the most commits. Null if that is unknown, or if it is outdated. */
  readonly mostAdvanced: NodeName | null;
  /** The running copies that are known to have less than another, each with the best of those. */
  readonly behind: ReadonlyMap<NodeName, NodeName>;
}

interface Progress {
  readonly node: NodeName;
  readonly rank: number;
  readonly timeline: number;
  readonly position: bigint;
}

/** A copy with a lower rank lacks WAL that is older than the record. */
const BASE_RANK = 2;

/** `published` has the attribute of every running copy. */
export function compareProgress(
  published: ReadonlyMap<NodeName, string | null>,
  generation: string,
): Comparison {
  const known = [...published].flatMap(([node, text]): Progress[] => {
    const [, own, rank, timeline, position] = /^(\d+) (\d) (\d+) (\d+)$/.exec(text ?? "") ?? [];
    if (own !== generation) return [];
    return [{ node, rank: Number(rank), timeline: Number(timeline), position: BigInt(position!) }];
  });
  const [best] = known.sort(mostAdvancedFirst);
  if (best === undefined) {
    const [only = null] = published.size === 1 ? published.keys() : [];
    return { mostAdvanced: only, behind: new Map() };
  }
  const behind = known.filter((other) => mostAdvancedFirst(best, other) < 0);
  return {
    mostAdvanced: known.length === published.size && best.rank >= BASE_RANK ? best.node : null,
    behind: new Map(behind.map(({ node }) => [node, best.node])),
  };
}

function mostAdvancedFirst(a: Progress, b: Progress): number {
  return b.rank - a.rank || b.timeline - a.timeline || Number(b.position - a.position);
}
