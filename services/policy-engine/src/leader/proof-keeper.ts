/**
 * Asks the fence devices by itself while this node is the DC, one at a time. ProofWatch says when
 * and which, and what is made of the answers (libs/policy-engine).
 */
import { type Engine, type ProofChange, ProofWatch } from "@quorate/policy-engine";
import { type NodeName, reasonOf } from "@quorate/core";
import type { Clock, Logger } from "@quorate/runtime";
import { type RehearseCallParts, prove } from "../calls/rehearse-call.ts";
import type { Requests } from "../calls/requests.ts";

export interface ProofKeeperParts extends RehearseCallParts {
  readonly engine: Pick<Engine, "replica" | "report" | "raftStatus" | "connectedQuorum">;
  readonly node: NodeName;
  readonly intervalMs: number;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface ProofKeeper {
  /** Does what is due; resolves when that is answered. Never rejects. */
  tick(): Promise<void>;
}

export function createProofKeeper(parts: ProofKeeperParts): ProofKeeper {
  const { engine, node, intervalMs, clock, log } = parts;
  const watch = new ProofWatch({ intervalMs });
  const time = (): { nowMs: number; wallMs: number } => ({
    nowMs: clock.nowMs(),
    wallMs: clock.wallMs(),
  });
  const isDc = (): boolean =>
    engine.connectedQuorum &&
    engine.raftStatus.role === "leader" &&
    engine.replica.view.dc === node;
  let isBusy = false;

  async function askNext(): Promise<void> {
    if (!isDc()) return watch.rest();
    const step = watch.next(engine.replica, time());
    if (step === null) return;
    const proof = await prove(parts, step);
    if (!isDc()) return watch.rest();
    for (const change of watch.onProof(engine.replica, proof, time())) await tell(change);
  }

  async function tell(change: ProofChange): Promise<void> {
    await parts.requests.submit((requestId) => ({ ...change, requestId }));
  }

  return {
    async tick() {
      if (isBusy || intervalMs === 0) return;
      isBusy = true;
      try {
        await askNext();
      } catch (error) {
        // It is told again by the next proof, if it still holds
        log.warn({ why: reasonOf(error) }, "what is known of the way to fence a node was not kept");
      } finally {
        isBusy = false;
      }
    },
  };
}
