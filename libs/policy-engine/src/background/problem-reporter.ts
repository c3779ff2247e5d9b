/**
 * Maintains the list of problems (store-problems-in-attributes.ts). Each node records its own problems, and
 * the DC raises an event when any problem of the cluster begins or ends.
 */
import {
  FAILOVER_FAULT,
  type Finding,
  type MonotonicMs,
  NO_FAILOVER,
  type Problem,
  problemKey,
} from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { GracePeriods } from "../problems/grace-periods.ts";
import { maskedProblems } from "../problems/superseded-problems.ts";
import {
  OWN_PROBLEMS,
  ANNOUNCED_PROBLEMS,
  knownProblems,
  mergeProblems,
  ownProblems,
  problemsNote,
  announcedProblems,
} from "../problems/store-problems-in-attributes.ts";
import { ProblemDebounce, isMomentary } from "../problems/problem-debounce.ts";
import { problemEvents } from "../problems/problem-events.ts";
import { isClusterStopped } from "../state-queries/stopped-cluster.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import { type TaskContext, isDc, submitInOrder, timeOf } from "./task-context.ts";

const OWN_TIMES = { beginMs: 2_000, endMs: 5_000 };
/**
 * Debounce times for cluster-wide problems. The times are long enough that an ordinary failover
 * raises no problem.
 */
const CLUSTER_TIMES = { beginMs: 3_000, endMs: 10_000 };
/**
 * A former DC keeps its list of announced problems for this long, so that the next DC can read the
 * list.
 */
const HANDOVER_MS = 30_000;

/** The state that exists only while this node is the DC. */
interface DcState {
  readonly debounce: ProblemDebounce;
  announced: readonly Problem[];
}

export class ProblemReporter {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #findOwn: () => readonly Finding[];
  /** Returns null until this DC has evaluated the readiness. */
  readonly #findUnready: () => readonly Finding[] | null;
  readonly #findOthers: () => readonly Finding[];
  readonly #ownDebounce: ProblemDebounce;
  #own: readonly Problem[] = [];
  /**
   * The findings of this DC's last scheduler run. Null before the first run, when the resources'
   * state is unknown.
   */
  #schedulerFindings: readonly Finding[] | null = null;
  /**
   * Short-lived problems found since the last tick, by problem key. They are kept here because the
   * next scheduler run may no longer report them.
   */
  readonly #momentary = new Map<string, Finding>();
  readonly #grace = new GracePeriods();
  #dc: DcState | null = null;
  #wasDcAtMs: MonotonicMs;
  #isSubmitting = false;

  constructor(
    context: TaskContext,
    attributes: AttributeWriter,
    findOwn: () => readonly Finding[],
    findUnready: () => readonly Finding[] | null = () => [],
    findOthers: () => readonly Finding[] = () => [],
  ) {
    this.#context = context;
    this.#attributes = attributes;
    this.#findOwn = findOwn;
    this.#findUnready = findUnready;
    this.#findOthers = findOthers;
    this.#wasDcAtMs = context.timers.nowMs();
    this.#ownDebounce = new ProblemDebounce(OWN_TIMES, [], this.#wasDcAtMs);
  }

  /** All problems that this node knows of, worst first. */
  get problems(): readonly Problem[] {
    return mergeProblems([knownProblems(this.#context.engine.replica), this.#own]);
  }

  onDecision(findings: readonly Finding[]): void {
    this.#schedulerFindings = findings;
    this.#grace.onDecision(findings, this.#context.timers.nowMs());
    for (const one of findings.filter(isMomentary)) this.#momentary.set(problemKey(one), one);
  }

  tick(): void {
    const { engine, node } = this.#context;
    if (this.#isSubmitting || isClusterStopped(engine.replica)) return;
    const time = timeOf(this.#context);
    this.#own = this.#ownDebounce.update(this.#findOwn(), time);
    this.#record(OWN_PROBLEMS, this.#own);
    if (isDc(this.#context)) {
      this.#wasDcAtMs = time.nowMs;
      if (this.#schedulerFindings !== null) this.#announce(this.#schedulerFindings);
      return;
    }
    this.#schedulerFindings = null;
    this.#momentary.clear();
    this.#dc = null;
    if (time.nowMs - this.#wasDcAtMs <= HANDOVER_MS || engine.raftStatus.leader === null) return;
    if (transientAttribute(engine.replica.cib, node, ANNOUNCED_PROBLEMS) !== null)
      this.#record(ANNOUNCED_PROBLEMS, []);
  }

  #announce(schedulerFindings: readonly Finding[]): void {
    const { engine, log } = this.#context;
    const { replica } = engine;
    const time = timeOf(this.#context);
    const dc = (this.#dc ??= this.#beginAsDc(time.nowMs));
    const found = [
      ...ownProblems(replica),
      ...this.#own,
      ...this.#momentary.values(),
      ...schedulerFindings.filter((one) => this.#grace.isOver(one, time.nowMs)),
      ...clusterFindings(replica),
      ...this.#findOthers(),
      ...(this.#findUnready() ??
        dc.announced.filter(({ kind }) => kind === NO_FAILOVER || kind === FAILOVER_FAULT)),
    ];
    this.#momentary.clear();
    const problems = dc.debounce.update(found, time, maskedProblems(replica, found, time.wallMs));
    this.#isSubmitting = true;
    submitInOrder(this.#context, problemEvents(dc.announced, problems, time.wallMs), (error) => {
      this.#isSubmitting = false;
      if (error !== null)
        return log.warn({ why: error.message }, "cannot announce a problem; retrying");
      dc.announced = problems;
      this.#record(ANNOUNCED_PROBLEMS, problems);
    });
  }

  #beginAsDc(nowMs: MonotonicMs): DcState {
    const announced = announcedProblems(this.#context.engine.replica);
    return { debounce: new ProblemDebounce(CLUSTER_TIMES, announced, nowMs), announced };
  }

  /**
   * Stores the problems in a transient attribute. Does nothing unless this node is a member,
   * because only members have transient attributes.
   */
  #record(name: string, problems: readonly Problem[]): void {
    const { engine, node } = this.#context;
    if (engine.replica.nodes.get(node)?.condition !== "member") return;
    const value = problemsNote(problems);
    if (this.#attributes.get(node, name) !== value)
      this.#attributes.set({ node, name, value, dampenMs: 0 });
  }
}
