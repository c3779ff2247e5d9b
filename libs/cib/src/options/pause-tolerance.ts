/**
 * Validates the cluster property `pause-tolerance`. The value is validated when the CIB
 * is changed and by `cib verify`. A stored CIB is loaded even if its value is invalid.
 */
import type { Issue } from "@quorate/core";
import { liveIssue } from "../check/issue-for-element.ts";
import type { XmlElement } from "../types.ts";
import { readIntervalMs } from "../values.ts";
import { attribute, child, descendants } from "../xml/element.ts";

export const PAUSE_TOLERANCE_MS_MAX = 600_000;
const NAME = "pause-tolerance";
/**
 * The largest value that is accepted without a unit, and read as seconds. A larger number was
 * probably meant as milliseconds, as in corosync.conf.
 */
const BARE_SECONDS_MAX = 60;
/**
 * The accepted time formats. This is stricter than the general time parser, which drops fractions
 * and would read `0.5s` as 0.
 */
const TIME = /^(?:\d+ ?(?:ms|msec|s|sec|m|min|h|hr)?|PT(?:\d+[HMS])+)$/i;

/** Returns why the value is refused, or null if it is valid. */
export function pauseToleranceProblem(value: string): string | null {
  if (/^-\d/.test(value)) return "must not be negative; 0 turns the tolerance off";
  if (/^\d*[.,]\d/.test(value)) return "must be a whole number; for 1.5 seconds write 1500ms";
  const ms = TIME.test(value) ? readIntervalMs(value) : null;
  if (ms === null) return "expected a time such as 10s, 1500ms or 2min";
  if (/^\d+$/.test(value) && ms > BARE_SECONDS_MAX * 1_000) {
    return "a number without a unit means seconds; add the unit (ms, s or min), up to 10min";
  }
  if (ms <= PAUSE_TOLERANCE_MS_MAX) return null;
  return "must be at most 10min; announce a longer pause with `quorate node expect-pause`";
}

/** Returns an error for each invalid `pause-tolerance` value in the document, in document order. */
export function pauseToleranceErrors(root: XmlElement): Issue[] {
  const options = child(child(root, "configuration") ?? root, "crm_config");
  return [...(options === null ? [] : descendants(options))].flatMap((pair) => {
    const value = attribute(pair, "value");
    if (attribute(pair, "name") !== NAME || value === null) return [];
    const problem = value.toLowerCase() === "#default" ? null : pauseToleranceProblem(value);
    if (problem === null) return [];
    return [liveIssue("error", pair, `${NAME}=${JSON.stringify(value.slice(0, 60))}: ${problem}`)];
  });
}

/** Formats a duration as a value of `pause-tolerance`, such as `30s` or `8030ms`. */
export function pauseToleranceText(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
}
