/**
 * Entry point of the scheduler's worker thread, which keeps large decisions from delaying Raft or
 * heartbeats.
 */
import { parentPort, workerData } from "node:worker_threads";
import { type Cib, type TreeDifference, type XmlElement, withDifference } from "@quorate/cib";
import {
  type DecisionAbout,
  type Plan,
  decisionInBrief,
  hasNewOperations,
  planTransition,
  serviceOutlook,
} from "@quorate/policy-engine";
import { compactHeapWhenIdle, yieldToMainThread } from "@quorate/runtime";
import { type DecisionRecord, recordDecision } from "../store/decision-record.ts";
import { tuneGarbageCollector } from "./gc-tuning.ts";
import { type PackedDecision, packDecision } from "./packed-decision.ts";
import { createWarmUp } from "./warm-up.ts";

/**
 * A CIB, sent as the difference from the previous CIB. The thread keeps the previous CIB, so the
 * scheduler's caches for unchanged elements stay valid.
 */
export interface CibMessage {
  /** The last slice of the difference. */
  readonly difference: TreeDifference;
  readonly version: Cib["version"];
}

export type ScheduleRequest =
  /** An earlier slice of the next CIB. */
  | { readonly kind: "slice"; readonly difference: TreeDifference }
  | {
      readonly kind: "schedule";
      readonly token: number;
      readonly cib: CibMessage;
      readonly wallMs: number;
      readonly about: DecisionAbout | null;
    }
  /** A warm-up run, without a reply. See warm-up.ts. */
  | { readonly kind: "warmUp"; readonly cib: CibMessage; readonly wallMs: number };

export type ScheduleReply =
  /** The record for the history, sent after the decision itself. */
  | { readonly record: DecisionRecord }
  | ({ readonly token: number } & PackedDecision)
  /** The scheduler failed on this CIB. */
  | { readonly token: number; readonly decision: null; readonly problem: string };

/** The token of the DC's newest request, which the client sets before it sends that request. */
const newestToken = workerData as Int32Array;

yieldToMainThread();
const collect = tuneGarbageCollector();
compactHeapWhenIdle();
const warmUp = createWarmUp(() => performance.now());
let root: XmlElement | null = null;
const slices: TreeDifference[] = [];

parentPort?.on("message", (request: ScheduleRequest) => {
  if (request.kind === "slice") return void slices.push(request.difference);
  // Collect garbage after the reply, when the decision's objects are no longer in use
  setImmediate(collect);
  const { wallMs } = request,
    cib = receive(request.cib);
  if (request.kind === "warmUp") return warmUp.run(cib, wallMs);
  const { token, about } = request;
  const isConfirmation = about?.isConfirmation === true;
  // A confirmation must not delay the next decision, which may be that after a lost node
  const decision = decide(cib, wallMs, () => {
    if (isConfirmation && Atomics.load(newestToken, 0) !== token)
      throw new Error("a newer request has replaced this one");
  });
  reply(
    "problem" in decision
      ? { token, decision: null, problem: decision.problem }
      : {
          token,
          ...packDecision({
            decision: decisionInBrief(decision),
            outlook: about === null ? null : serviceOutlook(decision),
          }),
        },
  );
  if (about === null || "problem" in decision) return;
  // Build the record after the reply, so that it does not delay the decision
  if (!isConfirmation || hasNewOperations(decision.graph, []))
    void recordDecision({ cib, wallMs, about, decision }).then((record) => reply({ record }));
});

function reply(message: ScheduleReply): void {
  parentPort?.postMessage(message);
}

function receive({ difference, version }: CibMessage): Cib {
  root = withDifference(root, [...slices.splice(0), difference].flat());
  return { root, version };
}

function decide(
  cib: Cib,
  wallMs: number,
  checkpoint: () => void,
): Plan | { readonly problem: string } {
  try {
    checkpoint();
    return planTransition(cib, wallMs, "acted", { checkpoint });
  } catch (error) {
    return {
      problem:
        error instanceof Error
          ? (error.stack ?? error.message).split("\n", 3).join(" ")
          : String(error),
    };
  }
}
