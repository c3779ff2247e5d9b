/** How long a deletion waits for its resources to stop. Clients and nodes must agree on it. */

/** Clients of every version, and the console, wait 120 s for an answer. */
const DEFAULT_SECONDS = 100;
const SECONDS_MAX = 86_400;

export function stopWaitSeconds(asked: number = DEFAULT_SECONDS): number {
  return Math.min(asked, SECONDS_MAX);
}
