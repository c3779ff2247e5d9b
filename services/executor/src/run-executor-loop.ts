/** Runs the executor loop (@quorate/executor) with real processes and a real disk. */
import {
  type ExecutorCore,
  ExecutorLoop,
  type ExecutorPorts,
  type StoredRecord,
} from "@quorate/executor";
import {
  type Clock,
  type Logger,
  type Store,
  type StoreChange,
  crash,
  settle,
  systemTimers,
} from "@quorate/runtime";
import { createAgentPort } from "./agents/agent-dispatcher.ts";
import type { AgentRunner } from "./agents/agent-run.ts";

export interface HostParts extends Pick<
  ExecutorPorts,
  "report" | "result" | "repeatEnd" | "progress" | "watches" | "secrets"
> {
  readonly core: ExecutorCore;
  readonly store: Pick<Store, "write">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly run: AgentRunner;
}

export interface ExecutorHost {
  readonly loop: ExecutorLoop;
  /**
   * Waits up to `withinMs` for running agents, so that their results are stored. Agents that take
   * longer are killed when the executor next starts.
   */
  settle(withinMs: number): Promise<void>;
  /** Stops the loop. The store may be closed afterwards. */
  stop(): Promise<void>;
}

export function hostExecutor(parts: HostParts): ExecutorHost {
  const { core, store, clock, log, run, ...ports } = parts;
  const end = new AbortController();
  const loop = new ExecutorLoop(core, {
    timers: systemTimers(clock),
    soon: (begin) => void setImmediate(begin),
    log,
    store: {
      write: (records, written) =>
        void store.write(records.map(storeChange)).then(() => written(null), written),
    },
    agents: createAgentPort({ run, log, end: end.signal }),
    ...ports,
    onCrash: crash,
  });
  return {
    loop,
    settle: (withinMs) => settle(() => loop.isBusy, withinMs),
    stop() {
      end.abort();
      return new Promise((resolve) => loop.stop(resolve));
    },
  };
}

function storeChange({ key, value }: StoredRecord): StoreChange {
  return value === null ? { remove: key } : { put: key, value: Buffer.from(value, "utf8") };
}

/** Returns all records in the store, in the form that the core expects. */
export function storedRecords(store: Store): StoredRecord[] {
  return Array.from(store.range(""), ([key, value]) => ({
    key,
    value: Buffer.from(value).toString("utf8"),
  }));
}
