/**
 * On the DC, gathers the input of advance-run.ts and submits its decisions. While no run is open, a
 * tick reads one field.
 */
import type { Cib } from "@quorate/cib";
import type { MonotonicMs, NodeName } from "@quorate/core";
import { type Finding, acceptanceOf, blocksWork, copyFindings } from "@quorate/health";
import { type RollingRun, isAtRest, isOpenRun } from "@quorate/replica";
import { advanceRun } from "../rolling/advance-run.ts";
import type { ClusterSurvey } from "../rolling/cluster-survey.ts";
import { SPARE_STEP, needsCurrentCopies } from "../rolling/common-phases.ts";
import { unreachableNodes } from "../rolling/run-nodes.ts";
import { copiesKey } from "../resource-state/recorded-copies.ts";
import type { CheckReplication } from "./replication-check.ts";
import { type TaskContext, isDc } from "./task-context.ts";
import { schedulerInput } from "../snapshot/scheduler-input.ts";

/** Each port calls `onDone` once, with null if it failed. */
export interface RollingPorts {
  /** Runs `surveyCluster` outside the policy loop. */
  readonly survey: (cib: Cib, onDone: (survey: ClusterSurvey | null) => void) => void;
  /** Finds the reasons why the cluster cannot do without the node. */
  readonly findObjections: (
    node: NodeName,
    onDone: (objections: readonly string[] | null) => void,
  ) => void;
}

const OBJECTIONS_VALID_MS = 10_000;
const COPIES_VALID_MS = 2_000;
const UNKNOWN = ["the readiness could not be evaluated"];

/** This DC's observations during one step. Nothing is carried into the next. */
interface Step {
  readonly key: string;
  readonly sinceMs: MonotonicMs;
  cluster: ClusterSurvey | null;
  surveyed: Cib | null;
  objections: readonly string[] | null;
  objectionsDueMs: MonotonicMs;
  /** The last check of the replication. `key` is the `copiesKey` at its start. */
  copies: {
    readonly key: string;
    readonly faults: readonly Finding[];
    readonly untilMs: MonotonicMs;
  } | null;
}

export class RollingDriver {
  readonly #context: TaskContext;
  readonly #ports: RollingPorts;
  readonly #checkReplication: CheckReplication;
  #step: Step | null = null;
  #isSubmitting = false;
  #isSurveying = false;
  #isCheckingCopies = false;

  constructor(context: TaskContext, ports: RollingPorts, checkReplication: CheckReplication) {
    this.#context = context;
    this.#ports = ports;
    this.#checkReplication = checkReplication;
  }

  tick(): void {
    const { node: dc, engine, timers } = this.#context;
    const { replica } = engine;
    const { run } = replica;
    if (run === null || !isOpenRun(run) || !isDc(this.#context)) return void (this.#step = null);
    if (this.#isSubmitting) return;
    const step = this.#stepOf(run);
    const command = advanceRun({
      replica,
      run,
      dc,
      unreachable: unreachableNodes(replica, engine.report),
      elapsedMs: timers.nowMs() - step.sinceMs,
      wallMs: timers.wallMs(),
      cluster: step.cluster,
      objections: step.objections,
      copyFaults: this.#copyFaults(step),
    });
    if (command === null) return this.#refresh(run, step);
    this.#isSubmitting = true;
    this.#context.submit(command, (error) => {
      this.#isSubmitting = false;
      // After an error, the next tick decides again
      if (error === null && replica.run?.revision !== run.revision) this.tick();
    });
  }

  #stepOf({ id, revision, resumes, turn, work }: RollingRun): Step {
    const position = [id, resumes, turn?.node, turn?.phase, turn?.step, turn?.moves];
    const key = JSON.stringify(work === null ? position : (turn?.task ?? revision));
    if (this.#step?.key === key) return this.#step;
    const sinceMs = this.#context.timers.nowMs();
    const unknown = { cluster: null, surveyed: null, objections: null, copies: null };
    this.#step = { key, sinceMs, ...unknown, objectionsDueMs: sinceMs };
    return this.#step;
  }

  /** A fault counts until the next answer. A pass counts briefly, and only for the same copies. */
  #copyFaults({ copies }: Step): readonly Finding[] | null {
    const { engine, timers } = this.#context;
    const key = copiesKey(engine.replica);
    if (key === "") return [];
    if (copies?.key !== key) return null;
    return copies.faults.length > 0 || timers.nowMs() < copies.untilMs ? copies.faults : null;
  }

  #checkCopies(step: Step): void {
    const { engine, timers } = this.#context;
    const key = copiesKey(engine.replica);
    if (key === "" || this.#isCheckingCopies || timers.nowMs() < (step.copies?.untilMs ?? 0))
      return;
    this.#isCheckingCopies = true;
    this.#checkReplication((copies) => {
      this.#isCheckingCopies = false;
      const faults = copyFindings(copies).filter(
        (one) => blocksWork(one) && !acceptanceOf(one, engine.replica, timers.wallMs()),
      );
      step.copies = { key, faults, untilMs: timers.nowMs() + COPIES_VALID_MS };
    });
  }

  #refresh(run: RollingRun, step: Step): void {
    const { engine, timers } = this.#context;
    if (isAtRest(run) || run.work !== null) return;
    const { turn } = run;
    if (turn?.step === SPARE_STEP && timers.nowMs() >= step.objectionsDueMs) {
      step.objectionsDueMs = Infinity;
      this.#ports.findObjections(turn.node, (objections) => {
        step.objections = objections ?? UNKNOWN;
        step.objectionsDueMs = timers.nowMs() + OBJECTIONS_VALID_MS;
      });
    }
    if (turn !== null && needsCurrentCopies(turn) && step.cluster?.busy === null)
      this.#checkCopies(step);
    const { cib } = engine.replica;
    if (this.#isSurveying || step.surveyed === cib) return;
    this.#isSurveying = true;
    this.#ports.survey(schedulerInput(engine.replica), (survey) => {
      this.#isSurveying = false;
      step.cluster = survey;
      step.surveyed = survey === null ? null : cib;
    });
  }
}
