/**
 * The failure matrix's command line.
 *
 * `npm run sim:matrix -- [--fault A,B] [--shape A,B] [--victim A,B] [--seed S] [--pause-tolerance
 * MS] [--pairs N] [--start S] [--jobs J] [--verbose] [--json]` runs the cells that match the
 * filters. With --pairs it runs seeded pairs of faults instead, and with --cells as well.
 * Exits with 0 if every trial passes, and otherwise with 1.
 */
import {
  CELLS,
  type Cell,
  DEFAULT_SETTINGS,
  FAULT_IDS,
  ROOM_CELLS,
  ROOM_FAULT_IDS,
  ROOM_SHAPE_IDS,
  type RoomTrial,
  SHAPE_IDS,
  type Trial,
  type TrialResult,
  VICTIMS,
  cellTrial,
  pairTrial,
  roomTrial,
  runRoomTrial,
  runTrial,
} from "@quorate/sim";
import { oneOf, readToolOptions, usage, whole } from "../../scripts/parse-dev-script-options.ts";
import { share } from "./worker-pool.ts";

type Result = TrialResult<Trial | RoomTrial>;

const TRIALS_PER_JOB_MIN = 10;
const PROGRESS_EVERY = 50;

const values = readToolOptions({
  fault: { type: "string" },
  shape: { type: "string" },
  victim: { type: "string" },
  seed: { type: "string" },
  "pause-tolerance": { type: "string" },
  pairs: { type: "string" },
  start: { type: "string", default: "1" },
  cells: { type: "boolean", default: false },
  jobs: { type: "string", default: "2" },
  verbose: { type: "boolean", default: false },
  json: { type: "boolean", default: false },
});
const jobs = whole("--jobs", values.jobs, 1);
const trials = [...(values.pairs === undefined || values.cells ? cells() : []), ...pairs()];
const startedMs = performance.now();
let done = 0;
let failed = 0;

if (jobs === 1 || trials.length < jobs * TRIALS_PER_JOB_MIN) {
  const options = { keepsNotes: values.verbose };
  for (const trial of trials)
    take("faults" in trial ? runTrial(trial, options) : runRoomTrial(trial, options));
} else {
  const orders = trials.map((trial) => ({ trial, keepsNotes: values.verbose }));
  await share(orders.values(), { jobs, take: (report) => take(report as Result) });
}
(values.json ? process.stderr : process.stdout).write(progress());
process.exitCode = failed === 0 ? 0 : 1;

function cells(): readonly (Trial | RoomTrial)[] {
  const faults = listOf("--fault", values.fault, [...FAULT_IDS, ...ROOM_FAULT_IDS]);
  const shapes = listOf("--shape", values.shape, [...SHAPE_IDS, ...ROOM_SHAPE_IDS]);
  const victims = listOf("--victim", values.victim, VICTIMS);
  const { seed, "pause-tolerance": tolerance } = values;
  const options = {
    seed: whole("--seed", seed ?? "1", 0),
    pauseToleranceMs:
      tolerance === undefined
        ? DEFAULT_SETTINGS.pauseToleranceMs
        : whole("--pause-tolerance", tolerance, DEFAULT_SETTINGS.pauseToleranceMs),
  };
  const flags =
    (seed === undefined ? "" : ` --seed ${seed}`) +
    (tolerance === undefined ? "" : ` --pause-tolerance ${tolerance}`);
  const isWanted = ({ fault, shape, victim }: Cell | (typeof ROOM_CELLS)[number]): boolean =>
    faults.includes(fault) && shapes.includes(shape) && victims.includes(victim);
  const wanted = [
    ...CELLS.filter(isWanted).map((cell) => cellTrial(cell, options)),
    ...ROOM_CELLS.filter(isWanted).map((cell) => roomTrial(cell, options)),
  ];
  if (wanted.length === 0) usage("no cell of the matrix has this fault, shape and victim");
  return wanted.map((trial) => ({ ...trial, name: trial.name + flags }));
}

function pairs(): readonly Trial[] {
  if (values.pairs === undefined) return [];
  const { fault, shape, victim, seed, "pause-tolerance": tolerance } = values;
  if (!values.cells && [fault, shape, victim, seed, tolerance].some((one) => one !== undefined))
    usage("a pair draws its faults and settings from its seed: use --start, or add --cells");
  const start = whole("--start", values.start, 0);
  const length = whole("--pairs", values.pairs, 1);
  return Array.from({ length }, (_, index) => pairTrial(start + index));
}

function listOf<T extends string>(
  option: string,
  text: string | undefined,
  names: readonly T[],
): readonly T[] {
  return text?.split(",").map((name) => oneOf(option, name, names)!) ?? names;
}

function take(result: Result): void {
  done += 1;
  if (result.violation !== null) failed += 1;
  if (values.json) process.stdout.write(`${JSON.stringify(result)}\n`);
  else if (values.verbose || result.violation !== null || trials.length === 1)
    process.stdout.write(`${[...result.notes, summary(result)].join("\n")}\n`);
  if (done % PROGRESS_EVERY === 0 && done < trials.length) process.stderr.write(progress());
}

function summary({ trial, violation, outages, switchedOff }: Result): string {
  const faults =
    "faults" in trial ? trial.faults.map(({ fault, role }) => `${fault} on ${role}`) : [];
  const pair = faults.length > 1 ? ` (${trial.shape}: ${faults.join(", ")})` : "";
  const seen = outages.map(({ lastedMs, endedBy }) => `${endedBy} after ${lastedMs / 1_000} s`);
  seen.push(`switched off: ${switchedOff.join(", ") || "nobody"}`);
  return `${trial.name}${pair}: ${violation ?? "holds"} (${seen.join("; ")})`;
}

function progress(): string {
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1);
  return `${done} of ${trials.length} trials, ${failed} with a violation, ${seconds} s\n`;
}
