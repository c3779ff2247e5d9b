import type { NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

/** Longer than the interval at which an idle policy-engine shows that it works. */
const ENGINE_SILENCE_MS_MAX = 5_000;

/** Returns the peers that could vote now. A witness sends heartbeats even if its engine is down. */
export function workingPeers(report: Pick<MembershipReport, "peers"> | null): readonly NodeName[] {
  return (report?.peers ?? [])
    .filter(({ mutual }) => mutual)
    .filter(({ progress }) => (progress?.policyEngineAgeMs ?? Infinity) < ENGINE_SILENCE_MS_MAX)
    .map(({ node }) => node);
}
