/**
 * Checks clock skew between nodes. The cluster's safety does not depend on synchronised clocks, but
 * logs, date rules and credentials do. The reported skew excludes the measurement error of half a
 * round trip.
 */
import { installCommand } from "@quorate/core";
import { type Fault, error, warning } from "./fault.ts";
import type { Site } from "./preflight-input.ts";

/** Above this clock skew, the order of events in the logs of two nodes is ambiguous. */
const LOGS_MS = 1_000;
/** Above this clock skew, short-lived tokens may be rejected. */
const TOKENS_MS = 60_000;
/**
 * Above this clock skew, certificates may be rejected, because they are backdated by only one day.
 */
const CERTIFICATES_MS = 86_400_000;

export function checkClocks({ nodes, newcomer }: Site): readonly Fault[] {
  const known = nodes.flatMap(({ node, facts, clock }) =>
    clock === null ? [] : [{ node, facts, ...clock }],
  );
  const members = known.filter(({ node }) => node !== newcomer);
  // Compare each clock with the median clock, so that one wrong clock does not make the other
  // clocks look wrong.
  const sorted = members.toSorted((a, b) => a.aheadMs - b.aheadMs);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)];
  if (middle === undefined) return [];
  return known.flatMap(({ node, facts, aheadMs, uncertaintyMs }) => {
    const difference = aheadMs - middle.aheadMs;
    const certain = Math.abs(difference) - uncertaintyMs - middle.uncertaintyMs;
    if (certain < LOGS_MS) return [];
    const way = difference > 0 ? "ahead of" : "behind";
    const text = `its clock is ${spanText(certain)} ${way} that of ${middle.node}: ${effect(certain)}`;
    const install = installCommand(facts?.family ?? "debian", "chrony");
    const remedy = `synchronise the clocks on all nodes: ${install}, then chronyc makestep`;
    return (certain < TOKENS_MS ? warning : error)(node, text, remedy);
  });
}

/** Summarises the overall skew. Returns null if fewer than two clocks were read. */
export function clocksText({ nodes }: Site): string | null {
  const clocks = nodes.flatMap(({ clock }) => clock ?? []);
  if (clocks.length < 2) return null;
  const ends = clocks.flatMap(({ aheadMs, uncertaintyMs: half }) => [
    aheadMs - half,
    aheadMs + half,
  ]);
  return `less than ${Math.ceil(Math.max(...ends) - Math.min(...ends)) || 1} ms apart`;
}

function effect(ms: number): string {
  if (ms >= CERTIFICATES_MS) return "certificates and tokens from other nodes may be rejected";
  if (ms >= TOKENS_MS)
    return "tokens from other nodes may be rejected, and log timestamps will not line up";
  return "log and event timestamps will not line up";
}

/** Formats a duration, rounding down so that the skew is never overstated. */
export function spanText(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 10) return `${Math.floor(seconds * 10) / 10} s`;
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} minutes`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3_600)} hours`;
  return `${Math.floor(seconds / 86_400)} days`;
}
