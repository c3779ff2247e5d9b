/**
 * On the DC, evaluates the failover readiness once the cluster has settled after a change, and
 * turns a "no" into problems. While nothing changes, a tick only compares a few references.
 */
import { type Cib, clusterValue, isClusterStopRequested } from "@quorate/cib";
import { type Finding, type MonotonicMs, NO_FAILOVER } from "@quorate/core";
import { type Readiness, namesText } from "../explain/readiness-report.ts";
import { type TaskContext, isDc } from "./task-context.ts";

/** Evaluates the readiness outside the policy loop. Passes null if that failed. */
export type EvaluateReadiness = (onDone: (readiness: Readiness | null) => void) => void;

/** Long enough that an administrator's series of commands causes one evaluation. */
const SETTLE_MS = 30_000;
/** While there is a problem, its end should show soon after the fix. */
const SETTLE_WITH_PROBLEM_MS = 2_000;
/** Agents may change attributes all the time, so that the cluster never settles. */
const DELAY_MS_MAX = 120_000;
/** Evaluations take at most a tenth of the time. */
const REST_FACTOR = 9;
const CAUSE_LENGTH_MAX = 200;

export class ReadinessWatch {
  readonly #context: TaskContext;
  readonly #evaluate: EvaluateReadiness;
  #readiness: Readiness | null = null;
  #findings: readonly Finding[] | null = null;
  #seen: { readonly cib: Cib; readonly reachable: number } | null = null;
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

  tick(): void {
    if (!isDc(this.#context) || isClusterStopRequested(this.#context.engine.replica.cib)) {
      this.#readiness = this.#findings = this.#seen = null;
      return;
    }
    const { engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    const { cib, nodes } = engine.replica;
    // The loss of a witness does not change the CIB
    const reachable = engine.report?.peers.filter(({ mutual }) => mutual).length ?? 0;
    if (this.#seen?.cib !== cib || this.#seen.reachable !== reachable) {
      this.#seen = { cib, reachable };
      this.#changes = { firstMs: this.#changes?.firstMs ?? nowMs, lastMs: nowMs };
    }
    if (this.#changes === null || nowMs < this.#notBeforeMs) return;
    if ([...nodes.values()].some(({ condition }) => condition === "fencing")) return;
    const settleMs = this.#findings?.length ? SETTLE_WITH_PROBLEM_MS : SETTLE_MS;
    const { firstMs, lastMs } = this.#changes;
    if (nowMs - lastMs >= settleMs || nowMs - firstMs >= DELAY_MS_MAX) this.#start(cib, nowMs);
  }

  #start(cib: Cib, startMs: MonotonicMs): void {
    this.#changes = null;
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    this.#evaluate((readiness) => {
      const endMs = this.#context.timers.nowMs();
      this.#notBeforeMs =
        endMs + (readiness === null ? DELAY_MS_MAX : REST_FACTOR * (endMs - startMs));
      if (readiness === null) return void (this.#seen = null);
      this.#readiness = readiness;
      this.#findings = clusterValue(cib, "maintenance-mode") ? [] : findingsOf(readiness);
    });
  }
}

/** Missing votes and broken fence devices are reported elsewhere, and raise no second problem. */
function findingsOf({ nodes }: Readiness): readonly Finding[] {
  return nodes.flatMap(({ node, obstacles }) => {
    const own = obstacles.filter(({ kind }) => kind === "placement");
    if (own.length === 0) return [];
    const resources = namesText([...new Set(own.flatMap((one) => one.resources))]);
    const { cause } = own[0]!;
    const reason =
      cause.length > CAUSE_LENGTH_MAX ? `${cause.slice(0, CAUSE_LENGTH_MAX)}..` : cause;
    const text = `If ${node} fails, ${resources} would stay down: ${reason}. For the remedy, run \`quorate readiness\``;
    return { kind: NO_FAILOVER, severity: "warning", node, resource: null, text };
  });
}
