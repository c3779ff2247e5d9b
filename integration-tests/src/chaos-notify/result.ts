/** Formats the result of `npm run chaos:notify` as a table of at most 80 columns. Pure. */
import type { Finding } from "./check-delivered-events.ts";

export interface RecipientResult {
  readonly name: string;
  readonly finding: Finding;
}

export interface NotifyResult {
  readonly seed: number;
  readonly faults: number;
  /** The number of events that the cluster committed. */
  readonly events: number;
  /** The events that the cluster acknowledged but that are missing from every node. */
  readonly lost: readonly string[];
  readonly recipients: readonly RecipientResult[];
}

/** The allowed number of duplicates, in percent of the delivered events. */
export const DUPLICATES_MAX = 1;

const NAME_WIDTH = 20;
const CELL_WIDTH = 10;
const SHOWN_MAX = 3;

export function renderResult({ seed, faults, events, recipients }: NotifyResult): string {
  const rows = recipients.map(({ name, finding }) =>
    row(name, [
      finding.events,
      finding.missing.length,
      finding.early.length,
      finding.unknown.length,
      finding.duplicates,
      (finding.slowestMs / 1_000).toFixed(1),
    ]),
  );
  return [
    `seed ${seed}: ${events} events, ${faults} faults`,
    row("", ["events", "missing", "early", "unknown", "repeated", "latest, s"]),
    ...rows,
  ].join("\n");
}

/** Describes each violation in the result. */
export function violationsOf({ lost, recipients }: NotifyResult): readonly string[] {
  const flaws = recipients.flatMap(({ name, finding }) => [
    ...listed(`${name} did not get`, finding.missing),
    ...listed(`${name} got out of order:`, finding.early),
    ...listed(`${name} got events that were never raised:`, finding.unknown),
  ]);
  const sum = (read: (finding: Finding) => number): number =>
    recipients.reduce((all, { finding }) => all + read(finding), 0);
  const duplicates = sum((finding) => finding.duplicates);
  const percent =
    (100 * duplicates) /
    Math.max(
      1,
      sum((finding) => finding.events),
    );
  const repeated = `${percent.toFixed(1)} % were duplicates; the limit is ${DUPLICATES_MAX} %`;
  return [
    ...listed("acknowledged but not in the log:", lost),
    ...flaws,
    ...(percent > DUPLICATES_MAX ? [repeated] : []),
  ];
}

function listed(what: string, ids: readonly string[]): readonly string[] {
  if (ids.length === 0) return [];
  const more = ids.length > SHOWN_MAX ? ` and ${ids.length - SHOWN_MAX} more` : "";
  return [`${what} ${ids.slice(0, SHOWN_MAX).join(", ")}${more}`];
}

function row(name: string, cells: readonly (number | string)[]): string {
  const padded = cells.map((cell) => String(cell).padStart(CELL_WIDTH)).join("");
  return `${name.padEnd(NAME_WIDTH)}${padded}`;
}
