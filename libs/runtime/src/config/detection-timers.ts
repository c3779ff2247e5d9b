import type { QuorateConfig } from "./config-schema.ts";

/** The settings that determine how soon a lost node is detected. */
export function detectionTimers({ membership, policyEngine }: QuorateConfig): {
  readonly deadTimeMs: number;
  readonly beatIntervalMs: number;
  readonly electionMs: number;
} {
  const { deadTimeMs, beatIntervalMs } = membership;
  // Use the longest election timeout, which is twice the configured value.
  const electionMs = 2 * policyEngine.electionTicks * policyEngine.tickMs;
  return { deadTimeMs, beatIntervalMs, electionMs };
}
