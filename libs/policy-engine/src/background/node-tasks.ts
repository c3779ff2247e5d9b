/**
 * On every node, carries out the tasks that a rolling run has for this node, and reports their
 * results to the log. The replica may be outdated, for example during a partition or a replay. So a
 * hook or a reboot begins only after this process has committed a `started` report, which the log
 * refuses unless the run and the view are still the ones that this node saw.
 */
import type { LogIndex, MonotonicMs } from "@quorate/core";
import {
  type NodeTask,
  type RollingRun,
  type TaskAction,
  type TaskReport,
  nodeAttribute,
} from "@quorate/replica";
import { parseBoolean } from "@quorate/cib";
import { firstShortfall, unreachableNodes } from "../rolling/run-nodes.ts";
import type { SubmitError, TaskContext } from "./task-context.ts";

export interface TaskOrder {
  /** A hook runs once per id and boot, even if the policy-engine restarts meanwhile. */
  readonly id: LogIndex;
  readonly action: Exclude<TaskAction, "database">;
  readonly hook: string;
  readonly hookTimeoutMs: number;
  /** True if the run's hook has already run on this node. */
  readonly isAfterHook: boolean;
  /** False if the node is meant to run no resources, so that health hooks do not apply. */
  readonly isInService: boolean;
  /** If false, only waits for a hook that is already running. */
  readonly mayBegin: boolean;
}

export interface TaskResult {
  readonly outcome: "ok" | "no" | "failed";
  /** Names the node. For a health check that says `no`, it follows "waiting for". */
  readonly detail: string;
}

/** Calls `onDone` once, unless the process ends first. */
export type PerformTask = (order: TaskOrder, onDone: (result: TaskResult) => void) => void;

type OwnTask = NodeTask & Pick<TaskOrder, "action">;

const HEALTH_INTERVAL_MS = 5_000;

interface Work {
  readonly id: LogIndex;
  result: TaskResult | null;
  /** When to perform the task, or to perform it again. */
  dueMs: MonotonicMs;
}

export class NodeTasks {
  readonly #context: TaskContext;
  readonly #perform: PerformTask;
  #work: Work | null = null;
  #isSubmitting = false;

  constructor(context: TaskContext, perform: PerformTask) {
    this.#context = context;
    this.#perform = perform;
  }

  tick(): void {
    const { node, engine, timers } = this.#context;
    const { run } = engine.replica;
    const task = run?.turn?.task;
    if (!run || !task?.nodes.includes(node) || !isOwnKind(task) || this.#isSubmitting) return;
    if (this.#work?.id !== task.id) this.#work = { id: task.id, result: null, dueMs: 0 };
    const work = this.#work;
    const own = run.reports.find((report) => report.node === node);
    const { result } = work;
    if (result !== null && (own?.outcome !== result.outcome || own.detail !== result.detail))
      return this.#report(run, task, result, () => {});
    if (timers.nowMs() < work.dueMs) return;
    if (task.action === "health") return this.#start(run, task, work, true);
    if (own !== undefined && own.outcome !== "started") return;
    if (task.action === "needed") return this.#start(run, task, work, true);
    if (engine.report?.bootId !== run.turn?.bootId) return;
    const isRunning = own !== undefined && task.action === "hook";
    const unreachable = unreachableNodes(engine.replica, engine.report);
    if (!isRunning && firstShortfall(engine.replica, unreachable) !== null) return;
    this.#report(run, task, { outcome: "started", detail: "" }, (error) => {
      if (error === null || isRunning) this.#start(run, task, work, error === null);
    });
  }

  #start(run: RollingRun, { id, action }: OwnTask, work: Work, mayBegin: boolean): void {
    const { node, engine, timers } = this.#context;
    const { hook, hookTimeoutMs } = run.options;
    const isDrained = run.turn?.node === node && run.turn.isDrained;
    const isStandby = parseBoolean(nodeAttribute(engine.replica.cib, node, "standby") ?? "");
    const isInService = !isDrained && isStandby !== true;
    const isAfterHook = run.turn?.phase === "step";
    work.dueMs = Infinity;
    const order = { id, action, hook, hookTimeoutMs, isAfterHook, isInService, mayBegin };
    this.#perform(order, (result) => {
      work.result = result;
      if (action === "health") work.dueMs = timers.nowMs() + HEALTH_INTERVAL_MS;
    });
  }

  #report(
    run: RollingRun,
    task: NodeTask,
    result: Omit<TaskReport, "node">,
    onDone: (error: SubmitError) => void,
  ): void {
    const { node, engine, timers } = this.#context;
    const basis = { revision: run.revision, view: engine.replica.view.id };
    const change = { kind: "report", task: task.id, basis, report: { node, ...result } } as const;
    this.#isSubmitting = true;
    this.#context.submit({ kind: "rolling", atMs: timers.wallMs(), by: node, change }, (error) => {
      this.#isSubmitting = false;
      onDone(error);
    });
  }
}

/** database-steps.ts carries out the others. */
function isOwnKind(task: NodeTask): task is OwnTask {
  return task.action !== "database";
}
