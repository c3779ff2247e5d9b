/** Transfers leadership before the process exits, and gives the local notifier time to finish. */
import type { Engine, EngineInput } from "@quorate/policy-engine";
import { settle } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";

export interface ResignParts {
  readonly engine: Pick<Engine, "raftStatus">;
  readonly post: (input: EngineInput) => void;
  readonly limits?: ResignLimits;
}

export interface ResignLimits {
  /**
   * The maximum wait for another node to take over as leader. The wait is limited because there may
   * be no candidate.
   */
  readonly handOverMs: number;
  /**
   * The time to wait for notifications in progress to be delivered, and for the updated delivery
   * positions to reach the new leader.
   */
  readonly settleMs: number;
}

const LIMITS: ResignLimits = { handOverMs: 1_000, settleMs: 500 };

export async function resign({ engine, post, limits = LIMITS }: ResignParts): Promise<void> {
  const leads = (): boolean => engine.raftStatus.role === "leader";
  if (!leads()) return;
  post({ kind: "resign" });
  await settle(leads, limits.handOverMs);
  if (!leads()) await sleep(limits.settleMs);
}
