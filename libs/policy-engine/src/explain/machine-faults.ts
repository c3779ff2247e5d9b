/** The faults that nodes found in their own machines, and their wording for the readiness. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import { type MachineFault } from "@quorate/health";
import type { Placements } from "@quorate/scheduler";
import type { DrillResults } from "../fence-state/drill-results.ts";
import { Attachments, RANK, detachmentText } from "../resource-state/attachment.ts";
import { type Blocker, type Obstacle, namesText } from "./readiness-report.ts";

/** Something that a node needs for some primitives but does not have, such as an agent. */
export type Lack = MachineFault;

const NODES_MAX = 8;

/** Names each cause once, with all nodes that have it. */
export function mergedLacks(lacks: readonly Lack[]): readonly Omit<Blocker, "kind">[] {
  return [...Map.groupBy(lacks, ({ cause }) => cause)].map(([cause, same]) => {
    const nodes = namesText([...new Set(same.map(({ node }) => node))].toSorted(), NODES_MAX);
    const isDrilled = same[0]!.isDrilled === true;
    const atMs = Math.min(...same.map((lack) => lack.atMs));
    return {
      source: isDrilled ? "drill" : "machine",
      cause: `on ${nodes}: ${cause}`,
      fault: cause,
      remedy: `On ${nodes}: ${same[0]!.remedy}`,
      evidence: { level: isDrilled ? "drilled" : "checked", atMs },
    };
  });
}

/** When a DRBD peer is lost, the remaining copy must fence it before it may write. */
export function handlerObstacles(
  lost: readonly string[],
  faults: readonly MachineFault[],
  placements: Placements,
): readonly Obstacle[] {
  const affectedBy = ({ node, resources }: MachineFault): readonly string[] =>
    [...placements].flatMap(([id, { primitives }]) => {
      const peers = resources.flatMap((resource) => primitives.get(resource) ?? []);
      const losesPeer = lost.some((one) => peers.includes(one));
      return !lost.includes(node) && peers.includes(node) && losesPeer ? id : [];
    });
  const relevant = faults.filter((fault) => affectedBy(fault).length > 0);
  const resources = [...new Set(relevant.flatMap(affectedBy))];
  return mergedLacks(relevant).map((one) => ({ ...one, kind: "fencing", resources }));
}

/** An address would start on a node that gets no answer, but no client would reach it there. */
export function attachmentLacks(cib: Cib, online: readonly NodeName[], atMs: WallMs): Lack[] {
  const attachments = new Attachments(cib, online);
  return attachments.segments.flatMap((segment) =>
    online.flatMap((node) => {
      const rank = segment.ranks.get(node);
      if (rank !== RANK.detached && rank !== RANK.withoutRouter) return [];
      // A node that has never had the network is ruled out by the planner, and may be meant to be
      if (segment.reports.get(node) === null) return [];
      const known = segment.addresses.filter((one) => attachments.rankOf(one, node) !== null);
      const cause = `it ${detachmentText(segment, node)}`;
      const remedy = "check its cable, its switch port and its network settings";
      return { node, resources: known.map(({ id }) => id), cause, remedy, isFatal: false, atMs };
    }),
  );
}

/** Returns the starts that failed in the last drill. */
export function drilledLacks(
  drills: DrillResults | undefined,
  placements: Placements,
): readonly Lack[] {
  return (drills?.failedStarts ?? []).map(({ resource, node, atMs, detail }) => ({
    node,
    resources: [...(placements.get(resource)?.primitives.keys() ?? [])],
    cause: `${resource} did not start in the last drill: ${detail}`,
    remedy: "correct this, then repeat the drill: quorate drill",
    isFatal: false,
    isDrilled: true,
    atMs,
  }));
}
