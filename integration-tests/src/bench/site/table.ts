/** Renders the samples as a table, and compares them with the goals. */
import { median, ratioText, table } from "../table.ts";
import { type Figure, type Sample, type Selection, type System, tenthOf } from "./plan.ts";

const TITLES: Readonly<Record<Figure, string>> = {
  updateMs: "`resource update`",
  disableMs: "`resource disable`",
  logBytes: "log per edit, at most",
  loadMs: "load and start",
  elections: "elections in a load, at most",
  failoverMs: "fail over a fifth",
  dcFailoverMs: "fail over a fifth, from the DC",
  coldMs: "cold start",
  firstApplyMs: "first `apply` and start",
  sameApplyMs: "`apply` of the same file",
  checkMs: "`apply --check`",
  showAndTryMs: "`configure show` and a dry-run load",
  readinessMs: "`quorate readiness`",
  dcMegabytes: "peak memory of the DC's node",
};
const LOG_BYTES_MAX = 4_096;
/** One gigabyte, in units of 2^20 bytes. */
const DC_MEGABYTES_MAX = 1_024;

export function sampleText(sample: Sample): string {
  const { system, commit, targets, figure, unfinished } = sample;
  const note = unfinished === undefined ? "" : ` (${unfinished})`;
  return `${commit ?? system}, ${targets} targets: ${TITLES[figure]}: ${cellOf(sample)}${note}`;
}

export function renderTable(samples: readonly Sample[]): string {
  const rows = (Object.keys(TITLES) as Figure[]).flatMap((figure) =>
    sizesOf(samples).flatMap((size) => {
      const ours = summaryOf(samples, figure, size);
      const theirs = summaryOf(samples, figure, size, "pacemaker");
      if (ours === null && theirs === null) return [];
      return [[TITLES[figure], String(size), cellOf(ours), cellOf(theirs)]];
    }),
  );
  return table([["", "targets", "Quorate", "Pacemaker"], ...rows]);
}

/** Compares the checkout with one commit of `--against`. A bound has no ratio. */
export function renderComparison(all: readonly Sample[], commit: string): string {
  const samples = all.filter((one) => one.system !== "against" || one.commit === commit);
  const rows = (Object.keys(TITLES) as Figure[]).flatMap((figure) =>
    sizesOf(samples).flatMap((size) => {
      const base = summaryOf(samples, figure, size, "against");
      const ours = summaryOf(samples, figure, size);
      if (base === null || ours === null) return [];
      const isBound = base.unfinished !== undefined || ours.unfinished !== undefined;
      const ratio = isBound ? "unknown" : ratioText(ours.value, base.value);
      const cells = [base, ours].map((one) => cellOf(one) + rangeOf(runsOf(samples, one)));
      return [[TITLES[figure], String(size), ...cells, figure === "elections" ? "" : ratio]];
    }),
  );
  return table([["", "targets", commit, "Quorate", "ratio"], ...rows]);
}

/** Returns one line for each goal whose figures were measured. */
export function goalLines(
  samples: readonly Sample[],
  { targets, largest }: Pick<Selection, "targets" | "largest">,
): readonly string[] {
  const againstTenth = (figure: Figure, size: number, most: number): readonly string[] =>
    ratioLine(summaryOf(samples, figure, size), summaryOf(samples, figure, tenthOf(size)), most);
  const againstPeer = (figure: Figure, most: number): readonly string[] =>
    ratioLine(
      summaryOf(samples, figure, targets),
      summaryOf(samples, figure, targets, "pacemaker"),
      most,
    );
  const within = (figure: Figure, most: number): readonly string[] => {
    const values = samples
      .filter((one) => one.figure === figure && one.system === "quorate")
      .map(({ value }) => value);
    if (values.length === 0) return [];
    const verdict = Math.max(...values) <= most ? "met" : "MISSED";
    return [`${verdict}: ${TITLES[figure]}: ${Math.round(Math.max(...values))} (goal ${most})`];
  };
  return [
    ...(["updateMs", "disableMs"] as const).flatMap((figure) => [
      ...againstTenth(figure, targets, 2),
      ...againstPeer(figure, 1),
    ]),
    ...within("logBytes", LOG_BYTES_MAX),
    ...(["loadMs", "failoverMs", "coldMs"] as const).flatMap((one) => againstPeer(one, 0.5)),
    ...againstTenth("loadMs", largest, 12),
    ...ratioLine(
      summaryOf(samples, "checkMs", targets),
      summaryOf(samples, "showAndTryMs", targets),
      2,
    ),
    ...againstTenth("checkMs", largest, 12),
    ...within("elections", 0),
    ...within("dcMegabytes", DC_MEGABYTES_MAX),
  ];
}

/** A lower bound for `base` can prove a goal, but cannot disprove it. */
function ratioLine(ours: Sample | null, base: Sample | null, most: number): readonly string[] {
  if (ours === null || base === null) return [];
  const own = base.figure === ours.figure ? base.targets : TITLES[base.figure];
  const other = base.system === "pacemaker" ? "Pacemaker" : own;
  const title = `${TITLES[ours.figure]}, ${ours.targets} against ${other}`;
  if (ours.unfinished !== undefined) return [`MISSED: ${title}: not finished`];
  const ratio = ours.value / base.value;
  const isBound = base.unfinished !== undefined;
  const otherwise = isBound || base.isEased ? "UNKNOWN" : "MISSED";
  const text = `${isBound ? "under " : ""}${ratio.toFixed(2)} times (goal ${most})`;
  return [`${ratio <= most ? "met" : otherwise}: ${title}: ${text}`];
}

/** Returns the median of times, and the maximum of sizes. One unfinished run makes it a bound. */
function summaryOf(
  samples: readonly Sample[],
  figure: Figure,
  targets: number,
  system: System = "quorate",
): Sample | null {
  const same = runsOf(samples, { figure, targets, system });
  const weakest = same.find((one) => one.unfinished !== undefined) ?? same[0];
  if (weakest === undefined) return null;
  const values = same.map(({ value }) => value);
  const value = figure.endsWith("Ms") ? median(values) : Math.max(...values);
  return { ...weakest, value, isEased: same.some(({ isEased }) => isEased) };
}

function runsOf(
  samples: readonly Sample[],
  { figure, targets, system }: Pick<Sample, "figure" | "targets" | "system">,
): readonly Sample[] {
  return samples.filter(
    (one) => one.figure === figure && one.targets === targets && one.system === system,
  );
}

function sizesOf(samples: readonly Sample[]): readonly number[] {
  return [...new Set(samples.map(({ targets }) => targets))].toSorted((a, b) => a - b);
}

function rangeOf(runs: readonly Sample[]): string {
  const sorted = runs.toSorted((a, b) => a.value - b.value);
  return runs.length < 2 ? "" : ` (${cellOf(sorted[0]!)} - ${cellOf(sorted.at(-1)!)})`;
}

function cellOf(sample: Sample | null): string {
  if (sample === null) return "";
  const { figure, value, unfinished, isEased } = sample;
  if (figure === "elections") return String(value);
  if (figure === "logBytes") return `${value} bytes`;
  if (figure === "dcMegabytes") return `${Math.round(value)} MB`;
  const bound = unfinished === undefined ? "" : "more than ";
  return `${bound}${Number((value / 1_000).toPrecision(3))} s${isEased ? " (eased)" : ""}`;
}
