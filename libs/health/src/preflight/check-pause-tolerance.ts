/**
 * Recommends a `pause-tolerance` for a platform. The recommendation does not count as a warning.
 */
import { type Fault, note } from "./fault.ts";
import { type Platform, type PlatformKind, platformText } from "./platform.ts";
import type { Site } from "./preflight-input.ts";

/** In the order of increasing pauses. */
const TOLERANCES: Readonly<Record<PlatformKind, string>> = {
  hardware: "3s",
  container: "10s",
  vm: "10s",
  cloud: "30s",
};

/** Returns the recommended property value, such as `10s`. */
export function recommendedPauseTolerance({ kind }: Platform): string {
  return TOLERANCES[kind];
}

export interface PauseAdvice {
  readonly text: string;
  readonly remedy: string;
}

/**
 * Returns advice for a cluster that has not set `pause-tolerance`, or null on physical hardware.
 */
export function pauseAdvice(node: string, platform: Platform): PauseAdvice | null {
  if (platform.kind === "hardware") return null;
  const command = `quorate property set pause-tolerance=${recommendedPauseTolerance(platform)}`;
  return {
    text:
      `pause-tolerance is not set, and ${node} runs ${platformText(platform)}: ` +
      "a short pause, such as a snapshot or a live migration, can get a node fenced",
    remedy: `\`${command}\` (0 keeps the current timing and hides this note)`,
  };
}

/**
 * Recommends a `pause-tolerance`, based on the node whose platform needs the longest one. The
 * finding's level is `ok`, so the exit code stays 0.
 */
export function* checkPauses({ reported, hasPauseTolerance }: Site): Iterable<Fault> {
  if (hasPauseTolerance !== false) return;
  const rank = ({ kind }: Platform): number => Object.keys(TOLERANCES).indexOf(kind);
  const [worst] = reported
    .flatMap(({ node, platform }) => (platform ? [{ node, platform }] : []))
    .toSorted((a, b) => rank(b.platform) - rank(a.platform));
  const advice = worst === undefined ? null : pauseAdvice(worst.node, worst.platform);
  if (advice !== null) yield note(null, advice.text, `run ${advice.remedy}`);
}
