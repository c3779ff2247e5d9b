/**
 * Metrics about near misses: the heartbeat gaps and scheduling delays that this node has recorded.
 * Pure.
 */
import { DELAY_CAUSES, type MembershipReport } from "@quorate/membership";
import { type MetricFamily, gauge } from "./metric-family.ts";

/**
 * Emits a series for every node and cause, even while its count is 0, so that the first near miss
 * shows as an increase.
 */
export function nearMissMetrics(
  report: Pick<MembershipReport, "node" | "peers" | "nearMisses"> | null,
  toleranceMs: number,
): readonly MetricFamily[] {
  const longestSeconds = (node: string, cause: string): number => {
    const misses = report?.nearMisses?.filter((one) => one.node === node && one.cause === cause);
    return Math.max(0, ...(misses ?? []).map(({ durationMs }) => durationMs / 1_000));
  };
  const ownCauses = DELAY_CAUSES.filter((cause) => cause !== "network");
  return [
    gauge("quorate_pause_tolerance_seconds", "The cluster property pause-tolerance; 0 if unset", [
      [{}, toleranceMs / 1_000],
    ]),
    gauge(
      "quorate_longest_silence_seconds",
      "Longest recorded silence of the peer in the last 24 hours, by likely cause",
      (report?.peers ?? []).flatMap(({ node: peer }) =>
        DELAY_CAUSES.map((cause) => [{ peer, cause }, longestSeconds(peer, cause)] as const),
      ),
    ),
    gauge(
      "quorate_longest_scheduling_delay_seconds",
      "Longest recorded time in the last 24 hours in which membership did not run, by likely cause",
      report === null
        ? []
        : ownCauses.map((cause) => [{ cause }, longestSeconds(report.node, cause)]),
    ),
  ];
}
