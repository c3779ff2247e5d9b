/** The work that is too slow for the policy loop. It runs in analysis-thread.ts. */
import { type Cib, type CibOperation, parseXml, withSection, withoutPlaces } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import {
  type ClusterSurvey,
  type ChangeEffect,
  type FailoverBudget,
  type PlanQuestion,
  type RunPlan,
  planRun,
  drillRestarts,
  sharedNodeFindings,
  surveyCluster,
  type NoticeSettings,
  type PlannedChange,
  type Readiness,
  type ReadinessInput,
  activeResources,
  budgetOf,
  changeOutages,
  evaluateLoss,
  evaluateReadiness,
  predictEffect,
  explainWithHolds,
  assumptionsOf,
  type SecretLack,
  withSecretLacks,
} from "@quorate/policy-engine";
import {
  type NodeAddress,
  type NodeNeed,
  failoverFindings,
  preflightNeeds,
  readFacts,
  withFindings,
} from "@quorate/health";
import {
  type Decision,
  type Injection,
  NO_INJECTION,
  type PublishedExplanation,
  type WhyQuestion,
  inject,
  schedule,
  simulateCib,
  withAssumedDigests,
} from "@quorate/scheduler";
import type { AgentEnvironment } from "@quorate/agent-discovery";
import type { Finding } from "@quorate/operations";
import { changedCib } from "../actions/changed-cib.ts";
import type { ApplicationAnswer, ApplicationJob } from "../actions/application-job.ts";
import { type OrQuestion, type Reports, checkOrAsk } from "../actions/device-question.ts";
import { type Prediction, type PredictionJob, predictAction } from "../actions/predict-action.ts";
import { type AuthorizedChange, type PatchJob, patchOfOperation } from "../calls/prepare-patch.ts";

export interface ReadinessJob extends Pick<
  ReadinessInput,
  | "settings"
  | "votes"
  | "fences"
  | "peerFailures"
  | "drills"
  | "copies"
  | "heldStarts"
  | "fileWarnings"
> {
  readonly checks: readonly NodeCheckAnswer[];
  readonly secretLacks?: readonly SecretLack[];
  readonly requiredUuids?: ReadonlyMap<string, string>;
  /** The names of one loss. Default: each node and failure domain in turn. */
  readonly lose?: readonly string[];
}

export interface NodeCheckAnswer extends NodeNeed {
  /** The JSON of the node's facts, or null if it did not answer. */
  readonly facts: string | null;
  /** The offset of the node's clock. */
  readonly aheadMs: number;
}

export interface SimulateJob extends Pick<Injection, "nodeFail" | "nodeDown" | "nodeUp"> {
  readonly changes: readonly CibOperation[];
  readonly withJson?: boolean;
}

export interface ReviewJob {
  readonly nodeAddresses: readonly NodeAddress[];
  readonly reports: Reports;
  /** False for a preview, whose agents run only in a sandbox. */
  readonly mayWrite: boolean;
  /** The new `configuration` element. */
  readonly xml: string;
  readonly agents: AgentEnvironment;
  readonly witnesses: readonly string[];
}

export interface OutagesJob extends Pick<PlannedChange, "changes" | "transient"> {
  readonly nodes: readonly string[];
}

export interface Jobs {
  survey(cib: Cib, nowMs: number, input: null): ClusterSurvey;
  sharedNodes(cib: Cib, nowMs: number, input: null): ReturnType<typeof sharedNodeFindings>;
  planRun(cib: Cib, nowMs: number, input: PlanQuestion): RunPlan;
  drillRestarts(cib: Cib, nowMs: number, input: PlanQuestion): number | null;
  review(cib: Cib, nowMs: number, input: ReviewJob): Promise<OrQuestion<readonly Finding[]>>;
  application(
    cib: Cib,
    nowMs: number,
    input: ApplicationJob,
  ): Promise<OrQuestion<ApplicationAnswer>>;
  patch(cib: Cib, nowMs: number, input: PatchJob): AuthorizedChange | null;
  effect(cib: Cib, nowMs: number, input: PlannedChange): ChangeEffect | null;
  outages(cib: Cib, nowMs: number, input: OutagesJob): readonly string[];
  predict(cib: Cib, nowMs: number, input: PredictionJob): Prediction;
  readiness(cib: Cib, nowMs: number, input: ReadinessJob): Readiness;
  budget(
    cib: Cib,
    nowMs: number,
    input: NoticeSettings & { readonly isTwoNode: boolean },
  ): FailoverBudget;
  simulate(
    cib: Cib,
    nowMs: number,
    input: SimulateJob,
  ): Pick<Decision, "fencing" | "actions" | "assignments" | "warnings"> & {
    readonly json: string | null;
  };
  explain(cib: Cib, nowMs: number, input: WhyQuestion): PublishedExplanation;
}

export const JOBS: Jobs = {
  survey: surveyCluster,
  sharedNodes: sharedNodeFindings,
  planRun,
  drillRestarts,
  async review({ root: before }, nowMs, { xml, agents, witnesses, reports, ...options }) {
    const { reviewChange } = await import("@quorate/agent-discovery");
    const parsed = parseXml(xml);
    if (!parsed.ok) return { result: parsed.error };
    const after = withSection(before, withoutPlaces(parsed.value));
    const environment = { ...agents, witnesses, wallMs: () => nowMs };
    const change = { before, after, isLive: true, validates: true, ...options };
    return checkOrAsk(reports, (reportsFor) =>
      reviewChange(environment, { ...change, deviceReports: reportsFor(change) }),
    );
  },
  async application(cib, nowMs, job) {
    const { runApplicationJob } = await import("../actions/application-job.ts");
    return runApplicationJob(cib, nowMs, job);
  },
  patch: (cib, _nowMs, job) => patchOfOperation(cib, job),
  effect: (cib, nowMs, change) => predictEffect(withAssumedDigests(cib, nowMs), nowMs, change),
  outages(cib, nowMs, { changes, ...job }) {
    // Storing the change finds out whether it is stale
    const forced = changes.map((one) => (one.kind === "replace" ? { ...one, force: true } : one));
    return changeOutages(cib, nowMs, { ...job, after: forced.reduce(changedCib, cib) });
  },
  predict: (cib, nowMs, job) => predictAction(withAssumedDigests(cib, nowMs), nowMs, job),
  readiness(
    cib,
    nowMs,
    { checks, requiredUuids = new Map(), lose = [], secretLacks = [], ...input },
  ) {
    const nodes = checks.map(({ name: node, facts, aheadMs }) => {
      const clock = { aheadMs, uncertaintyMs: 0 };
      return { node, facts: facts === null ? null : readFacts(facts), silence: "", clock };
    });
    const activeOn = activeResources(
      cib,
      checks.map(({ name }) => name),
    );
    const needs = preflightNeeds(cib, checks);
    const found = failoverFindings({ needs, nodes, activeOn, requiredUuids }, nowMs);
    const known = withSecretLacks({ cib, nowMs, ...found, ...input }, secretLacks);
    if (lose.length === 0) return evaluateReadiness(known);
    const answer = evaluateLoss(known, lose);
    if (!answer.ok) throw new QuorateError("QUORATE_NOT_FOUND", answer.error);
    return answer.value;
  },
  budget: (cib, nowMs, settings) => budgetOf(cib, settings, nowMs),
  simulate(shown, nowMs, { changes, withJson = false, ...events }) {
    const cib = withAssumedDigests(shown, nowMs);
    const injected = inject(changes.reduce(changedCib, cib), { ...NO_INJECTION, ...events }, nowMs);
    if (!injected.ok) throw new QuorateError("QUORATE_NOT_FOUND", injected.error);
    const amendments = assumptionsOf(cib);
    const report = withJson
      ? simulateCib(cib, injected.value, { nowMs, ranked: "acted", amendments }).report
      : null;
    const { fencing, actions, assignments, warnings } =
      report?.decision ?? schedule(injected.value.cib, nowMs, "none", { amendments });
    const json = report && JSON.stringify({ ...report, decision: withFindings(report.decision) });
    return { fencing, actions, assignments, warnings, json };
  },
  explain(cib, nowMs, question) {
    const explained = explainWithHolds(withAssumedDigests(cib, nowMs), nowMs, question);
    if (!explained.ok) throw new QuorateError("QUORATE_NOT_FOUND", explained.error);
    return explained.value;
  },
};
