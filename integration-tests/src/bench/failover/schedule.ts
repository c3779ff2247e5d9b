/** Plans which cluster takes which measurements, and in which order. */
import type { Plan, Scenario } from "./samples.ts";

/** `against` is Quorate at the commit given with `--against`. */
export type System = "quorate" | "against" | "pacemaker";

export interface Selection {
  readonly systems: readonly System[];
  readonly scenarios: readonly Scenario[];
  readonly toleranceMs: number;
  /**
   * The number of Quorate failovers after a power loss with the quick fence device. Each takes
   * about a second.
   */
  readonly runs: number;
  /**
   * The number of runs of each other kind of failover. These mostly wait for timers and vary
   * little.
   */
  readonly longRuns: number;
  readonly searchSteps: number | null;
  readonly colds: number;
  readonly rest: boolean;
}

export interface Turn {
  readonly system: System;
  readonly plan: Plan;
}

/**
 * The order is symmetric (against, quorate, pacemaker, quorate, against), so that a steady drift of
 * the machine's speed affects all systems equally. Pacemaker has one turn, because its start is slow.
 */
export function schedule(selection: Selection): readonly Turn[] {
  const { systems, scenarios, toleranceMs, runs, longRuns, searchSteps, colds } = selection;
  const short = scenarios.filter(isShort);
  const long = scenarios.filter((scenario) => !isShort(scenario));
  const nothing: Plan = {
    toleranceMs,
    failovers: [],
    searchSteps: null,
    colds: 0,
    idleMeasurements: [],
  };
  const others: Plan = {
    ...nothing,
    searchSteps,
    colds,
    idleMeasurements: selection.rest ? ["rest"] : [],
  };
  const early = repeat(short, Math.ceil(runs / 2));
  const late = repeat(short, Math.floor(runs / 2));
  // The runs that are compared with the `--against` commit come first, so that both clusters have
  // the same history
  const turns: readonly Turn[] = [
    { system: "against", plan: { ...nothing, failovers: early } },
    { system: "quorate", plan: { ...others, failovers: [...early, ...repeat(long, longRuns)] } },
    { system: "pacemaker", plan: { ...others, failovers: repeat(scenarios, longRuns) } },
    { system: "quorate", plan: { ...nothing, failovers: late } },
    { system: "against", plan: { ...nothing, failovers: late } },
  ];
  return turns.filter(({ system, plan }) => systems.includes(system) && hasWork(plan));
}

function isShort({ fault, device }: Scenario): boolean {
  return fault === "power-loss" && device === "quick";
}

function hasWork({ failovers, searchSteps, colds, idleMeasurements }: Plan): boolean {
  return failovers.length + colds + idleMeasurements.length > 0 || searchSteps !== null;
}

function repeat(scenarios: readonly Scenario[], times: number): Scenario[] {
  return Array.from({ length: times }, () => scenarios).flat();
}
