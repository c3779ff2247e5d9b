/** Runs a site without random faults, with the timeouts and the idle mode of a real installation. */
import { CibHistory } from "../checks/cib-history.ts";
import { type Convergence, converge } from "../checks/converge.ts";
import type { Mutation } from "../faults/mutation.ts";
import { World } from "../world.ts";
import { FIXED_OPTIONS } from "../world/cluster-options.ts";
import { PRODUCTION_TIMING } from "../world/timing.ts";
import { demandAlarm, demandSilence } from "./health-trial.ts";
import { withSite } from "./site-cib.ts";
import { SiteWorkload } from "./site-workload.ts";
import { LOG_SCALE, type Site } from "./site.ts";

/** By this time the cluster has formed. Slow probes and starts are still running. */
const SCRIPT_BEGINS_MS = 3_000;
const SETTLING_ROUNDS = 3;

export function calmWorld(site: Site, seed: number, mutation: Mutation | null): World {
  return new World({
    seed,
    mutation,
    nodes: site.nodes,
    twoNodes: site.nodes === 2,
    foundingLevel: site.featureLevel,
    groups: 0,
    logScale: LOG_SCALE,
    edit: (cib) => withSite(cib, site),
    timing: { ...PRODUCTION_TIMING, bootMs: { least: 2_000, more: 2_000 } },
    options: { ...FIXED_OPTIONS, properties: {}, stickiness: "100", failureTimeoutMs: 0 },
    pauseToleranceMs: site.pauseToleranceMs ?? 3_000,
    backgroundTasks: true,
    idleMode: true,
  });
}

/** @throws Violation */
export function runCalmly(world: World, site: Site): Convergence {
  const workload = new SiteWorkload(world, site);
  const settle = (): Convergence =>
    converge({ world, history: new CibHistory(), administrator: null });
  for (const node of world.nodes.values()) node.powerOn();
  world.run(SCRIPT_BEGINS_MS);
  if (site.kind === "harmless" || site.kind === "maintained") {
    // Any command makes the scheduler run, which may revise its placement even though nothing has
    // changed: see testdata/pacemaker/second-decision-differs.xml
    for (let round = 0; round < SETTLING_ROUNDS; round++) {
      workload.type(`set-attribute n1 round-${round}`);
      const settled = settle();
      if (settled.violation !== null) return settled;
    }
    if (site.kind === "harmless") workload.judge.forbidStops();
    else workload.judge.forbidInterruptions();
  }
  const isHealthy = site.kind === "harmless" && workload.judge.isComplete(site.nodes);
  const beganAtMs = world.queue.nowMs;
  world.run(beganAtMs + workload.play());
  const convergence = settle();
  if (convergence.violation !== null || site.hasLyingScheduler === true) return convergence;
  const mayStop = site.kind === "scripted" && site.sparesGuests !== true;
  if (isHealthy) demandSilence(world, workload, beganAtMs);
  // No outage may be added to a run that forbids stops
  else if (mayStop || workload.outages.hasOutage) demandAlarm(world, workload);
  return convergence;
}
