/** The simulated watches of an executor: they report crashed resources, late, and false alarms. */
import type { Prng } from "@quorate/core";
import type { WatchListener, WatchPort } from "@quorate/executor";
import type { Agents } from "./agents.ts";
import type { Process } from "./process.ts";

const DELAY_MS_MAX = 20;
/** The longest time between two false events of one executor. */
const FALSE_EVENT_MS_MAX = 8_000;

export function simulateWatches(
  agents: Agents,
  process: Process,
  prng: Prng,
  hasFalseEvents: boolean,
): WatchPort {
  const listeners = new Map<string, WatchListener>();
  /** Keeps ended watches too, because an event can still be on its way. */
  const known = new Map<string, WatchListener>();
  agents.onLoss = (resource) => {
    const listener = listeners.get(resource);
    process.after(prng.below(DELAY_MS_MAX), () => listener?.onEvent("process 4711 exited"));
  };
  const raiseFalseEvent = (): void => {
    if (known.size > 0) [...known.values()][prng.below(known.size)]?.onEvent("process 1 exited");
    process.after(prng.below(FALSE_EVENT_MS_MAX), raiseFalseEvent);
  };
  if (hasFalseEvents) raiseFalseEvent();
  return {
    watch(resource, _targets, listener) {
      listeners.delete(resource);
      known.set(resource, listener);
      process.after(prng.below(DELAY_MS_MAX), () => {
        if (known.get(resource) === listener) listeners.set(resource, listener);
        listener.onReady();
      });
    },
    unwatch: (resource) => void listeners.delete(resource),
  };
}
