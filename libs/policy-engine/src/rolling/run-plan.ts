/** Predicts a rolling run, by simulating the drain and the return of each node in turn. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type RunNode, configuredId, withRunMarks } from "@quorate/replica";
import { withoutNegativeProbes } from "@quorate/scheduler";
import { isHold } from "@quorate/health";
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
import { settle } from "../planning/settle.ts";

export interface RunPlan {
  /** In the expected order. */
  readonly turns: readonly PlannedTurn[];
  /** Why the run cannot start. */
  readonly obstacles: readonly string[];
  /** For a drill: the predicted restarts of services. Not set if they were not simulated. */
  readonly restarts?: number | null | undefined;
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
  /** "SERVICE NODE" for each service that was started on the way. */
  readonly started: readonly string[];
}

interface Position {
  readonly nodes: readonly NodeName[];
  readonly pending: ReadonlySet<NodeName>;
  readonly turn: Parameters<typeof withRunMarks>[1]["turn"];
}

export function planRun(start: Cib, nowMs: number, { nodes, dc }: PlanQuestion): RunPlan {
  const turns: PlannedTurn[] = [];
  const obstacles: string[] = [];
  const pending = new Set(nodes);
  const calmed = (cib: Cib, drained: NodeName | null): Outcome => {
    const turn = drained === null ? null : { node: drained, isDrained: true, moves: [] };
    return calmedAt(cib, nowMs, { nodes, pending, turn });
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

/** Simulates the cluster at one position of a run, until it is calm. */
export function calmedAt(start: Cib, nowMs: number, { nodes, pending, turn }: Position): Outcome {
  const outcomes = nodes.map((node): RunNode => {
    return { node, outcome: pending.has(node) ? "pending" : "done", detail: "" };
  });
  const marked = withRunMarks(start, { state: "running", nodes: outcomes, turn });
  const { plans, last, cib } = settle(marked, nowMs);
  const survey = surveyOf(cib, last);
  const started = plans
    .flatMap(({ graph }) => graph.actions)
    .filter(({ kind, task }) => kind === "rsc" && task === "start")
    .flatMap(({ resource, node }) => {
      const id = configuredId(resource!);
      const service = survey.services.find(({ instances }) => instances.includes(id));
      return service === undefined ? [] : `${service.resource} ${node}`;
    });
  return { cib, survey, started: [...new Set(started)] };
}

function obstaclesOf(node: NodeName, before: ClusterSurvey, during: ClusterSurvey): string[] {
  const holds = during.blockers.filter((blocker) => isHold(blocker) && blocker.node === node);
  if (holds.length > 0) return [`${node} cannot be drained. ${holds[0]!.text}`];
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
