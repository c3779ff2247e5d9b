/**
 * Defines the results of `npm run bench -- cluster`. A row is a measurement that `--rows` can
 * select, and a figure is one number that a row reports.
 */

/** An upper or lower bound for a figure. */
export interface Goal {
  readonly most?: number;
  readonly least?: number;
  /** If true, the upper bound (`most`) is a fraction of Pacemaker's result in the same run. */
  readonly ofPeer?: boolean;
}

export interface Figure {
  /** The row that the figure belongs to, as selected with `--rows`. */
  readonly row: string;
  readonly title: string;
  readonly digits?: number;
  readonly goal?: Goal;
}

const CPU: Pick<Figure, "digits" | "goal"> = { digits: 2, goal: { most: 2, ofPeer: true } };

export const FIGURES = {
  crash: { row: "crash", title: "crash: all runs again, ms", goal: { most: 900 } },
  noticed: { row: "crash", title: "  the loss is noticed", goal: { most: 500 } },
  fenced: { row: "crash", title: "  ... confirmed as off", goal: { most: 80 } },
  started: { row: "crash", title: "  ... address, disk, server", goal: { most: 300 } },
  cold: { row: "cold", title: "cold start: all runs, ms", goal: { most: 10_000 } },
  servicesCpu: { row: "installed", title: "idle node: % of a core", ...CPU },
  servicesClientCpu: { row: "installed", title: "  ... with a client", ...CPU },
  servicesMemory: { row: "installed", title: "  ... memory, MB", goal: { most: 200 } },
  servicesClientMemory: { row: "installed", title: "  ... with a client", goal: { most: 200 } },
  servicesAnonymous: { row: "installed", title: "  ... of which anonymous" },
  singleCpu: { row: "installed", title: "as one process: % of a core", ...CPU },
  singleClientCpu: { row: "installed", title: "  ... with a client", ...CPU },
  singleMemory: { row: "installed", title: "  ... memory, MB", goal: { most: 1, ofPeer: true } },
  singleClientMemory: {
    row: "installed",
    title: "  ... with a client",
    goal: { most: 1, ofPeer: true },
  },
  singleAnonymous: { row: "installed", title: "  ... of which anonymous" },
  grown: {
    row: "lasting",
    title: "65,000 changes: memory, times",
    digits: 2,
    goal: { most: 1.3 },
  },
  pace: { row: "lasting", title: "  ... pace, last to first", digits: 2, goal: { least: 1 } },
  change: { row: "change", title: "a change of the CIB, ms", digits: 1, goal: { most: 8 } },
  slowChange: { row: "change", title: "  ... 99 of 100 within", digits: 1, goal: { most: 25 } },
  writers: { row: "writers", title: "changes/s, 32 writers", goal: { least: 1_000 } },
  status: { row: "status", title: "quorate status -1, ms", goal: { most: 150 } },
  simulate: {
    row: "simulate",
    title: "simulate 16 x 1,000, CPU ms",
    goal: { most: 0.3, ofPeer: true },
  },
  dummies: { row: "dummies", title: "500 Dummy resources run, s", digits: 1, goal: { most: 25 } },
  sixteen: { row: "sixteen", title: "1 of 16 at rest, % of a core", digits: 1 },
  sixteenCrash: { row: "sixteen", title: "  ... crash: all runs, ms" },
  many: { row: "many", title: "1 of 64 at rest, % of a core", digits: 1 },
  manyRatio: { row: "many", title: "  ... times that of 1 of 5", digits: 2, goal: { most: 1.5 } },
  manyLeads: { row: "many", title: "  ... while it is the DC", digits: 1 },
  manyLeadsRatio: { row: "many", title: "  ... times the DC of 5", digits: 2, goal: { most: 3 } },
  manyLost: { row: "many", title: "  ... it tells of a loss, ms" },
} as const satisfies Readonly<Record<string, Figure>>;

export type FigureName = keyof typeof FIGURES;
export type RowName = (typeof FIGURES)[FigureName]["row"];

export const FIGURE_NAMES: readonly FigureName[] = Object.keys(FIGURES) as FigureName[];
export const ROW_NAMES: readonly RowName[] = [
  ...new Set(FIGURE_NAMES.map((name) => FIGURES[name].row)),
];

/** One measured value of a figure. */
export interface Value {
  readonly figure: FigureName;
  readonly value: number;
}
