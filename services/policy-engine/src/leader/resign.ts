/**
 * Lets another node lead before this program ends, and gives the notifier beside it time to hear of
 * it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Engine, EngineInput } from "@quorate/policy-engine";

export interface ResignParts {
  readonly engine: Pick<Engine, "raftStatus">;
  readonly post: (input: EngineInput) => void;
  readonly limits?: ResignLimits;
}

export interface ResignLimits {
  /** For another node to take over. There may be none. */
  readonly handOverMs: number;
  /**
   * In which what is just being delivered arrives, and its cursor is passed on to the next leader.
   */
  readonly settleMs: number;
}

const LIMITS: ResignLimits = { handOverMs: 1_000, settleMs: 500 };
const LOOK_MS = 10;

export async function resign({ engine, post, limits = LIMITS }: ResignParts): Promise<void> {
  const leads = (): boolean => engine.raftStatus.role === "leader";
  if (!leads()) return;
  post({ kind: "resign" });
  const untilMs = performance.now() + limits.handOverMs;
  while (leads() && performance.now() < untilMs) await sleep(LOOK_MS);
  if (!leads()) await sleep(limits.settleMs);
}
