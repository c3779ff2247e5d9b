/** Rolling runs. rolling_service.proto describes each field. */
import { type NodeName, QuorateError } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type PlanRunRequestProto,
  type RollingRun,
  type RollingServiceClient,
  type RunControl,
  type RunKindName,
  type RunOptions,
  type RunPlan,
  type Work,
  runFromProto,
  workToProto,
} from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";

export interface RollingCalls {
  /** Predicts the order, the moves and the obstacles of a run, and changes nothing. */
  planRun(request: RunRequest): Promise<RunPlan>;
  /** Starts a run, which the cluster then carries out by itself. */
  startRun(request: RunRequest & { readonly by: string }): Promise<RollingRun>;
  /** Returns the current run, or else the last one, or null. */
  getRun(): Promise<RollingRun | null>;
  /** Pauses, resumes or aborts the current run. */
  controlRun(request: {
    readonly control: RunControl;
    readonly by: string;
    readonly force?: boolean;
  }): Promise<RollingRun>;
  /** Starts a database run, which the cluster then carries out by itself. */
  startDatabaseRun(request: { readonly work: Work; readonly by: string }): Promise<RollingRun>;
  /** Asks the database helpers of the nodes: by default, of all except witnesses. */
  inspectDatabase(request: {
    readonly request: string;
    readonly nodes?: readonly NodeName[];
  }): Promise<readonly DatabaseAnswer[]>;
}

export interface DatabaseAnswer {
  readonly node: NodeName;
  /** Null after an error. */
  readonly answer: string | null;
  readonly error: string;
}

export interface RunRequest extends Partial<RunOptions> {
  readonly kind: RunKindName;
}

export function rollingCalls(client: RollingServiceClient, limits: CallLimits): RollingCalls {
  const limitMs = analysisLimitMs(limits);
  return {
    planRun: (request) => unaryCall(client, "planRun", requestToProto(request), limitMs),
    async startRun({ by, ...request }) {
      return runOf(
        await unaryCall(client, "startRun", { ...requestToProto(request), by }, limitMs),
      );
    },
    async getRun() {
      const { run } = await unaryCall(client, "getRun", {}, limits.read);
      return run ? runFromProto(run) : null;
    },
    async controlRun({ force = false, ...request }) {
      return runOf(await unaryCall(client, "controlRun", { ...request, force }, limits.change));
    },
    async startDatabaseRun({ work, by }) {
      const request = { work: workToProto(work), by };
      return runOf(await unaryCall(client, "startDatabaseRun", request, limits.change));
    },
    async inspectDatabase({ request, nodes }) {
      if (nodes?.length === 0) return [];
      const question = { request, nodes: nodes ?? [] };
      const { answers } = await unaryCall(client, "inspectDatabase", question, limitMs);
      return answers.map(({ node, answer, error }) => ({ node, answer: answer ?? null, error }));
    },
  };
}

function requestToProto({
  kind,
  hook = "",
  ifNeeded = false,
  ...times
}: RunRequest): PlanRunRequestProto {
  return { kind, options: { hook, ifNeeded, ...times } };
}

function runOf({
  run,
}: {
  readonly run?: Parameters<typeof runFromProto>[0] | null | undefined;
}): RollingRun {
  if (run) return runFromProto(run);
  throw new QuorateError("QUORATE_WIRE_INVALID", "the answer has no run");
}
