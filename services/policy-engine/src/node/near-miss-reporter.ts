/** Submits the warnings about near misses that `NearMissWarnings` asks for. */
import { type NodeName, reasonOf } from "@quorate/core";
import { type Engine, NearMissWarnings } from "@quorate/policy-engine";
import type { Clock, Logger } from "@quorate/runtime";
import type { Requests } from "../calls/requests.ts";

export interface NearMissReporterParts {
  readonly engine: Pick<Engine, "replica" | "raftStatus" | "connectedQuorum" | "report">;
  readonly node: NodeName;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Returns the function to call once a second. It never rejects. */
export function createNearMissReporter(parts: NearMissReporterParts): () => Promise<void> {
  const { engine, node, requests, clock, log } = parts;
  const warnings = new NearMissWarnings(node);
  let isSubmitting = false;
  return async () => {
    const misses = engine.report?.nearMisses;
    if (misses === undefined || isSubmitting) return;
    const { replica, raftStatus, connectedQuorum } = engine;
    const isDc = connectedQuorum && raftStatus.role === "leader" && replica.view.dc === node;
    isSubmitting = true;
    try {
      const time = { nowMs: clock.nowMs(), wallMs: clock.wallMs() };
      const warning = warnings.next(replica, { misses, isDc, ...time });
      if (warning !== null) await requests.submit((requestId) => ({ ...warning, requestId }));
    } catch (error) {
      log.warn({ why: reasonOf(error) }, "cannot submit a near-miss warning; will retry");
    } finally {
      isSubmitting = false;
    }
  };
}
