/** What the benchmark asks of one cluster, and the samples that it gets back. */

export const NODES = 5;
/** `readiness` and `dc` are single measures of `growth`, at the size of `--targets`. */
export const ROWS = [
  "load",
  "edit",
  "failover",
  "cold",
  "growth",
  "apply",
  "playbook",
  "readiness",
  "dc",
] as const;
export type Row = (typeof ROWS)[number];
const COMPARED_ROWS: readonly Row[] = ["load", "edit", "failover", "cold"];
export const DEFAULT_ROWS: readonly Row[] = [...COMPARED_ROWS, "growth", "apply", "playbook"];
/** `against` is Quorate at a commit of `--against`. */
export type System = "quorate" | "against" | "pacemaker";

/** Every cluster loads its targets, whatever its rows are. */
export interface Plan {
  readonly system: System;
  /** Only for `against`. */
  readonly commit?: string | undefined;
  readonly targets: number;
  readonly rows: readonly Row[];
  /** The time after which a measurement is given up. */
  readonly limitMs: number;
  /**
   * For a manager that could not start all targets in time. It then gets less work: the failover
   * with only the victim's targets, and the edits with all targets configured but none started.
   */
  readonly isEased: boolean;
  /** How often the cluster repeats its readiness, its failovers and its cold start. */
  readonly repeats: number;
  /** If true, all machines share one core from the load on. */
  readonly isOnOneCore: boolean;
}

export type Figure =
  | "loadMs"
  | "elections"
  | "updateMs"
  | "disableMs"
  | "logBytes"
  | "failoverMs"
  | "dcFailoverMs"
  | "firstApplyMs"
  | "sameApplyMs"
  | "checkMs"
  | "showAndTryMs"
  | "coldMs"
  | "readinessMs"
  | "dcMegabytes";

export interface Measured {
  readonly value: number;
  /** Set if the limit ended the measurement: how far the cluster had got. */
  readonly unfinished?: string;
}

export interface Sample extends Measured, Pick<Plan, "system" | "commit" | "targets" | "isEased"> {
  readonly figure: Figure;
}

export interface Selection extends Pick<Plan, "repeats" | "isOnOneCore"> {
  readonly rows: readonly Row[];
  /** The size that is compared with Pacemaker. Edits are also compared with a tenth of it. */
  readonly targets: number;
  /** The size of the row `growth`, which is compared with a tenth of it. */
  readonly largest: number;
  readonly limitMs: number;
  readonly withPeer: boolean;
  /** If false, edits are not compared with a tenth of `targets`. */
  readonly withTenth: boolean;
  /** The short hashes of `--against`. */
  readonly commits: readonly string[];
}

export function tenthOf(targets: number): number {
  return Math.round(targets / 10);
}

/** The commits and the checkout take turns to go first, so that a drift favours none. */
export function plansOf(selection: Selection, run: number): readonly Plan[] {
  const { rows, targets, largest, limitMs, withPeer, withTenth, commits } = selection;
  const { repeats, isOnOneCore } = selection;
  const plan = (system: System, size: number, its: readonly Row[]): Plan => {
    const selected = its.filter((row) => rows.includes(row));
    return {
      system,
      targets: size,
      rows: selected,
      limitMs: limitMs * Math.max(1, size / targets),
      isEased: false,
      repeats,
      isOnOneCore,
    };
  };
  const ofGrowth = rows.includes("growth")
    ? [plan("quorate", tenthOf(largest), ["growth"]), plan("quorate", largest, ["growth", "edit"])]
    : [];
  // Commits before 0.7.0 have no `apply`
  const sizes = rows.includes("apply") ? new Set([tenthOf(largest), targets, largest]) : [];
  const ofApply = [...sizes].map((size) => plan("quorate", size, ["apply"]));
  const withCommits = (ours: Plan): readonly Plan[] => {
    if (ours.system !== "quorate") return [ours];
    const all = [...commits.map((commit): Plan => ({ ...ours, system: "against", commit })), ours];
    return all.map((_, at) => all[(at + run) % all.length]!);
  };
  return [
    plan("quorate", tenthOf(targets), withTenth ? ["edit"] : []),
    plan("quorate", targets, [...COMPARED_ROWS, "readiness", "dc"]),
    plan("pacemaker", targets, withPeer ? COMPARED_ROWS : []),
    ...ofGrowth,
    plan("quorate", targets, ["playbook"]),
  ]
    .filter((one) => one.rows.length > 0)
    .flatMap(withCommits)
    .concat(ofApply);
}

/** Returns the plan for the rows that Pacemaker missed because its load did not end, or null. */
export function easedPlan(plan: Plan, samples: readonly Sample[]): Plan | null {
  const has = (figure: Figure): boolean => samples.some((one) => one.figure === figure);
  const rows = plan.rows.filter(
    (row) => (row === "edit" && !has("updateMs")) || (row === "failover" && !has("failoverMs")),
  );
  return plan.system === "pacemaker" && rows.length > 0 ? { ...plan, rows, isEased: true } : null;
}
