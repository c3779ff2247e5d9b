/** Finds what is down before any node is lost, and the moves that could never end. Pure. */
import { type Cib, isClusterStopRequested, orderCycle } from "@quorate/cib";
import type { ResourceId, WallMs } from "@quorate/core";
import { type Finding, familyOf, finding, judgeServices, lastingFindings } from "@quorate/health";
import type { Candidate, Decision, Placements } from "@quorate/scheduler";
import { planTransition } from "../planning/plan-transition.ts";
import type { Obstacle } from "./readiness-report.ts";

interface Present {
  readonly cib: Cib;
  readonly nowMs: WallMs;
  readonly decision: Decision;
  readonly placements: Placements;
  readonly isExpected: (resource: ResourceId) => boolean;
}

export function downObstacles(present: Present): readonly Obstacle[] {
  const { cib, nowMs: atMs, decision, isExpected } = present;
  const { state } = decision;
  const isService = (id: ResourceId): boolean =>
    familyOf(state, id)?.leaves.some(({ agent }) => agent.class !== "stonith") === true;
  const head = { kind: "down", source: "status", evidence: { level: "checked", atMs } } as const;
  if (isClusterStopRequested(cib)) {
    const resources = state.tree.map(({ id }) => id).filter(isService);
    return [{ ...head, resources, ...wordsOf(finding("cluster-stop/stopped", {})) }];
  }
  const outages = judgeServices(decision).filter(
    ({ needs, resource }) => needs !== undefined && isService(resource!),
  );
  const known = new Set(outages.map(({ resource }) => resource));
  return [
    ...lastingFindings(outages).map((one) => ({
      resources: [one.resource!],
      ...wordsOf(one),
    })),
    ...bannedEverywhere(present, (id) => !known.has(id) && isService(id) && isExpected(id)),
  ].map((obstacle) => ({ ...head, ...obstacle }));
}

/**
 * Plain bans that leave no node raise no condition, because an administrator
 * made them. But `target-role` is the way to say that a resource should not run.
 */
function bannedEverywhere(
  { cib, nowMs, decision, placements }: Present,
  isCandidate: (resource: ResourceId) => boolean,
): readonly Pick<Obstacle, "resources" | "cause" | "remedy">[] {
  const stopped = [...placements].flatMap(([id, { primitives }]) => {
    if (primitives.size > 0 || !isCandidate(id)) return [];
    const { leaves } = familyOf(decision.state, id)!;
    const isWanted = leaves.every(
      ({ managed, disabled, orphan }) => managed && !disabled && !orphan,
    );
    return isWanted ? [{ id, leaves: new Set(leaves.map((leaf) => leaf.id)) }] : [];
  });
  const usable = decision.state.nodes
    .filter(({ online, standby, maintenance }) => online && !standby && !maintenance)
    .map(({ name }) => name);
  if (stopped.length === 0 || usable.length === 0) return [];
  const { assignments } = planTransition(cib, nowMs, "all");
  const isBanned = ({ terms }: Candidate): boolean =>
    terms.some(({ source, score }) => source === "location" && score < 0);
  return stopped.flatMap(({ id, leaves }) => {
    const stuck = assignments.find(
      ({ resource, candidates }) =>
        leaves.has(resource) &&
        usable.every((node) => candidates.some((one) => one.node === node && isBanned(one))),
    );
    if (stuck === undefined) return [];
    return [
      {
        resources: [id],
        cause: `${id} is stopped: ${stuck.reason}`,
        remedy: `For a fix, run: quorate why ${id}`,
      },
    ];
  });
}

export function cycleObstacles(
  cib: Cib,
  moved: readonly ResourceId[],
  atMs: WallMs,
): readonly Obstacle[] {
  const cycle = orderCycle(cib.root);
  const resources = moved.filter((id) => cycle?.resources.includes(id));
  if (cycle === null || resources.length === 0) return [];
  const evidence = { level: "simulated", atMs } as const;
  const words = wordsOf(finding("order-cycle", { cause: cycle.text }));
  return [{ kind: "placement", source: "configuration", resources, evidence, ...words }];
}

function wordsOf({ summary: cause, remedy }: Finding): Pick<Obstacle, "cause" | "remedy"> {
  return { cause, remedy };
}
