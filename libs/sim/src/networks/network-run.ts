/** Runs a network site, with the timeouts and the idle mode of a real installation. */
import { CibHistory } from "../checks/cib-history.ts";
import { type Convergence, converge } from "../checks/converge.ts";
import type { Mutation } from "../faults/mutation.ts";
import { LOG_SCALE } from "../sites/site.ts";
import { World } from "../world.ts";
import { FIXED_OPTIONS } from "../world/cluster-options.ts";
import { PRODUCTION_TIMING } from "../world/timing.ts";
import { LONG_GRACE_MS } from "./judge/comparison.ts";
import { withNetworkSite } from "./network-cib.ts";
import { MONITOR_MS, type NetworkSite } from "./network-site.ts";
import type { NetworkWorkload } from "./network-workload.ts";

/** By this time the services run, and each of two nodes can continue alone. */
const SCRIPT_BEGINS_MS = 20_000;
/** Covers a late network manager, and the monitor that finds the last flushed address. */
const TAIL_MS = 2 * MONITOR_MS;

export function networkWorld(site: NetworkSite, seed: number, mutation: Mutation | null): World {
  const stickiness = String(site.stickiness ?? 100);
  const world = new World({
    seed,
    mutation,
    nodes: site.nodes,
    twoNodes: site.nodes === 2,
    segments: site.segments,
    groups: 0,
    logScale: LOG_SCALE,
    edit: (cib) => withNetworkSite(cib, site),
    timing: { ...PRODUCTION_TIMING, bootMs: { least: 2_000, more: 2_000 } },
    options: { ...FIXED_OPTIONS, properties: {}, stickiness, failureTimeoutMs: 0 },
    pauseToleranceMs: 3_000,
    backgroundTasks: true,
    idleMode: true,
  });
  // A fenced node often boots while its cable is still pulled
  world.repairMs = { least: 5_000, most: 60_000 };
  return world;
}

/** @throws Violation */
export function runNetworkSite(
  world: World,
  site: NetworkSite,
  workload: NetworkWorkload,
): Convergence {
  for (const node of world.nodes.values()) node.powerOn();
  world.run(SCRIPT_BEGINS_MS);
  workload.play();
  // A service with a home might move back once the long grace is over
  const hasHome = site.services.some(({ home }) => home !== undefined);
  const tailMs = TAIL_MS + (hasHome ? LONG_GRACE_MS : 0);
  while (world.queue.nowMs < workload.endsAtMs + tailMs) world.run(workload.endsAtMs + tailMs);
  const convergence = converge({ world, history: new CibHistory(), administrator: null });
  const leftover = convergence.violation === null ? workload.leftover : null;
  return leftover === null ? convergence : { ...convergence, violation: `networks: ${leftover}` };
}
