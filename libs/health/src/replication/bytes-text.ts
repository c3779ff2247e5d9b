/** Formats an amount of a database's data. */

const UNITS = ["bytes", "kB", "MB", "GB", "TB"] as const;

/** Rounds to two digits. */
export function bytesText(bytes: number): string {
  const rounded = Number(bytes.toPrecision(2));
  const power = Math.min(Math.floor(Math.log10(Math.max(rounded, 1)) / 3), UNITS.length - 1);
  return `${rounded / 1000 ** power} ${UNITS[power]}`;
}
