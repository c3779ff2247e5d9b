/** The definitions that all fault injectors share. */
import { setTimeout as sleep } from "node:timers/promises";
import type { SystemdMachine } from "../machines/machine.ts";
import type { Bmc } from "./bmc.ts";

export type Work = () => Promise<void>;

export interface Target {
  readonly victim: SystemdMachine;
  readonly bmc: Bmc;
  /** The other machines of the cluster. */
  readonly peers: readonly SystemdMachine[];
}

/**
 * Gives the victim a fault during `work`, and repairs it afterwards. A fencing ends only the faults
 * that any reboot ends. An injector throws if its fault had no effect.
 */
export type Injector = (target: Target, work: Work) => Promise<void>;

/** Options for `until`, to wait for the effect of a fault. */
export const EFFECT_WAIT = { timeoutMs: 10_000, pollMs: 200 } as const;

/** Repeats `cycle` during `work`. The cycle waits with `pause`, which returns early at the end. */
export async function repeatDuring(
  cycle: (pause: (ms: number) => Promise<void>) => Promise<void>,
  work: Work,
): Promise<void> {
  const end = new AbortController();
  const { signal } = end;
  // The timer rejects only when it is aborted
  const pause = (ms: number): Promise<void> => sleep(ms, undefined, { signal }).catch(() => {});
  const repeat = async (): Promise<void> => {
    while (!signal.aborted) await cycle(pause);
  };
  await allOf([repeat(), work().finally(() => end.abort())]);
}

/** Like `Promise.all`, but waits for all tasks before it fails, so that each has cleaned up. */
export async function allOf(tasks: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) {
    if (result.status === "rejected") throw result.reason;
  }
}
