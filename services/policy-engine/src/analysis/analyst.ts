/** Runs jobs in analysis-thread.ts, one at a time. The thread exists only while there is work. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Cib, XmlElement } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { nextSlice, treeText } from "@quorate/replica";
import { type Clock, type WorkerHandle, startWorker } from "@quorate/runtime";
import { Timer } from "@quorate/runtime/timer";
import type { Jobs } from "./analysis-jobs.ts";
import type { AnalysisReply, AnalysisRequest } from "./analysis-thread.ts";
import { createSerialQueue } from "./serial-queue.ts";

export interface Analyst {
  /** @throws QuorateError QUORATE_OVERLOADED, QUORATE_TIMEOUT, or the job's own error */
  run<Job extends keyof Jobs>(
    job: Job,
    cib: Cib,
    input: Parameters<Jobs[Job]>[2],
  ): Promise<Awaited<ReturnType<Jobs[Job]>>>;
  close(): Promise<void>;
}

const JOB_TIMEOUT_MS = 100_000;
/** Long enough to serve a series of questions, such as those of a monitoring check. */
const IDLE_MS = 10_000;
const SLICE_LENGTH = 256 * 1_024;
const YOUNG_MB = 48;
const THREAD_URL = new URL(
  `./analysis-thread${import.meta.url.endsWith(".ts") ? ".ts" : ".js"}`,
  import.meta.url,
);

/** Questions can wait while the machine is busy. */
const NICENESS = 10;

export function createAnalyst(
  clock: Pick<Clock, "wallMs">,
  url: URL = THREAD_URL,
  niceness: number = NICENESS,
): Analyst {
  let thread: WorkerHandle<AnalysisRequest> | null = null;
  let sent: XmlElement | null = null;
  let onReply: (reply: AnalysisReply | Error) => void = () => {};
  /** Ends the thread when a job takes too long, or when no job follows. */
  let timer: Timer | undefined;
  const inTurn = createSerialQueue("analyses");
  let isClosed = false;

  async function stop(why: Error): Promise<void> {
    const stopped = thread;
    [thread, sent] = [null, null];
    timer?.cancel();
    onReply(why);
    await stopped?.terminate();
  }

  function stopAfter(delayMs: number): void {
    timer?.cancel();
    const why = new QuorateError("QUORATE_TIMEOUT", `the analysis took more than ${delayMs} ms`);
    timer = new Timer(() => void stop(why), delayMs).unref();
  }

  /** Sends the CIB in pieces, because copying a large one at once would hold up the policy loop. */
  async function send(to: WorkerHandle<AnalysisRequest>, root: XmlElement): Promise<void> {
    sent = root;
    const pieces = treeText(root);
    for (;;) {
      const json = nextSlice(pieces, SLICE_LENGTH);
      const isLast = json.length < SLICE_LENGTH;
      to.post({ kind: "cib", json, isLast });
      if (isLast) return;
      await nextTurn();
    }
  }

  async function perform(job: keyof Jobs, { root }: Cib, input: unknown): Promise<unknown> {
    if (isClosed) throw shutdownError();
    const replied = new Promise<AnalysisReply | Error>((resolve) => (onReply = resolve));
    const worker = (thread ??= startWorker<AnalysisRequest, AnalysisReply>({
      url,
      name: "analysis",
      data: niceness,
      youngMb: YOUNG_MB,
      onMessage: (reply) => onReply(reply),
      onExit: ({ code, error }) =>
        void stop(error ?? new Error(`the analysis thread exited with code ${code}`)),
    }));
    stopAfter(JOB_TIMEOUT_MS);
    if (sent !== root) await send(worker, root);
    worker.post({ kind: "job", job, nowMs: clock.wallMs(), input });
    const reply = await replied;
    if (reply instanceof Error) throw reply;
    stopAfter(IDLE_MS);
    if ("code" in reply) throw new QuorateError(reply.code, reply.message);
    return reply.output;
  }

  return {
    async run<Job extends keyof Jobs>(
      job: Job,
      cib: Cib,
      input: unknown,
    ): Promise<Awaited<ReturnType<Jobs[Job]>>> {
      return (await inTurn(() => perform(job, cib, input))) as Awaited<ReturnType<Jobs[Job]>>;
    },
    close() {
      isClosed = true;
      return stop(shutdownError());
    },
  };
}

function shutdownError(): QuorateError {
  return new QuorateError("QUORATE_DISCONNECTED", "the policy-engine is shutting down");
}

/** Validates changes. It has the priority of a command, and no question can delay it. */
export function createReviewer(clock: Pick<Clock, "wallMs">): Analyst {
  return createAnalyst(clock, THREAD_URL, 0);
}
