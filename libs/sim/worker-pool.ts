/**
 * Distributes jobs among worker threads. A thread gets the next job as soon as it finishes its
 * current job.
 */
import { Worker } from "node:worker_threads";
import type { Order, Report } from "./seed-worker.ts";

/**
 * The size of V8's young generation, large enough that most objects of a run are collected there.
 */
const YOUNG_MB = 192;

export async function share(
  orders: Iterator<Order, undefined>,
  { jobs, take }: { readonly jobs: number; readonly take: (report: Report) => void },
): Promise<void> {
  await Promise.all(Array.from({ length: jobs }, () => employ(orders, take)));
}

function employ(orders: Iterator<Order, undefined>, take: (report: Report) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL("./seed-worker.ts", import.meta.url), {
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
    });
    const feed = (): void => {
      const next = orders.next();
      if (next.done !== true) worker.postMessage(next.value);
      else void worker.terminate().then(() => resolve(), reject);
    };
    worker.on("message", (report: Report) => {
      take(report);
      feed();
    });
    worker.on("error", reject);
    feed();
  });
}
