/**
 * On every node, runs the helper for this node's steps of a database run. As in node-tasks.ts, a
 * helper begins only after this process has committed a `started` report.
 *
 * Invariants: at most one helper runs; a helper whose step is withdrawn is ended, and so is the
 * helper of a node that could not learn of that; a helper's end is reported once it has gone.
 */
import type { LogIndex, MonotonicMs, WallMs } from "@quorate/core";
import { type RollingRun, type TaskReport, isOpenRun, stepAt } from "@quorate/replica";
import type { TaskContext } from "./task-context.ts";

export interface HelperId {
  readonly task: LogIndex;
  /** Log indexes repeat if the machine joins another cluster. */
  readonly runStartedAtMs: WallMs;
}

export interface HelperOrder extends HelperId {
  readonly runId: LogIndex;
  readonly action: string;
  readonly job: string;
  readonly facts: RollingRun["facts"];
  readonly timeoutMs: number;
}

export interface HelperResult {
  readonly outcome: "ok" | "failed";
  readonly detail: string;
  readonly facts: RollingRun["facts"];
}

export interface HelperWatch {
  readonly onProgress: (text: string) => void;
  /** Called once, after the helper's processes have gone, unless this process ends first. */
  readonly onEnd: (result: HelperResult) => void;
}

export interface HelperPorts {
  /** Finds the last helper that an earlier process began in this boot, and watches it. */
  readonly recover: (onFound: (id: HelperId | null) => void, watch: HelperWatch) => void;
  readonly begin: (order: HelperOrder, watch: HelperWatch) => void;
  /** Asks the helper to end, and kills it if it does not. */
  readonly end: () => void;
}

const PROGRESS_EVERY_MS = 2_000;
/** Longer than an election, or than a restarted policy-engine needs to find the leader. */
const ISOLATION_MS_MAX = 10_000;
const NOT_BEGUN: HelperResult = { outcome: "failed", detail: "it did not begin", facts: {} };

interface Helper extends HelperId {
  progress: string;
  progressDueMs: MonotonicMs;
  /** Why this node has ended the helper. */
  endedFor: string | null;
  result: HelperResult | null;
}

export class DatabaseSteps {
  readonly #context: TaskContext;
  readonly #ports: HelperPorts;
  #helper: Helper | null = null;
  #isRecovered = false;
  #isSubmitting = false;
  #isolatedSinceMs: MonotonicMs | null = null;
  readonly #watch: HelperWatch = {
    onProgress: (text) => void (this.#helper!.progress = text),
    onEnd: (result) => {
      const helper = this.#helper!;
      const isEnded = helper.endedFor !== null && result.outcome === "failed";
      helper.result = isEnded ? { ...result, detail: helper.endedFor! } : result;
      this.tick();
    },
  };

  constructor(context: TaskContext, ports: HelperPorts) {
    this.#context = context;
    this.#ports = ports;
    ports.recover((id) => {
      this.#isRecovered = true;
      if (id !== null) this.#track(id);
    }, this.#watch);
  }

  tick(): void {
    const { node, engine, timers } = this.#context;
    const { run } = engine.replica;
    const helper = this.#helper;
    const isRunning = helper?.result === null;
    if (isRunning) this.#endIfUnwanted(helper);
    if (!this.#isRecovered || this.#isSubmitting || !run?.work || !isOpenRun(run)) return;
    const ordered = this.#orderedTask();
    if (isRunning) {
      const isNew = helper.progress !== (run.reports[0]?.detail ?? "");
      if (!isNew || !isOf(helper, run, ordered) || timers.nowMs() < helper.progressDueMs) return;
      helper.progressDueMs = timers.nowMs() + PROGRESS_EVERY_MS;
      return this.#report(run, helper.task, { outcome: "started", detail: helper.progress });
    }
    const awaited = run.work.helper?.node === node ? run.work.helper.task : null;
    if (helper?.result && isOf(helper, run, awaited))
      return this.#report(run, helper.task, helper.result);
    if (awaited !== null && awaited !== ordered) return this.#report(run, awaited, NOT_BEGUN);
    if (ordered === null || isOf(helper, run, ordered)) return;
    if (run.reports.every(({ outcome }) => outcome === "started")) this.#begin(run, ordered);
  }

  #orderedTask(): LogIndex | null {
    const { node, engine } = this.#context;
    const turn = engine.replica.run?.turn;
    return turn?.node === node && turn.task?.action === "database" ? turn.task.id : null;
  }

  /** A task of an earlier boot is void: only an administrator continues after a loss of power. */
  #begin(run: RollingRun, task: LogIndex): void {
    if (this.#context.engine.report?.bootId !== run.turn?.bootId) return;
    const { action, timeoutMs } = stepAt(run.work!)!;
    const id = { task, runStartedAtMs: run.startedAtMs };
    const order = { ...id, runId: run.id, action, job: run.work!.job, facts: run.facts, timeoutMs };
    this.#report(run, task, { outcome: "started", detail: "" }, () => {
      if (this.#orderedTask() !== task) return;
      this.#track(id);
      this.#context.log.info({ run: run.id, task, action }, "step of the database run");
      this.#ports.begin(order, this.#watch);
    });
  }

  #track(id: HelperId): void {
    const progressDueMs = this.#context.timers.nowMs() + PROGRESS_EVERY_MS;
    this.#helper = { ...id, progress: "", progressDueMs, endedFor: null, result: null };
    this.#isolatedSinceMs = null;
  }

  #endIfUnwanted(helper: Helper): void {
    if (helper.endedFor !== null) return;
    const { node, engine, timers, log } = this.#context;
    const { run } = engine.replica;
    const isInformed = engine.connectedQuorum && engine.raftStatus.leader !== null;
    this.#isolatedSinceMs = isInformed ? null : (this.#isolatedSinceMs ?? timers.nowMs());
    // After a restart, the replica may not have reached the entry that ordered the task
    if (run !== null && run.revision > helper.task && !isOf(helper, run, this.#orderedTask()))
      helper.endedFor = "the step was withdrawn";
    else if (timers.nowMs() - (this.#isolatedSinceMs ?? Infinity) >= ISOLATION_MS_MAX)
      helper.endedFor = `it was ended, because ${node} had lost quorum`;
    else return;
    log.warn({ task: helper.task, why: helper.endedFor }, "ending the step of the database run");
    this.#ports.end();
  }

  /** After an error, the next tick decides again. */
  #report(
    run: RollingRun,
    task: LogIndex,
    { outcome, detail, facts = {} }: Omit<TaskReport, "node"> & Partial<Pick<RollingRun, "facts">>,
    onCommitted: () => void = () => {},
  ): void {
    const { node, engine, timers } = this.#context;
    const basis = { revision: run.revision, view: engine.replica.view.id };
    const report = { node, outcome, detail };
    const change = { kind: "report", task, basis, report, facts } as const;
    this.#isSubmitting = true;
    this.#context.submit({ kind: "rolling", atMs: timers.wallMs(), by: node, change }, (error) => {
      this.#isSubmitting = false;
      if (error !== null) return;
      onCommitted();
      if (engine.replica.run !== run) this.tick();
    });
  }
}

function isOf(helper: HelperId | null, run: RollingRun, task: LogIndex | null): boolean {
  return helper?.task === task && helper.runStartedAtMs === run.startedAtMs;
}
