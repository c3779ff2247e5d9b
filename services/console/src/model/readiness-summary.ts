/** Selects what the console shows of the cluster's own readiness report. It adds no check. Pure. */
import type { Evidence, LossReadiness, NodeReadiness, Readiness } from "@quorate/client";

type Obstacle = NodeReadiness["obstacles"][number];

const STRENGTH: Readonly<Record<Evidence["level"], number>> = {
  simulated: 0,
  checked: 1,
  drilled: 2,
};

/** Returns the weakest, and then the oldest, evidence of the losses that decide the verdict. */
export function overallEvidence({ verdict, nodes, domains, atMs }: Readiness): Evidence | null {
  const deciding = nodes.filter((node) => node.verdict === verdict).map(({ evidence }) => evidence);
  if (domains.some((domain) => domain.verdict === verdict))
    deciding.push({ level: "simulated", atMs });
  const [weakest] = deciding.toSorted(
    (a, b) => STRENGTH[a.level] - STRENGTH[b.level] || a.atMs - b.atMs,
  );
  return weakest ?? null;
}

/** Returns each cause of a present outage once. The report repeats it for every node. */
export function presentOutages(nodes: readonly NodeReadiness[]): readonly Obstacle[] {
  const all = nodes.flatMap(({ obstacles }) => obstacles).filter(({ kind }) => kind === "down");
  return [...new Map(all.map((obstacle) => [obstacle.cause, obstacle])).values()];
}

/** The nodes of one room usually share their remedy, which is then shown once. */
export function causesByRemedy({
  obstacles,
  doubts,
}: LossReadiness): readonly { readonly causes: readonly string[]; readonly remedy: string }[] {
  const groups = Map.groupBy([...obstacles, ...doubts], ({ remedy }) => remedy);
  return [...groups].map(([remedy, same]) => ({ remedy, causes: same.map(({ cause }) => cause) }));
}
