/**
 * A client that keeps reconnecting to one virtual address, as a PVFS2 client does, and records each
 * success and failure.
 */
import { connect } from "node:net";

export interface StorageClient {
  /**
   * Returns the wall-clock time of the first failure after `sinceMs`, or null if there was none.
   */
  firstFailureAfter(sinceMs: number): number | null;
  /**
   * Returns the wall-clock time at which the client recovered: the first success after the last
   * failure. Failures before `sinceMs` and successes before `notBeforeMs` are ignored.
   */
  recoveredAfter(sinceMs: number, notBeforeMs?: number): number | null;
  stop(): void;
}

const EVERY_MS = 15;
const ATTEMPT_MS = 150;

export function startStorageClient(address: string, port: number): StorageClient {
  const failures: number[] = [];
  const successes: number[] = [];
  let stopped = false;
  const attempt = (): void => {
    if (stopped) return;
    const next = (): void => void setTimeout(attempt, EVERY_MS);
    const socket = connect({ host: address, port, timeout: ATTEMPT_MS });
    let done = false;
    const finish = (ok: boolean): void => {
      if (done) return;
      done = true;
      (ok ? successes : failures).push(Date.now());
      socket.destroy();
      next();
    };
    socket
      .once("connect", () => finish(true))
      .once("timeout", () => finish(false))
      .once("error", () => finish(false));
  };
  attempt();
  return {
    firstFailureAfter: (sinceMs) => failures.find((at) => at >= sinceMs) ?? null,
    recoveredAfter: (sinceMs, notBeforeMs = 0) => {
      const lastFailure = failures.findLast((at) => at >= sinceMs);
      return lastFailure === undefined
        ? null
        : (successes.find((at) => at > lastFailure && at >= notBeforeMs) ?? null);
    },
    stop: () => void (stopped = true),
  };
}
