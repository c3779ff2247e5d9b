/** RollingService: predicts, starts, shows and controls rolling runs. */
import { isRestricted } from "@quorate/access";
import { isClusterStopRequested } from "@quorate/cib";
import { type NodeName, QuorateError } from "@quorate/core";
import {
  DEFAULT_RUN_OPTIONS,
  type Engine,
  RUN_KIND_TABLE,
  type RunPlan,
  completeRunOptions,
  firstShortfall,
  quarantineObstacles,
  unreachableNodes,
  workingNodes,
  schedulerInput,
} from "@quorate/policy-engine";
import {
  RUN_CONTROLS,
  RUN_KINDS,
  type RunChange,
  type RunKindName,
  type RunOptions,
  isOpenRun,
  nodesOfWork,
  refusalOfWork,
  openRunText,
  runTitle,
} from "@quorate/replica";
import { type Clock, type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type ControlRunRequestProto,
  type InspectDatabaseRequestProto,
  type PlanRunRequestProto,
  type RollingServiceServer,
  RollingServiceService,
  type StartDatabaseRunRequestProto,
  type StartRunRequestProto,
  runToProto,
} from "@quorate/wire";
import type { Analyst } from "../analysis/analyst.ts";
import type { CheckReadiness } from "../analysis/check-readiness.ts";
import type { NodeQueries } from "../bus/node-queries.ts";
import type { Requests } from "../calls/submit-to-log.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import { inspectDatabase } from "./inspect-database-call.ts";
import { objectionsTo, setupObjections } from "./rolling-ports.ts";

export interface RollingServiceParts {
  readonly engine: Pick<Engine, "replica" | "report">;
  readonly requests: Requests;
  readonly analyst: Pick<Analyst, "run">;
  readonly checkReadiness: CheckReadiness;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly clock: Pick<Clock, "wallMs">;
  /** Identifies the caller. If absent, every caller is an administrator. */
  readonly callerOf?: CallerOf;
  readonly log: Logger;
}

interface RunRequest {
  readonly kind: RunKindName;
  readonly options: RunOptions;
}

type RunResponse = { readonly run: ReturnType<typeof runToProto> | null };

export function createRollingService(parts: RollingServiceParts): RpcService {
  const { engine, requests, clock, callerOf, log } = parts;
  const { replica } = engine;
  const current = (): RunResponse => ({ run: replica.run && runToProto(replica.run) });
  const catchUp = (): Promise<unknown> =>
    requests.ask((requestId) => ({ kind: "read", requestId }));

  async function submit(by: string, change: RunChange): Promise<RunResponse> {
    const atMs = clock.wallMs();
    await requests.submit((requestId) => ({ kind: "rolling", atMs, requestId, by, change }));
    return current();
  }

  /** Operators may neither fence nodes, nor have the steps of a database run carried out. */
  function checkRight(kind: RunKindName, call: object): void {
    if (kind === "reboot" || !callerOf || !isRestricted(replica.cib, callerOf(call))) return;
    const what = kind === "drill" ? "start or resume a drill" : "control a database run";
    throw new QuorateError("QUORATE_FORBIDDEN", `only administrators may ${what}`);
  }

  async function plan(request: PlanRunRequestProto): Promise<RunPlan> {
    const asked = readRequest(request);
    await catchUp();
    const planned = await planOf(parts, asked);
    if (asked.kind !== "drill" || planned.obstacles.length > 0) return planned;
    const question = { nodes: workingNodes(replica), dc: replica.view.dc ?? "" };
    const restarts = parts.analyst.run("drillRestarts", schedulerInput(replica), question);
    // Without the simulation, the command prints an estimate
    return { ...planned, restarts: await restarts.catch(() => null) };
  }

  async function start(request: StartRunRequestProto, call: object): Promise<RunResponse> {
    const asked = readRequest(request);
    checkRight(asked.kind, call);
    await catchUp();
    const { turns, obstacles } = await planOf(parts, asked);
    if (obstacles.length > 0) {
      const message = [`the ${runTitle(asked)} was not started:`, ...obstacles].join("\n  ");
      throw new QuorateError(isOpenRun(replica.run) ? "QUORATE_EXISTS" : "QUORATE_UNSAFE", message);
    }
    const nodes = turns.map(({ node }) => node);
    return submit(request.by, {
      kind: "start",
      runKind: asked.kind,
      options: asked.options,
      nodes,
    });
  }

  async function startDatabase({ work, by }: StartDatabaseRunRequestProto): Promise<RunResponse> {
    if (!work) throw new QuorateError("QUORATE_USAGE", "the request has no work");
    await catchUp();
    // A node of an earlier release could not even decode the entry
    const refusal = refusalOfWork(replica, work);
    if (refusal !== null) throw new QuorateError(refusal.code, refusal.message);
    const nodes = nodesOfWork(work);
    const witness = nodes.find((node) => !workingNodes(replica).includes(node));
    if (witness !== undefined)
      throw new QuorateError("QUORATE_USAGE", `${witness} is a witness, and runs no database`);
    if (isClusterStopRequested(replica.cib))
      throw new QuorateError("QUORATE_UNSAFE", "the cluster is stopped: start it first");
    const options = DEFAULT_RUN_OPTIONS;
    return submit(by, { kind: "start", runKind: "database", options, nodes, work });
  }

  async function control(request: ControlRunRequestProto, call: object): Promise<RunResponse> {
    const order = RUN_CONTROLS.find((one) => one === request.control);
    if (order === undefined)
      throw new QuorateError("QUORATE_USAGE", `control must be one of ${RUN_CONTROLS.join(", ")}`);
    await catchUp();
    const { run } = replica;
    if (run === null || !isOpenRun(run))
      throw new QuorateError("QUORATE_NOT_FOUND", "no run is in progress");
    if (order === "resume" || run.work !== null) checkRight(run.kind, call);
    const isForced = request.force && run.work !== null;
    return submit(request.by, { kind: "control", run: run.id, control: order, isForced });
  }

  const implementation: RollingServiceServer = {
    planRun: rpcHandler(plan, log),
    startRun: rpcHandler(start, log),
    getRun: rpcHandler(current, log),
    controlRun: rpcHandler(control, log),
    startDatabaseRun: rpcHandler(startDatabase, log),
    inspectDatabase: rpcHandler(
      (request: InspectDatabaseRequestProto) => inspectDatabase(replica, parts.queries, request),
      log,
    ),
  };
  return { definition: RollingServiceService, implementation };
}

function readRequest(request: PlanRunRequestProto): RunRequest {
  const kinds = RUN_KINDS.filter((one) => RUN_KIND_TABLE[one] !== undefined);
  const kind = kinds.find((one) => one === request.kind);
  if (kind === undefined)
    throw new QuorateError("QUORATE_USAGE", `kind must be one of ${kinds.join(", ")}`);
  const options = completeRunOptions(request.options ?? {});
  if (!options.ok) throw new QuorateError("QUORATE_USAGE", options.error);
  if (kind !== "reboot" && (options.value.hook !== "" || options.value.ifNeeded))
    throw new QuorateError("QUORATE_USAGE", "only a rolling reboot takes a hook or if_needed");
  return { kind, options: options.value };
}

async function planOf(parts: RollingServiceParts, asked: RunRequest): Promise<RunPlan> {
  const { replica } = parts.engine;
  const refusal = refusalOf(parts.engine);
  if (refusal !== null) return { turns: [], obstacles: [refusal] };
  const miswired = asked.kind === "drill" ? quarantineObstacles(replica) : [];
  if (miswired.length > 0) return { turns: [], obstacles: miswired };
  const nodes = workingNodes(replica);
  const [plan, readiness, unfit] = await Promise.all([
    parts.analyst.run("planRun", schedulerInput(replica), { nodes, dc: replica.view.dc ?? "" }),
    parts.checkReadiness({ thorough: false }),
    Promise.all(asked.kind === "reboot" ? nodes.map((node) => whyUnfit(parts, node, asked)) : []),
  ]);
  const nodesByText = new Map<string, readonly NodeName[]>();
  for (const node of nodes)
    for (const text of objectionsTo(readiness, node))
      nodesByText.set(text, [...(nodesByText.get(text) ?? []), node]);
  const objections = [...nodesByText].map(([text, all]) => `without ${all.join(" or ")}, ${text}`);
  const placement = objections.length > 0 ? objections : plan.obstacles;
  const setup = setupObjections(readiness, replica);
  return {
    turns: plan.turns,
    obstacles: [...unfit.filter((why) => why !== ""), ...setup, ...placement],
  };
}

function refusalOf({ replica, report }: RollingServiceParts["engine"]): string | null {
  const { run } = replica;
  if (run !== null && isOpenRun(run)) return openRunText(run);
  if (workingNodes(replica).length < 2) return "a rolling run needs at least two nodes";
  const shortfall = firstShortfall(replica, unreachableNodes(replica, report));
  return shortfall === null ? null : `all nodes must be up: wait for ${shortfall}`;
}

async function whyUnfit(
  { queries }: RollingServiceParts,
  node: NodeName,
  { options }: RunRequest,
): Promise<string> {
  const answer = await queries.ask(node, { $case: "rebootCheck", value: options.hook });
  return answer?.$case === "rebootCheck" ? answer.value : `${node} did not answer`;
}
