/** What the failover benchmark measured, as a table of at most 80 columns. */

/** Milliseconds since the node lost its power. */
export interface Failover {
  /** The others agree that it is lost. */
  readonly noticedMs: number;
  readonly orderedMs: number;
  /** Its power is off. */
  readonly offMs: number;
  /** The cluster rests on that. */
  readonly confirmedMs: number;
  readonly addressMs: number;
  readonly filesystemMs: number;
  /** The last resource runs: the failover is over. */
  readonly lastMs: number;
}

export interface ColdStart {
  /** From power on of all nodes until every resource runs. */
  readonly runningMs: number;
}

/** A node with its resources, when nothing happens: percent of a core. */
export interface AtRest {
  readonly daemonsPercent: number;
}

/** Of a node with its nats-server. */
export interface Memory {
  readonly megabytes: number;
}

/** A whole run of `quorate status -1`. */
export interface StatusCall {
  readonly tookMs: number;
}

export type Sample =
  | ({ readonly kind: "failover" } & Failover)
  | ({ readonly kind: "cold" } & ColdStart)
  | ({ readonly kind: "rest" } & AtRest)
  | ({ readonly kind: "memory" } & Memory)
  | ({ readonly kind: "status" } & StatusCall);

interface Row {
  readonly name: string;
  readonly digits?: number;
  readonly read: (sample: Sample) => number | null;
}

const PHASES: readonly (readonly [keyof Failover, string])[] = [
  ["noticedMs", "the others agree: lost"],
  ["orderedMs", "fencing ordered"],
  ["offMs", "its power is off"],
  ["confirmedMs", "fencing confirmed"],
  ["addressMs", "address runs"],
  ["filesystemMs", "file system mounted"],
  ["lastMs", "last resource runs"],
];

const ROWS: readonly Row[] = [
  ...PHASES.map(([key, name]) => ({
    name,
    read: (sample: Sample) => (sample.kind === "failover" ? sample[key] : null),
  })),
  {
    name: "cold start, all run",
    read: (sample) => (sample.kind === "cold" ? sample.runningMs : null),
  },
  {
    name: "at rest, % of a core",
    digits: 1,
    read: (sample) => (sample.kind === "rest" ? sample.daemonsPercent : null),
  },
];

const WIDTHS = [24, 20, 22, 7] as const;

/** `peer`: null when there is none to compare with. */
export function renderTable(ours: readonly Sample[], peer: readonly Sample[] | null): string {
  const head = [
    "ms, median (min-max)",
    "quorate",
    ...(peer === null ? [] : ["pacemaker", "ratio"]),
  ];
  const lines = ROWS.map(({ name, digits = 0, read }) => {
    const own = valuesOf(ours, read);
    if (peer === null) return [name, spread(own, digits)];
    const other = valuesOf(peer, read);
    const ratio = median(other) / median(own);
    return [
      name,
      spread(own, digits),
      spread(other, digits),
      Number.isNaN(ratio) ? "-" : ratio.toFixed(1),
    ];
  });
  return [head, ...lines].map(renderLine).join("\n");
}

function renderLine([name = "", ...cells]: readonly string[]): string {
  const padded = cells.map((cell, index) => cell.padStart(WIDTHS[index + 1]!));
  return [name.padEnd(WIDTHS[0]), ...padded].join("");
}

function valuesOf(samples: readonly Sample[], read: Row["read"]): number[] {
  return samples.flatMap((sample) => {
    const value = read(sample);
    return value === null || !Number.isFinite(value) ? [] : [value];
  });
}

function spread(values: readonly number[], digits: number): string {
  if (values.length === 0) return "-";
  const [middle, least, most] = [median(values), Math.min(...values), Math.max(...values)].map(
    (value) => value.toFixed(digits),
  );
  return `${middle} (${least}-${most})`;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  if (sorted.length === 0) return Number.NaN;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}
