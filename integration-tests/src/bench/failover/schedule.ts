/** Plans which cluster takes which measurements, and in which order. */
import { type Plan, type Scenario, TWO_NODE_POWER_LOSS } from "./samples.ts";

/** A system to measure. The value "against" means Quorate at the commit given with `--against`. */
export type System = "quorate" | "against" | "pacemaker";

export interface Selection {
  readonly systems: readonly System[];
  readonly scenarios: readonly Scenario[];
  readonly toleranceMs: number;
  /**
   * The number of times to measure Quorate's failover after a power loss with the quick fence
   * device. Each such failover takes about a second.
   */
  readonly runs: number;
  /**
   * The number of runs for every slow kind of failover. Slow failovers mostly wait for timers, so
   * their duration varies little.
   */
  readonly longRuns: number;
  readonly searchSteps: number | null;
  readonly colds: number;
  readonly rest: boolean;
  /** If true, a power loss is also measured in clusters of two nodes. Default: false. */
  readonly twoNodes?: boolean;
}

export interface Turn {
  readonly system: System;
  readonly plan: Plan;
}

/**
 * Returns the order in which the systems are measured: the `--against` commit, Quorate, Pacemaker,
 * Quorate, the `--against` commit. The order is symmetric, so that a steady drift of the machine's
 * speed affects all systems equally. Pacemaker is measured only once, because it starts slowly.
 * The clusters of two nodes come between Quorate's two turns with five.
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
  const pair = (times: number): Plan => {
    const failovers = repeat(selection.twoNodes === true ? [TWO_NODE_POWER_LOSS] : [], times);
    return { ...nothing, isTwoNode: true, failovers };
  };
  const early = repeat(short, Math.ceil(runs / 2));
  const late = repeat(short, Math.floor(runs / 2));
  // Quorate's turn begins with the same failovers as the `--against` commit's turn, so that both
  // clusters are equally fresh when they are compared
  const turns: readonly Turn[] = [
    { system: "against", plan: { ...nothing, failovers: early } },
    { system: "quorate", plan: { ...others, failovers: [...early, ...repeat(long, longRuns)] } },
    { system: "pacemaker", plan: { ...others, failovers: repeat(scenarios, longRuns) } },
    { system: "quorate", plan: pair(runs) },
    { system: "pacemaker", plan: pair(longRuns) },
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
