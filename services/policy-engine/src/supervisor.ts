/**
 * Restarts the policy-engine within its process, for example after a failed write. Each instance
 * has its own store, connections and listeners.
 */
import { type EngineInstance, type InstanceHooks, EngineSupervisor } from "@quorate/policy-engine";
import { type Clock, type Logger, systemTimers } from "@quorate/runtime";

export interface Restartable {
  start(): Promise<void>;
  stopIntake(): Promise<void>;
  close(): Promise<void>;
}

export interface EngineSupervisorOptions {
  readonly log: Logger;
  readonly clock: Clock;
  readonly begin: (ends: InstanceHooks) => Restartable;
  /** Exits the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

interface SupervisedInstance extends EngineInstance {
  readonly instance: Restartable;
}

export function createSupervisor({
  begin,
  clock,
  ...options
}: EngineSupervisorOptions): Restartable {
  const { log } = options;
  const shutDown = async (instance: Restartable): Promise<void> => {
    for (const step of [() => instance.stopIntake(), () => instance.close()]) {
      await step().catch((error: unknown) =>
        log.warn({ error }, "part of the policy-engine did not shut down cleanly"),
      );
    }
  };
  const supervisor = new EngineSupervisor<SupervisedInstance>({
    ...options,
    timers: systemTimers(clock),
    begin(ends) {
      const instance = begin(ends);
      return {
        instance,
        start: (onStarted) => void instance.start().then(() => onStarted(null), onStarted),
        end: (onEnded) => void shutDown(instance).then(onEnded),
      };
    },
  });
  let over: Promise<void> | null = null;
  const stop = (): Promise<void> => (over ??= new Promise((resolve) => supervisor.stop(resolve)));
  return {
    start: () =>
      new Promise((resolve, reject) =>
        supervisor.start((failure) => (failure === null ? resolve() : reject(failure))),
      ),
    async stopIntake() {
      void stop();
      await supervisor.present.instance.stopIntake();
    },
    async close() {
      await stop();
      await supervisor.present.instance.close();
    },
  };
}
