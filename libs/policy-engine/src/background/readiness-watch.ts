/**
 * On the DC, evaluates the failover readiness once the cluster has settled after a change, and
 * turns a "no" into problems. While nothing changes, a tick only compares a few references.
 */
import { type Cib, isClusterStopRequested } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import type { Finding } from "@quorate/health";
import { type Replica, isAtRest, transientAttribute } from "@quorate/replica";
import type { Readiness } from "../explain/readiness-report.ts";
import { privateName } from "../node-state/private-attributes.ts";
import { readinessFindings } from "../explain/readiness-findings.ts";
import { workingPeers } from "../node-state/working-peers.ts";
import { RecoveryWait } from "./recovery-wait.ts";
import { type TaskContext, isDc } from "./task-context.ts";

/** Evaluates the readiness outside the policy loop. Passes null if that failed. */
export type EvaluateReadiness = (onDone: (readiness: Readiness | null) => void) => void;

/**
 * A digest of the results of a node's own checks. The node writes it only when they change, so the
 * DC learns of a drift without polling, and a healthy cluster stays idle.
 */
export const NODE_CHECK_ATTRIBUTE: string = privateName("quorate-node-check");

/** Rules may depend on the time, and failed fencings expire. */
const REPEAT_MS = 6 * 3_600_000;
/** Long enough that an administrator's series of commands causes one evaluation. */
const SETTLE_MS = 30_000;
/** While there is a problem, its end should show soon after the fix. */
const SETTLE_WITH_PROBLEM_MS = 2_000;
/** Agents may change attributes all the time, so that the cluster never settles. */
const DELAY_MS_MAX = 120_000;
/** Starting thousands of resources takes minutes, and an evaluation would only compete with it. */
const DELAY_IN_TRANSITION_MS_MAX = 600_000;
/** Evaluations take at most a tenth of the time. */
const REST_FACTOR = 9;

export class ReadinessWatch {
  readonly #context: TaskContext;
  readonly #evaluate: EvaluateReadiness;
  readonly #recovery = new RecoveryWait();
  #readiness: Readiness | null = null;
  #findings: readonly Finding[] | null = null;
  #seen: { readonly cib: Cib; readonly marks: readonly unknown[] } | null = null;
  /** The results of the node checks, as of the last evaluation and of the last tick. */
  #checks = { evaluated: "", present: "" };
  #evaluatedEpoch = 0;
  #evaluatedMs: MonotonicMs = 0;
  /** The first and the last change since the last evaluation began. */
  #changes: { readonly firstMs: MonotonicMs; readonly lastMs: MonotonicMs } | null = null;
  #notBeforeMs: MonotonicMs = 0;

  constructor(context: TaskContext, evaluate: EvaluateReadiness) {
    this.#context = context;
    this.#evaluate = evaluate;
  }

  /** Null until this node has evaluated the readiness as the DC. */
  get readiness(): Readiness | null {
    return this.#readiness;
  }

  get findings(): readonly Finding[] | null {
    return this.#findings;
  }

  /** False until an evaluation has had the checks of all nodes. */
  get coversAllNodes(): boolean {
    if (this.#readiness === null) return false;
    const { unavailable, nodeChecks } = this.#readiness;
    return (
      nodeChecks?.unchecked.length === 0 && unavailable.every(({ state }) => state !== "offline")
    );
  }

  tick(): void {
    const { engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    const mustWait = this.#recovery.mustWait(engine, nowMs);
    if (!isDc(this.#context) || isClusterStopRequested(engine.replica.cib)) {
      this.#readiness = this.#findings = this.#seen = this.#changes = null;
      return;
    }
    const { cib, nodes, fences, drills, run } = engine.replica;
    // The loss of a witness, a failed fencing and a drill do not change the CIB
    const marks = [workingPeers(engine.report).length, fences.at(-1), drills];
    const isStale = this.#changes === null && nowMs - this.#evaluatedMs >= REPEAT_MS;
    if (
      this.#seen?.cib !== cib ||
      this.#seen.marks.some((one, at) => one !== marks[at]) ||
      isStale
    ) {
      this.#seen = { cib, marks };
      this.#checks.present = nodeChecksOf(engine.replica);
      this.#changes = { firstMs: this.#changes?.firstMs ?? nowMs, lastMs: nowMs };
    }
    if (this.#changes === null || nowMs < this.#notBeforeMs || mustWait) return;
    if ([...nodes.values()].some(({ condition }) => condition === "fencing")) return;
    // A rolling run gives up redundancy on purpose, and checks the readiness before each node
    if (run?.turn && !isAtRest(run)) return;
    const hasDrifted = this.#readiness !== null && this.#checks.present !== this.#checks.evaluated;
    const settleMs = this.#findings?.length || hasDrifted ? SETTLE_WITH_PROBLEM_MS : SETTLE_MS;
    const { firstMs, lastMs } = this.#changes;
    const delayMs = engine.isInTransition === true ? DELAY_IN_TRANSITION_MS_MAX : DELAY_MS_MAX;
    // A problem may name a constraint that has just been deleted
    const mayBeFixed =
      (this.#findings?.length ?? 0) > 0 && cib.version.epoch !== this.#evaluatedEpoch;
    if (nowMs - (mayBeFixed ? firstMs : lastMs) >= settleMs || nowMs - firstMs >= delayMs)
      this.#start(cib, nowMs);
  }

  #start(cib: Cib, startMs: MonotonicMs): void {
    this.#changes = null;
    this.#evaluatedMs = startMs;
    this.#evaluatedEpoch = cib.version.epoch;
    this.#checks.evaluated = this.#checks.present;
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    this.#evaluate((readiness) => {
      const endMs = this.#context.timers.nowMs();
      this.#notBeforeMs =
        endMs + (readiness === null ? DELAY_MS_MAX : REST_FACTOR * (endMs - startMs));
      if (readiness === null) return void (this.#seen = null);
      this.#readiness = readiness;
      this.#findings = readinessFindings(readiness, cib);
    });
  }
}

function nodeChecksOf({ cib, view }: Replica): string {
  return view.members.map(({ node }) => transientAttribute(cib, node, NODE_CHECK_ATTRIBUTE)).join();
}
