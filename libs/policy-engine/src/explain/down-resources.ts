/** Finds what is down before any node is lost, and the moves that could never end. Pure. */
import { type Cib, isClusterStopRequested, orderCycle } from "@quorate/cib";
import type { ResourceId, WallMs } from "@quorate/core";
import { type Finding, familyOf, finding, judgeServices, lastingFindings } from "@quorate/health";
import type { Decision } from "@quorate/scheduler";
import type { Obstacle } from "./readiness-report.ts";

interface Present {
  readonly cib: Cib;
  readonly nowMs: WallMs;
  readonly decision: Decision;
}

export function downObstacles(present: Present): readonly Obstacle[] {
  const { cib, nowMs: atMs, decision } = present;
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
  return lastingFindings(outages).map((one) => ({
    ...head,
    resources: [one.resource!],
    ...wordsOf(one),
  }));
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
