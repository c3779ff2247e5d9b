/** Turns a cell of the table into a trial. */
import { DEFAULT_SETTINGS, boundMs, expectationOf, settlingBound } from "./expectation.ts";
import { type Cell, SHAPES } from "./table.ts";
import type { Trial } from "./trial.ts";

export function cellTrial(
  cell: Cell,
  {
    seed = 1,
    pauseToleranceMs = DEFAULT_SETTINGS.pauseToleranceMs,
  }: Partial<Pick<Trial, "seed" | "pauseToleranceMs">> = {},
): Trial {
  const { fault, shape, victim } = cell;
  const { outcome, bound, mayBeOff } = expectationOf(cell);
  const settings = { ...DEFAULT_SETTINGS, pauseToleranceMs };
  const { nodes, hasWitness } = SHAPES[shape];
  const hasTwoWorkers = nodes === 2 || hasWitness;
  const name = `--fault ${fault} --shape ${shape} --victim ${victim}`;
  return {
    name,
    seed: mix(seed, name),
    shape,
    pauseToleranceMs,
    isActiveDc: victim === "active-dc" || (victim === "standby" && hasTwoWorkers),
    faults: [{ fault, role: victim === "active-dc" ? "active" : victim, afterMs: 0 }],
    acceptsAlarm: outcome === "alarm",
    mayBeOff,
    withinMs: boundMs(bound, settings),
    settlesWithinMs: boundMs(settlingBound(cell), settings),
  };
}

/** Gives each cell its own timing, which stays the same when the table grows. */
export function mix(seed: number, name: string): number {
  let mixed = seed;
  for (let at = 0; at < name.length; at++) mixed = (31 * mixed + name.charCodeAt(at)) % 2 ** 31;
  return mixed;
}
