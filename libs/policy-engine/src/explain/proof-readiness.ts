/**
 * Says whether a synchronous database would have a primary that commits after the loss of some
 * nodes. Pure. Source: docs/adr/0048-proven-promotions.md.
 */
import type { NodeName, WallMs } from "@quorate/core";
import type { PromotionState } from "@quorate/health";
import type { Move } from "./node-loss.ts";
import { type Obstacle, namesText } from "./readiness-report.ts";

export interface DatabaseLoss {
  readonly nodes: readonly NodeName[];
  readonly moves: readonly Move[];
  /** All nodes of the cluster. A replica elsewhere may confirm commits, but is never a witness. */
  readonly members: readonly NodeName[];
  readonly atMs: WallMs;
}

export function proofObstacles(
  databases: readonly PromotionState[],
  loss: DatabaseLoss,
): readonly Obstacle[] {
  return databases.flatMap((database) => {
    const reason = whyUnavailable(database, loss);
    if (reason === null) return [];
    const evidence = { level: "simulated", atMs: loss.atMs } as const;
    return {
      kind: "replication",
      source: "status",
      resources: [database.resource],
      ...reason,
      evidence,
    };
  });
}

function whyUnavailable(
  { resource, primitive, primary, standbys, acks, waits, errant, isAsynchronous }: PromotionState,
  { nodes, moves, members }: DatabaseLoss,
): Pick<Obstacle, "cause" | "remedy"> | null {
  if (primary === null || acks === 0 || !nodes.some((node) => waits.has(node))) return null;
  const started = moves.filter((one) => one.resource === resource).flatMap(({ to }) => to);
  const running = [...waits.keys(), ...started].filter((node) => !nodes.includes(node));
  // Another obstacle says that no copy would be left
  if (running.length === 0) return null;
  const absent = standbys.filter((name) => !includesName(running, name));
  const isPrimaryLost = nodes.includes(primary);
  if (isPrimaryLost && absent.length >= acks)
    return {
      cause: `no copy of ${primitive} would be promoted, because a commit may be only on ${namesText([primary, ...absent])}`,
      remedy: `Run ${primitive} on ${namesText(absent)}, or end its synchronous replication there`,
    };
  const stray = running.filter((node) => errant.has(node));
  if (isPrimaryLost && stray.length > 0)
    return {
      cause: `the copy of ${primitive} on ${namesText(stray)} confirms commits that it cannot apply`,
      remedy: "Replace its data: quorate health",
    };
  const outside = standbys.filter((name) => !includesName(members, name));
  const replicas = standbys.length - absent.length + outside.length - Number(isPrimaryLost);
  if (isAsynchronous || replicas >= acks) return null;
  return {
    cause: `every commit of ${primitive} would hang, because too few synchronous replicas would be left`,
    remedy: `Run ${primitive} on another node too`,
  };
}

/** PostgreSQL ignores the case of a standby's name. */
function includesName(nodes: readonly NodeName[], name: string): boolean {
  return nodes.some((node) => node.toLowerCase() === name.toLowerCase());
}
