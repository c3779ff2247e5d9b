/** Formats numbers and times. Times are in the browser's time zone. */
import type { CibVersion } from "@quorate/client";

const INFINITE_SCORE = 1_000_000;
const ZONE = new Intl.DateTimeFormat("en", { timeZoneName: "shortOffset" });

export function durationText(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < 60_000) return `${Number((ms / 1_000).toPrecision(3))} s`;
  const seconds = Math.round(ms / 1_000);
  return `${Math.floor(seconds / 60)} min${seconds % 60 === 0 ? "" : ` ${seconds % 60} s`}`;
}

export function ageText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return "just now";
  if (minutes < 120) return `${minutes} min ago`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}

/** For example `2027-01-04 02:30:26 UTC+1`. */
export function timeText(atMs: number): string {
  const local = new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000);
  const zone = ZONE.formatToParts(atMs).find(({ type }) => type === "timeZoneName")!.value;
  const time = local.toISOString().slice(0, 19).replace("T", " ");
  return `${time} ${zone.replace("GMT", "UTC").replace(/\+0$/, "")}`;
}

/** Shows the blanks at the ends of a value. */
export function withVisibleEnds(value: string): string {
  return value.replaceAll(/^\s+|\s+$/g, (blanks) => "␣".repeat(blanks.length));
}

export function scoreText(score: number): string {
  const size = Math.abs(score) >= INFINITE_SCORE ? "INFINITY" : String(Math.abs(score));
  return score < 0 ? `−${size}` : size;
}

export function versionText({ adminEpoch, epoch }: CibVersion): string {
  return `${adminEpoch}.${epoch}`;
}

export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
