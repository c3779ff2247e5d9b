/** Teardown steps, collected while machines are being set up. */
import { reasonOf } from "@quorate/core";

export type Cleanups = (() => Promise<void> | void)[];

/**
 * Empties the list and runs its steps in reverse order. If a step fails, the error is logged and
 * the remaining steps still run.
 */
export async function runCleanups(cleanups: Cleanups): Promise<void> {
  for (const cleanup of cleanups.splice(0).toReversed()) {
    try {
      await cleanup();
    } catch (error) {
      process.stderr.write(`cleaning up: ${reasonOf(error)}\n`);
    }
  }
}
