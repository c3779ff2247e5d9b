/** The machine ends itself, when it cannot stop what it runs without quorum. */
import { reasonOf } from "@quorate/core";
import type { Logger } from "@quorate/runtime";

export interface RebootOptions {
  /** Undefined: there is no way to do it, and it is only logged. */
  readonly reboot: (() => Promise<void>) | undefined;
  readonly why: string;
  readonly log: Pick<Logger, "error">;
}

/** Never rejects: the engine asks again. */
export async function rebootMachine({ reboot, why, log }: RebootOptions): Promise<void> {
  try {
    if (reboot === undefined) throw new Error("there is no way to do it");
    await reboot();
  } catch (error) {
    log.error({ asked: why, why: reasonOf(error) }, "this machine was NOT rebooted");
  }
}
