/**
 * Worker thread of the fuzzer: schedules mutated CIBs while the main thread enforces the timeout.
 */
import { parentPort } from "node:worker_threads";
import type { FuzzAnswer } from "./schedule-mutated.ts";
import { scheduleMutated } from "./schedule-mutated.ts";

/** A CIB text and the wall-clock time at which to schedule it. */
export interface FuzzJob {
  readonly text: string;
  readonly nowMs: number;
}

export interface FuzzReply {
  readonly answer: FuzzAnswer;
  /**
   * The CPU time used by the job. Unlike wall-clock time, CPU time does not grow on a busy machine.
   */
  readonly cpuMs: number;
}

parentPort?.on("message", ({ text, nowMs }: FuzzJob) => {
  const before = process.threadCpuUsage();
  const answer = scheduleMutated(text, nowMs);
  const { user, system } = process.threadCpuUsage(before);
  parentPort?.postMessage({ answer, cpuMs: (user + system) / 1000 } satisfies FuzzReply);
});
