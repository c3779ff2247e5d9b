import { setImmediate as nextTurn } from "node:timers/promises";
import type { Steps } from "@quorate/core";

/** Leaves a turn to the policy loop between two slices. The first slice runs at once. */
export async function runInSlices<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
}
