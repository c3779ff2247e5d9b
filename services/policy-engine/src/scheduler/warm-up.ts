/**
 * Warms up the JIT compiler for the scheduler. The first decision after a node is lost must be
 * fast, but cold JavaScript is many times slower. So after startup, every policy-engine schedules a
 * few simulated node losses and discards the results. This file limits the total time, and
 * scheduler-client.ts limits the number of runs.
 */
import { type Cib, attribute, updateStatus, withAttributes } from "@quorate/cib";
import { planTransition } from "@quorate/policy-engine";

const BUDGET_MS = 2_000;

export interface WarmUp {
  /** Schedules one simulated node loss. Does nothing once the time budget is used up. */
  run(cib: Cib, wallMs: number): void;
}

export function createWarmUp(nowMs: () => number): WarmUp {
  let runs = 0;
  let spentMs = 0;
  return {
    run(cib, wallMs) {
      if (spentMs >= BUDGET_MS) return;
      const startedMs = nowMs();
      try {
        planTransition(withLostNode(cib, runs), wallMs, "acted");
      } catch {
        // Ignore errors in a warm-up run, because a real scheduler run would report the same error.
      }
      spentMs += nowMs() - startedMs;
      runs += 1;
    },
  };
}

/**
 * Returns the CIB with one online node marked as lost. Successive values of `run` pick the online
 * nodes in turn.
 */
function withLostNode(cib: Cib, run: number): Cib {
  return updateStatus(cib, (status) => {
    const online = status.children.filter((state) => attribute(state, "crmd") === "online");
    const victim = online[run % Math.max(1, online.length)];
    return {
      ...status,
      children: status.children.map((state) =>
        state === victim ? withAttributes(state, { in_ccm: "false", crmd: "offline" }) : state,
      ),
    };
  });
}
