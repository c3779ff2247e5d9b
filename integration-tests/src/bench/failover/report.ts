/** Turns the samples of the failover benchmark into medians, ratios and goals. */
import { median } from "../median.ts";
import { JUST_ABOVE, JUST_BELOW, type PauseLimit, pauseLimit } from "./pause-search.ts";
import {
  POWER_LOSS,
  type Phases,
  type Sample,
  type Scenario,
  TWO_NODE_POWER_LOSS,
  isSameScenario,
  scenarioTitle,
} from "./samples.ts";
import type { System } from "./schedule.ts";

export type Samples = Readonly<Record<System, readonly Sample[]>>;

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly count: number;
}

/**
 * One row of the report, with the results of each system, or null for a system that was not
 * measured.
 */
export interface Row extends Readonly<Record<System, Spread | null>> {
  readonly title: string;
  readonly unit: "ms" | "%";
  /** Quorate's median divided by the median of each other system. */
  readonly ratios: Readonly<Record<"against" | "pacemaker", number | null>>;
}

export interface Goal {
  readonly title: string;
  readonly unit: "ms" | "ratio";
  readonly value: number | null;
  readonly limit: number;
  /** True if the goal is met. Null if a figure that the goal needs was not measured. */
  readonly met: boolean | null;
}

export interface PauseRow extends PauseLimit {
  readonly system: System;
  /**
   * True if a node survived a pause just below the tolerance, and was fenced after a pause just
   * above the tolerance.
   */
  readonly verified: boolean;
}

export interface Report {
  readonly toleranceMs: number;
  /** The commit given with `--against`. */
  readonly commit: string | null;
  readonly pauses: readonly PauseRow[];
  readonly failovers: readonly Row[];
  /**
   * The steps of a failover after a node other than the DC loses power, with the quick fence
   * device.
   */
  readonly phases: readonly Row[];
  readonly others: readonly Row[];
  readonly goals: readonly Goal[];
  readonly errors: readonly string[];
}

/**
 * The failover scenarios. The slow fence device adds the same delay whichever node fails, so no
 * scenario combines that device with a failure of the DC.
 */
export const SCENARIOS: readonly Scenario[] = (["power-loss", "frozen"] as const).flatMap(
  (fault): Scenario[] => [
    { fault, device: "quick", victim: "non-dc" },
    { fault, device: "quick", victim: "dc" },
    { fault, device: "slow", victim: "non-dc" },
  ],
);

const PHASES: readonly (readonly [keyof Phases, string])[] = [
  ["noticedMs", "node declared lost"],
  ["orderedMs", "fencing ordered"],
  ["confirmedMs", "fencing confirmed"],
  ["addressMs", "address started"],
  ["filesystemMs", "file system mounted"],
];
const SYSTEMS: readonly System[] = ["quorate", "against", "pacemaker"];
const RATIO_TO_COMMIT_MAX = 1.2;
const RATIO_TO_PACEMAKER_MAX = 0.15;
const RATIO_TO_FIVE_NODES_MAX = 1.5;
const BEYOND_TOLERANCE_MS_MAX = 1_000;

export function makeReport(
  samples: Samples,
  { toleranceMs, commit }: Pick<Report, "toleranceMs" | "commit">,
): Report {
  const phaseRow = (title: string, scenario: Scenario, phase: keyof Phases): Row =>
    rowOf(samples, { title, unit: "ms" }, (sample) =>
      sample.kind === "failover" && isSameScenario(sample, scenario) ? sample[phase] : null,
    );
  const failovers = SCENARIOS.map((scenario) => ({
    scenario,
    row: phaseRow(scenarioTitle(scenario), scenario, "lastMs"),
  })).filter(({ row }) => isMeasured(row));
  const pair = phaseRow(scenarioTitle(TWO_NODE_POWER_LOSS), TWO_NODE_POWER_LOSS, "lastMs");
  return {
    toleranceMs,
    commit,
    pauses: SYSTEMS.flatMap((system) => pauseRows(system, samples[system], toleranceMs)),
    failovers: [...failovers.map(({ row }) => row), ...[pair].filter(isMeasured)],
    phases: PHASES.map(([phase, title]) => phaseRow(title, POWER_LOSS, phase)).filter(isMeasured),
    others: [
      rowOf(samples, { title: "cold start", unit: "ms" }, (sample) =>
        sample.kind === "cold" ? sample.runningMs : null,
      ),
      rowOf(samples, { title: "idle node, % of a core", unit: "%" }, (sample) =>
        sample.kind === "rest" ? sample.daemonsPercent : null,
      ),
    ].filter(isMeasured),
    goals: [
      ...failovers.flatMap(({ scenario, row }) => goalsOf(scenario, row, { toleranceMs, commit })),
      ...twoNodeGoals(pair.quorate, phaseRow("", POWER_LOSS, "lastMs").quorate),
    ],
    errors: SYSTEMS.flatMap((system) =>
      samples[system].flatMap((sample) =>
        sample.kind === "error" ? [`${systemName(system, commit)}: ${sample.message}`] : [],
      ),
    ),
  };
}

export function systemName(system: System, commit: string | null): string {
  return system === "against" ? (commit ?? system) : system;
}

function rowOf(
  samples: Samples,
  head: Pick<Row, "title" | "unit">,
  read: (sample: Sample) => number | null,
): Row {
  const spreadOf = (system: System): Spread | null => {
    const values = samples[system].map(read).filter((value) => value !== null);
    if (values.length === 0) return null;
    const [min, max] = [Math.min(...values), Math.max(...values)];
    return { median: median(values), min, max, count: values.length };
  };
  const quorate = spreadOf("quorate");
  const against = spreadOf("against");
  const pacemaker = spreadOf("pacemaker");
  const ratioTo = (other: Spread | null): number | null =>
    quorate === null || other === null ? null : quorate.median / other.median;
  const ratios = { against: ratioTo(against), pacemaker: ratioTo(pacemaker) };
  return { ...head, quorate, against, pacemaker, ratios };
}

function isMeasured(row: Row): boolean {
  return SYSTEMS.some((system) => row[system] !== null);
}

function pauseRows(system: System, samples: readonly Sample[], toleranceMs: number): PauseRow[] {
  const pauses = samples.filter((sample) => sample.kind === "pause");
  if (pauses.length === 0) return [];
  const limit = pauseLimit(pauses);
  const verified =
    (limit.survivedMs ?? 0) >= Math.round(toleranceMs * JUST_BELOW) &&
    (limit.fencedMs ?? Number.POSITIVE_INFINITY) <= Math.round(toleranceMs * JUST_ABOVE);
  return [{ system, ...limit, verified }];
}

/** Goals apply to medians, and only to failovers with the quick fence device. */
function goalsOf(
  { fault, device }: Scenario,
  { title, quorate, ratios }: Row,
  { toleranceMs, commit }: Pick<Report, "toleranceMs" | "commit">,
): Goal[] {
  if (device !== "quick") return [];
  if (fault === "frozen") {
    const limit = toleranceMs + BEYOND_TOLERANCE_MS_MAX;
    return [judge({ title, unit: "ms", value: quorate?.median ?? null, limit })];
  }
  const ratioGoal = (other: string, value: number | null, limit: number): Goal =>
    judge({ title: `${title}: ratio to ${other}`, unit: "ratio", value, limit });
  return [
    ...(commit === null ? [] : [ratioGoal(commit, ratios.against, RATIO_TO_COMMIT_MAX)]),
    ratioGoal("pacemaker", ratios.pacemaker, RATIO_TO_PACEMAKER_MAX),
  ];
}

function twoNodeGoals(two: Spread | null, five: Spread | null): Goal[] {
  if (two === null) return [];
  const value = five === null ? null : two.median / five.median;
  const title = "power loss, two nodes: ratio to five";
  return [judge({ title, unit: "ratio", value, limit: RATIO_TO_FIVE_NODES_MAX })];
}

function judge(goal: Omit<Goal, "met">): Goal {
  return { ...goal, met: goal.value === null ? null : goal.value <= goal.limit };
}
