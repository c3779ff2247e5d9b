/**
 * Restarts the policy-engine within its process, for example after a failed write. Each instance
 * has its own store, connections and listeners.
 */
import { type EngineInstance, type InstanceHooks, EngineSupervisor } from "@quorate/policy-engine";
import { type Clock, type Logger, systemTimers } from "@quorate/runtime";

export interface Life {
  start(): Promise<void>;
  stopIntake(): Promise<void>;
  close(): Promise<void>;
}

export interface EngineSupervisorOptions {
  readonly log: Logger;
  readonly clock: Clock;
  readonly begin: (ends: InstanceHooks) => Life;
  /** Exits the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

interface HostedLife extends EngineInstance {
  readonly life: Life;
}

export function createLives({ begin, clock, ...options }: EngineSupervisorOptions): Life {
  const { log } = options;
  const bury = async (life: Life): Promise<void> => {
    for (const step of [() => life.stopIntake(), () => life.close()]) {
      await step().catch((error: unknown) =>
        log.warn({ error }, "part of the policy-engine did not shut down cleanly"),
      );
    }
  };
  const lives = new EngineSupervisor<HostedLife>({
    ...options,
    timers: systemTimers(clock),
    begin(ends) {
      const life = begin(ends);
      return {
        life,
        start: (onStarted) => void life.start().then(() => onStarted(null), onStarted),
        end: (onEnded) => void bury(life).then(onEnded),
      };
    },
  });
  let over: Promise<void> | null = null;
  const stop = (): Promise<void> => (over ??= new Promise((resolve) => lives.stop(resolve)));
  return {
    start: () =>
      new Promise((resolve, reject) =>
        lives.start((failure) => (failure === null ? resolve() : reject(failure))),
      ),
    async stopIntake() {
      void stop();
      await lives.present.life.stopIntake();
    },
    async close() {
      await stop();
      await lives.present.life.close();
    },
  };
}
