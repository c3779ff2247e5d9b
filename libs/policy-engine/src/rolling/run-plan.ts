/** Predicts a rolling run, by simulating the drain and the return of each node in turn. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type RunNode, withRunMarks } from "@quorate/replica";
import { schedule, simulateGraph, withoutNegativeProbes } from "@quorate/scheduler";
import { namesText } from "../explain/readiness-report.ts";
import {
  type ClusterSurvey,
  activeOnNode,
  expectedInstances,
  missingInstances,
  servingNodes,
  surveyOf,
} from "./cluster-survey.ts";
import { nextNode } from "./run-nodes.ts";

export interface RunPlan {
  /** In the expected order. */
  readonly turns: readonly PlannedTurn[];
  /** Why the run cannot start. */
  readonly obstacles: readonly string[];
}

export interface PlannedTurn {
  readonly node: NodeName;
  /** The moves when the node is drained. */
  readonly away: readonly PlannedMove[];
  /** The moves when the node is back. */
  readonly back: readonly PlannedMove[];
  /** Resources with `expect-failover=false` that are stopped meanwhile. */
  readonly stopped: readonly ResourceId[];
}

/** A top-level resource that changes its node, or its promoted instance. */
export interface PlannedMove {
  readonly resource: ResourceId;
  readonly from: readonly NodeName[];
  readonly to: readonly NodeName[];
}

export interface PlanQuestion {
  readonly nodes: readonly NodeName[];
  readonly dc: NodeName;
}

interface Outcome {
  readonly cib: Cib;
  readonly survey: ClusterSurvey;
}

/** One decision may lead to another, for example a start to a promotion. */
const DECISIONS_MAX = 4;

export function planRun(start: Cib, nowMs: number, { nodes, dc }: PlanQuestion): RunPlan {
  const turns: PlannedTurn[] = [];
  const obstacles: string[] = [];
  const pending = new Set(nodes);
  const calmed = (cib: Cib, drained: NodeName | null): Outcome => {
    const outcomes = nodes.map((node): RunNode => ({
      node,
      outcome: pending.has(node) ? "pending" : "done",
      detail: "",
    }));
    const turn = drained === null ? null : { node: drained, isDrained: true, moves: [] };
    return untilCalm(withRunMarks(cib, { state: "running", nodes: outcomes, turn }), nowMs);
  };
  let before = calmed(withoutNegativeProbes(start), null);
  const inMaintenance = nodes.filter((node) => before.survey.inMaintenance.includes(node));
  if (inMaintenance.length > 0)
    return { turns, obstacles: [`first end the maintenance of ${namesText(inMaintenance)}`] };
  while (pending.size > 0) {
    const node = nextNode([...pending], dc, before.survey)!;
    const during = calmed(before.cib, node);
    pending.delete(node);
    const after = calmed(during.cib, null);
    obstacles.push(...obstaclesOf(node, before.survey, during.survey));
    turns.push({
      node,
      away: movesBetween(before.survey, during.survey),
      back: movesBetween(during.survey, after.survey),
      stopped: stoppedBetween(before.survey, during.survey),
    });
    before = after;
  }
  return { turns, obstacles };
}

function untilCalm(cib: Cib, nowMs: number, decisions = 1): Outcome {
  const decision = schedule(cib, nowMs, "none");
  const survey = surveyOf(cib, decision);
  if (survey.busy === null || decisions === DECISIONS_MAX) return { cib, survey };
  return untilCalm(simulateGraph(cib, decision, nowMs).after, nowMs, decisions + 1);
}

function obstaclesOf(node: NodeName, before: ClusterSurvey, during: ClusterSurvey): string[] {
  const remaining = activeOnNode(during, node);
  const missing = missingInstances(expectedInstances(before), during, node);
  const stuck = `${namesText(remaining)} would not leave ${node}: it is unmanaged or blocked`;
  const down = `${namesText(missing)} would run nowhere without ${node}: see \`quorate readiness\``;
  return [...(remaining.length > 0 ? [stuck] : []), ...(missing.length > 0 ? [down] : [])];
}

function movesBetween(before: ClusterSurvey, after: ClusterSurvey): readonly PlannedMove[] {
  return after.services.flatMap((service, at) => {
    const [from, to] = [servingNodes(before.services[at]!), servingNodes(service)];
    const isMove = from.length > 0 && to.some((node) => !from.includes(node));
    return isMove ? [{ resource: service.resource, from, to }] : [];
  });
}

function stoppedBetween(before: ClusterSurvey, after: ClusterSurvey): readonly ResourceId[] {
  return after.services.flatMap(({ resource, nodes, mustRun }, at) =>
    !mustRun && nodes.length === 0 && before.services[at]!.nodes.length > 0 ? resource : [],
  );
}
