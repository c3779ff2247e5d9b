/** The report of `quorate simulate`: a decision, and the states before and after its transition. */
import type { Cib } from "@quorate/cib";
import type { ClusterState, Decision } from "./types.ts";
import type { Modification, OperationSpec } from "./inject-events.ts";
import type { PretendedResult } from "./inject-operation.ts";
import { publishedAssignment } from "./report/assignments.ts";
import type { Amendment } from "./model/amendment.ts";
import { readState, schedule } from "./schedule.ts";
import { simulateGraph } from "./simulate.ts";

export interface SimulationReport {
  /** The cluster state before any modification. */
  readonly before: ClusterState;
  /** The hypothetical changes that were injected. */
  readonly modifications: readonly Modification[];
  /** The scheduler's decision for the modified CIB. */
  readonly decision: Decision;
  /**
   * The result of simulating the transition. Null if `--run` was given, which only computes the
   * transition.
   */
  readonly execution: Execution | null;
}

export interface Execution {
  /** The executed actions as `simulateGraph` reports them, such as `rsc start node`. */
  readonly executed: readonly string[];
  /** The operation that failed because of `--op-fail`, if any. */
  readonly failure: {
    readonly operation: string;
    readonly rc: number;
    readonly modifications: readonly Modification[];
  } | null;
  readonly after: ClusterState;
}

interface SimulateCibOptions {
  readonly nowMs: number;
  readonly failures?: readonly OperationSpec[];
  /** If true, the transition is computed but its execution is not simulated. */
  readonly run?: boolean;
  /**
   * Whether the scheduler ranks the candidate nodes for all resources ("all"), or only for
   * resources that have actions ("acted").
   */
  readonly ranked?: "all" | "acted";
  readonly amendments?: readonly Amendment[];
}

/**
 * Runs the scheduler and simulates the transition. Returns the report and the resulting CIB
 * (`after`). If the `run` option is true, the transition is not simulated, and `after` is the
 * scheduler's input. Pure.
 */
export function simulateCib(
  cib: Cib,
  injected: { readonly cib: Cib; readonly modifications: SimulationReport["modifications"] },
  { nowMs, failures = [], run = false, ranked = "all", amendments = [] }: SimulateCibOptions,
): { readonly report: SimulationReport; readonly after: Cib } {
  const { stuckWarnings: _, ...scheduled } = schedule(injected.cib, nowMs, ranked, { amendments });
  const decision = { ...scheduled, assignments: scheduled.assignments.map(publishedAssignment) };
  const common = {
    before: injected.cib.root === cib.root ? decision.state : readState(cib, nowMs, amendments),
    modifications: injected.modifications,
    decision,
  };
  if (run) return { report: { ...common, execution: null }, after: injected.cib };
  const { executed, after, failure } = simulateGraph(injected.cib, decision, nowMs, failures);
  const failed =
    failure === null
      ? null
      : {
          operation: specOf(failures, failure.action),
          rc: failure.rc,
          modifications: failure.attributes.map((set) => ({ kind: "attribute" as const, ...set })),
        };
  return {
    report: {
      ...common,
      execution: { executed, failure: failed, after: readState(after, nowMs, amendments) },
    },
    after,
  };
}

/** Returns the user's `--op-fail` argument that matches the failed action. */
function specOf(
  failures: readonly OperationSpec[],
  action: {
    readonly task: string;
    readonly node: string | null;
    readonly intervalMs: number;
    readonly resource: string | null;
    readonly key: string;
  },
): string {
  const same = ({ task, node, intervalMs, resource }: PretendedResult): boolean =>
    task === action.task &&
    node === action.node &&
    intervalMs === action.intervalMs &&
    (action.key.startsWith(`${resource}_`) || action.resource === resource.replace(/:\d+$/, ""));
  return failures.find(same)?.text ?? action.key;
}
