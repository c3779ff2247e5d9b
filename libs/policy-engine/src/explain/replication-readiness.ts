/** Says whether replicated data would be current after the loss of some nodes. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type Copy,
  blocksWork,
  faultFindings,
  promotionStates,
  replicationFindings,
} from "@quorate/health";
import { type DatabaseLoss, proofObstacles } from "./proof-readiness.ts";
import type { NotChecked, Obstacle } from "./readiness-report.ts";

export interface ReplicationReadiness {
  readonly obstacles: readonly Obstacle[];
  /** True if the outcome depends on a copy whose check has failed. */
  readonly isUnknown: boolean;
}

/** A faulty copy matters if it would be promoted, or if no better one would remain. */
export function replicationReadiness(
  copies: readonly Copy[],
  { cib, ...loss }: DatabaseLoss & { readonly cib: Cib },
): ReplicationReadiness {
  const { nodes, moves, atMs } = loss;
  const lost = copies.filter((one) => nodes.includes(one.node));
  const faults = lost.flatMap((own) => {
    const left = copies.filter(
      (one) => one.primitive === own.primitive && !lost.includes(one) && one.state !== "client",
    );
    const found = replicationFindings(left).filter(blocksWork);
    const { to = [] } = moves.find((one) => one.resource === own.resource && one.isPromotion) ?? {};
    const isLast = found.length === left.length;
    // Without the primary's position, the lag of its successor is unknown
    const unmeasured = own.state === "failed" && to.length > 0 ? replicationFindings([own]) : [];
    return [...found.filter((one) => isLast || to.includes(one.node!)), ...unmeasured];
  });
  const known = new Map(
    faults.filter(({ reason }) => reason !== "failed").map((one) => [one.summary, one]),
  );
  const stale = [...known.values()].map(({ resource, summary }): Obstacle => ({
    kind: "replication",
    source: "status",
    resources: [resource!],
    cause: summary,
    remedy: "Wait until it has caught up, or repair its replication",
    evidence: { level: "checked", atMs },
  }));
  const databases = lost.length === 0 ? [] : promotionStates(cib);
  const unproven = proofObstacles(databases, loss);
  return {
    obstacles: [
      ...stale,
      ...unfitCopies(copies, loss),
      ...whollyLost(copies, nodes, atMs),
      ...unproven,
    ],
    isUnknown: faults.some(({ reason }) => reason === "failed"),
  };
}

/**
 * Any remaining copy may turn out to have the most WAL, and so be promoted. And one whose settings
 * do not load cannot follow the new primary, whose commits then wait.
 */
function unfitCopies(
  copies: readonly Copy[],
  { nodes, moves, atMs }: DatabaseLoss,
): readonly Obstacle[] {
  const left = copies.filter(
    ({ resource, node }) =>
      !nodes.includes(node) && moves.some((one) => one.resource === resource && one.isPromotion),
  );
  return faultFindings(left)
    .filter(blocksWork)
    .map(({ resource, summary, remedy }) => ({
      kind: "replication",
      source: "status",
      resources: [resource!],
      cause: summary,
      remedy,
      evidence: { level: "checked", atMs },
    }));
}

/** The scheduler may start new instances elsewhere, but those would not have the data. */
function whollyLost(
  copies: readonly Copy[],
  nodes: readonly NodeName[],
  atMs: WallMs,
): readonly Obstacle[] {
  const stored = copies.filter(({ state }) => state !== "client");
  return [...Map.groupBy(stored, ({ primitive }) => primitive).values()]
    .filter((same) => same.length > 1 && same.every(({ node }) => nodes.includes(node)))
    .map((same) => same[0]!)
    .map(({ resource, primitive }) => ({
      kind: "replication",
      source: "status",
      resources: [resource],
      cause: `every copy of ${primitive} would be lost`,
      remedy: "Keep a copy in another location",
      evidence: { level: "simulated", atMs },
    }));
}

export function uncheckedCopies(copies: readonly Copy[]): readonly NotChecked[] {
  return copies.flatMap(({ primitive, node, state, cause, faults = [] }) =>
    [
      ...(state === "unchecked" ? [`its replication, because ${cause}`] : []),
      ...faults.flatMap((one) =>
        one.kind === "unchecked" ? `its settings, because ${one.cause}` : [],
      ),
    ].map((reason) => ({ resources: [primitive], nodes: [node], reason })),
  );
}
