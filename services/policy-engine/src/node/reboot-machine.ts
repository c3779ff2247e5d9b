/** Self-fencing: reboots this machine when it has no quorum and cannot stop its resources. */
import { reasonOf } from "@quorate/core";
import type { Logger } from "@quorate/runtime";

export interface RebootOptions {
  /** Reboots the machine. If undefined, the reboot request is only logged. */
  readonly reboot: (() => Promise<void>) | undefined;
  readonly why: string;
  readonly log: Pick<Logger, "error">;
}

/** Never rejects. The engine repeats the request if the reboot fails. */
export async function rebootMachine({ reboot, why, log }: RebootOptions): Promise<void> {
  try {
    if (reboot === undefined) throw new Error("no reboot method is available");
    await reboot();
  } catch (error) {
    log.error({ asked: why, why: reasonOf(error) }, "this machine was NOT rebooted");
  }
}
