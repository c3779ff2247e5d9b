/**
 * The scheduler in its own thread, so that a large decision never delays Raft or beats. Entry
 * module of the worker.
 */
import { parentPort } from "node:worker_threads";
import { type Cib, type TreeDifference, type XmlElement, withDifference } from "@quorate/cib";
import type { DecisionAbout, DecisionInBrief } from "@quorate/policy-engine";
import type { Finding } from "@quorate/core";
import { type Decision, schedule } from "@quorate/scheduler";
import { type DecisionRecord, recordDecision } from "../store/decision-record.ts";
import { quickenCollection } from "./garbage.ts";
import { createRehearsal } from "./rehearsal.ts";

/**
 * The thread keeps the last document it was told, and what the scheduler remembers of it; a new one
 * comes as the difference to that.
 */
export interface CibMessage {
  readonly difference: TreeDifference;
  readonly version: Cib["version"];
}

export type ScheduleRequest =
  | {
      readonly kind: "schedule";
      readonly token: number;
      readonly cib: CibMessage;
      readonly wallMs: number;
      readonly about: DecisionAbout | null;
    }
  /** Nothing is waited for: see rehearsal.ts. */
  | { readonly kind: "rehearse"; readonly cib: CibMessage; readonly wallMs: number };

export type ScheduleReply =
  /** For the history; comes after the decision itself. */
  | { readonly record: DecisionRecord }
  /** `findings`: what stays wrong; null: a node decides alone, and knows too little. */
  | {
      readonly token: number;
      readonly decision: DecisionInBrief;
      readonly findings: readonly Finding[] | null;
    }
  /** The scheduler failed on this CIB. */
  | { readonly token: number; readonly decision: null; readonly problem: string };

const collect = quickenCollection();
const rehearsal = createRehearsal(() => performance.now());
let root: XmlElement | null = null;

parentPort?.on("message", (request: ScheduleRequest) => {
  // When it is answered nobody waits, and nothing of it is in use any more
  setImmediate(collect);
  const { wallMs } = request,
    cib = receive(request.cib);
  if (request.kind === "rehearse") return rehearsal.run(cib, wallMs);
  const { token, about } = request;
  const decision = decide(cib, wallMs);
  reply(
    "problem" in decision
      ? { token, decision: null, problem: decision.problem }
      : {
          token,
          decision: forController(decision),
          findings: about === null ? null : (decision.findings ?? []),
        },
  );
  // Nobody waits for the record: the decision is under way
  if (about !== null && !("problem" in decision))
    void recordDecision({ cib, wallMs, about, decision }).then((record) => reply({ record }));
});

function reply(message: ScheduleReply): void {
  parentPort?.postMessage(message);
}

function receive({ difference, version }: CibMessage): Cib {
  if (difference.kind === "new") root = difference.element;
  else if (root !== null) root = withDifference(root, difference);
  else throw new Error("the first document must come whole");
  return { root, version };
}

function decide(cib: Cib, wallMs: number): Decision | { readonly problem: string } {
  try {
    return schedule(cib, wallMs, "acted");
  } catch (error) {
    return {
      problem:
        error instanceof Error
          ? (error.stack ?? error.message).split("\n", 3).join(" ")
          : String(error),
    };
  }
}

/** The places of what stays where it is are of no use there, and by far the largest part. */
function forController({ graph, assignments, actions, warnings }: Decision): DecisionInBrief {
  const acted = new Set(actions.map(({ resource }) => resource));
  return {
    graph,
    assignments: assignments.filter(({ resource }) => acted.has(resource)),
    actions,
    warnings,
  };
}
