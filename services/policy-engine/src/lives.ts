/**
 * One life of the policy-engine after the other. When its disk refuses a write, what is not written
 * is not sent either, and it begins again with what is on the disk; and so it does at once when its
 * store was made another one. Whoever shares the process with it, above all membership and the
 * executor, goes on. Every other failure stays a crash.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";
import { type Logger, deferred } from "@quorate/runtime";

export interface Life {
  start(): Promise<void>;
  stopIntake(): Promise<void>;
  close(): Promise<void>;
}

export interface LivesOptions {
  readonly log: Pick<Logger, "error" | "warn" | "info">;
  /** `onFailure` is told what a life cannot go on after, `onRenewal` that the next is to begin now. */
  readonly begin: (onFailure: (error: unknown) => void, onRenewal: () => void) => Life;
  /** Ends the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

interface Born {
  readonly life: Life;
  /** Resolves when the disk refused a write; or to RENEWAL. */
  readonly failed: Promise<unknown>;
  readonly fail: (error: unknown) => void;
}

const RENEWAL = Symbol("renewal");
const PAUSE_MS = { first: 1_000, max: 30_000 };
/** After a life that lasted so long the pauses begin anew. */
const CALM_MS = 60_000;

export function createLives({ log, begin, crash, pauseMs = PAUSE_MS }: LivesOptions): Life {
  const ending = new AbortController();
  const { promise: ended, resolve: end } = deferred<null>();
  let current = bear();
  let watching: Promise<void> = Promise.resolve();

  function bear(): Born {
    const { promise: failed, resolve } = deferred<unknown>();
    const fail = (error: unknown): void => (isStoreFailure(error) ? resolve(error) : crash(error));
    return { life: begin(fail, () => resolve(RENEWAL)), failed, fail };
  }

  async function watch(): Promise<void> {
    let nextPauseMs = pauseMs.first;
    for (;;) {
      const bornAtMs = performance.now();
      const error = await Promise.race([current.failed, ended]);
      if (ending.signal.aborted) return;
      if (error === RENEWAL) {
        log.info({}, "the policy-engine begins again with what is stored now");
        await bury(current.life);
        if (ending.signal.aborted) return;
        current = bear();
        await current.life.start().catch(current.fail);
        continue;
      }
      if (performance.now() - bornAtMs > CALM_MS) nextPauseMs = pauseMs.first;
      const message =
        "the policy-engine cannot write to its disk: it begins again after a pause, and the node goes on without it";
      log.error({ error, pauseMs: nextPauseMs }, message);
      await bury(current.life);
      await sleep(nextPauseMs, undefined, { signal: ending.signal }).catch(() => undefined);
      if (ending.signal.aborted) return;
      nextPauseMs = Math.min(2 * nextPauseMs, pauseMs.max);
      current = bear();
      await current.life.start().catch(current.fail);
    }
  }

  async function bury(life: Life): Promise<void> {
    for (const step of [() => life.stopIntake(), () => life.close()]) {
      await step().catch((error: unknown) =>
        log.warn({ error }, "a part of the policy-engine did not end well"),
      );
    }
  }

  return {
    async start() {
      await current.life.start();
      watching = watch();
    },
    async stopIntake() {
      ending.abort();
      end(null);
      await current.life.stopIntake();
    },
    async close() {
      ending.abort();
      end(null);
      await watching;
      await current.life.close();
    },
  };
}

function isStoreFailure(error: unknown): boolean {
  return isQuorateError(error) && error.code === "QUORATE_STORE_FAILED";
}
