/**
 * The command line of the two-node model (src/two-node-model).
 *
 * `npm run sim:model -- [--entries N] [--writes N] [--fencings N] [--faults N] [--kinds A,B]
 * [--states-max N]` visits every state within the bounds. Exits with 0 if all invariants hold, with
 * 1 after printing a counterexample, and with 2 if the search is incomplete.
 *
 * `--mutation NAME` drops one rule, and takes the default bounds from that mutation. A
 * counterexample is then expected, so the exit codes 0 and 1 are reversed.
 */
import {
  BOUNDS_MAX,
  type Bounds,
  MILESTONES,
  MODEL_FAULTS,
  MODEL_MUTATIONS,
  type ModelMutation,
  formatCounterexample,
  searchModel,
} from "@quorate/sim";
import { oneOf, readToolOptions, usage, whole } from "../../scripts/parse-dev-script-options.ts";

const DEFAULT_BOUNDS: Bounds = {
  entries: 4,
  writes: 1,
  fencings: 2,
  faults: 1,
  kinds: MODEL_FAULTS,
};
const PROGRESS_EVERY_STATES = 250_000;

const values = readToolOptions({
  entries: { type: "string" },
  writes: { type: "string" },
  fencings: { type: "string" },
  faults: { type: "string" },
  kinds: { type: "string" },
  mutation: { type: "string" },
  "states-max": { type: "string", default: "10000000" },
});
const mutations = Object.keys(MODEL_MUTATIONS) as ModelMutation[];
const mutation = oneOf("--mutation", values.mutation, mutations);
const defaults = mutation === null ? DEFAULT_BOUNDS : MODEL_MUTATIONS[mutation].bounds;
const kinds = values.kinds?.split(",").map((kind) => oneOf("--kinds", kind, MODEL_FAULTS)!);
const bounds: Bounds = {
  entries: boundOf("entries"),
  writes: boundOf("writes"),
  fencings: boundOf("fencings"),
  faults: boundOf("faults"),
  kinds: kinds ?? defaults.kinds,
};
const statesMax = whole("--states-max", values["states-max"], 1);
const startedMs = performance.now();
let reportedStates = 0;
process.exitCode = search();

function boundOf(name: "entries" | "writes" | "fencings" | "faults"): number {
  const bound = whole(`--${name}`, values[name] ?? String(defaults[name]), 0);
  if (bound > BOUNDS_MAX[name]) usage(`--${name} is at most ${BOUNDS_MAX[name]}; not "${bound}"`);
  return bound;
}

function search(): number {
  const { entries, writes, fencings, faults } = bounds;
  print(`bounds: entries ${entries}, writes ${writes}, fencings ${fencings}, faults ${faults}`);
  if (faults > 0) print(`kinds of fault: ${bounds.kinds.join(", ") || "none"}`);
  const expected = mutation === null ? {} : { invariant: MODEL_MUTATIONS[mutation].violates };
  const result = searchModel({ bounds, mutation, statesMax, onProgress, ...expected });
  const { states, reached, violation, isComplete } = result;
  if (violation !== null) {
    print(formatCounterexample(violation));
    print(`${states} states, a violation, ${seconds()} s`);
    return mutation === null ? 1 : 0;
  }
  if (!isComplete) {
    print(`INCOMPLETE after ${states} states. Lower the bounds, or raise --states-max`);
    return 2;
  }
  for (const name of MILESTONES) if (!reached.includes(name)) print(`not reached: ${name}`);
  print(`${states} states, complete, no violation, ${seconds()} s`);
  return mutation === null ? 0 : 1;
}

function onProgress({ depth, states }: { readonly depth: number; readonly states: number }): void {
  if (states - reportedStates < PROGRESS_EVERY_STATES) return;
  reportedStates = states;
  process.stderr.write(`${states} states within ${depth} steps, ${seconds()} s\n`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function seconds(): string {
  return ((performance.now() - startedMs) / 1000).toFixed(1);
}
