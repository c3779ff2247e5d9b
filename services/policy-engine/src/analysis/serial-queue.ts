import { QuorateError } from "@quorate/core";

export type SerialQueue = <T>(work: () => Promise<T>) => Promise<T>;

const WAITING_MAX = 8;

/** Runs one job at a time, and refuses more than eight. `jobs` names them in that error. */
export function createSerialQueue(jobs: string): SerialQueue {
  let last: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  return async (work) => {
    if (waiting >= WAITING_MAX)
      throw new QuorateError("QUORATE_OVERLOADED", `${WAITING_MAX} ${jobs} are waiting already`);
    waiting += 1;
    const result = last.then(work);
    last = result.catch(() => null).then(() => (waiting -= 1));
    return result;
  };
}
