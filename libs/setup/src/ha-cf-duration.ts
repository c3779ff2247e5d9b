/** Parses ha.cf durations: a number with an optional unit, seconds by default. */

const UNITS: Readonly<Record<string, number>> = {
  us: 0.001,
  usec: 0.001,
  ms: 1,
  msec: 1,
  "": 1_000,
  s: 1_000,
  sec: 1_000,
  m: 60_000,
  min: 60_000,
};

/** Returns the duration in milliseconds, or null if the text is not a duration. */
export function parseHeartbeatTime(text: string): number | null {
  const [, number = "", unit = ""] = /^(\d+(?:\.\d*)?|\.\d+)\s*([a-z]*)$/i.exec(text) ?? [];
  const factor = Object.hasOwn(UNITS, unit.toLowerCase()) ? UNITS[unit.toLowerCase()] : undefined;
  return number === "" || factor === undefined ? null : Math.round(Number(number) * factor);
}

/** Formats a duration, for example as `600 ms` or `10 s`. */
export function timeText(ms: number): string {
  return ms >= 1_000 && ms % 100 === 0 ? `${ms / 1_000} s` : `${ms} ms`;
}
