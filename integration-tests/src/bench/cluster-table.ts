/** The results of `npm run bench -- cluster`, as data and as a table of at most 80 columns. */
import {
  FIGURES,
  FIGURE_NAMES,
  type Figure,
  type FigureName,
  type Value,
} from "./cluster-metric-definitions.ts";
import { spreadText, summarize, table } from "./table.ts";

export interface Side {
  readonly median: number;
  readonly least: number;
  readonly most: number;
  readonly count: number;
}

export interface Line {
  readonly figure: FigureName;
  readonly title: string;
  /**
   * The results for Quorate (`ours`) and Pacemaker (`peer`); null for a system that was not
   * measured.
   */
  readonly ours: Side | null;
  readonly peer: Side | null;
  /**
   * True if the goal is met. Null if there is no goal, or if a measurement that the goal needs is
   * missing.
   */
  readonly isMet: boolean | null;
}

/** Returns a line for each figure that was measured, in the order of `FIGURES`. */
export function linesOf(ours: readonly Value[], peer: readonly Value[]): readonly Line[] {
  return FIGURE_NAMES.flatMap((figure) => {
    const sides = { ours: sideOf(figure, ours), peer: sideOf(figure, peer) };
    if (sides.ours === null && sides.peer === null) return [];
    const { title }: Figure = FIGURES[figure];
    return [{ figure, title: title.trim(), ...sides, isMet: isMet(figure, sides) }];
  });
}

export function renderLines(lines: readonly Line[]): string {
  return table([["median (least-most)", "quorate", "pacemaker", "goal"], ...lines.map(cellsOf)]);
}

function cellsOf({ figure, ours, peer, isMet: met }: Line): readonly string[] {
  const { title, digits = 0 }: Figure = FIGURES[figure];
  const goal = `${goalText(figure)}${met === false ? "!" : " "}`;
  return [title, spread(ours, digits), spread(peer, digits), goal];
}

function sideOf(figure: FigureName, values: readonly Value[]): Side | null {
  const found = values
    .filter((one) => one.figure === figure && Number.isFinite(one.value))
    .map(({ value }) => value);
  if (found.length === 0) return null;
  const { min: least, max: most, ...rest } = summarize(found);
  return { ...rest, least, most };
}

function isMet(figure: FigureName, { ours, peer }: Pick<Line, "ours" | "peer">): boolean | null {
  const { goal }: Figure = FIGURES[figure];
  if (goal === undefined || ours === null) return null;
  const whole = goal.ofPeer === true ? peer?.median : 1;
  if (whole === undefined) return null;
  const { most = Number.POSITIVE_INFINITY, least = 0 } = goal;
  return ours.median <= most * whole && ours.median >= least;
}

function goalText(figure: FigureName): string {
  const { goal }: Figure = FIGURES[figure];
  if (goal === undefined) return "";
  const { most, least, ofPeer = false } = goal;
  if (most === undefined) return `>= ${least}`;
  return `<= ${ofPeer ? `${most} x` : most}`;
}

function spread(side: Side | null, digits: number): string {
  return spreadText(side === null ? [] : { ...side, min: side.least, max: side.most }, digits);
}
