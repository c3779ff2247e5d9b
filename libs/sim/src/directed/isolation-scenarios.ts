/** Fencings through a device that cuts a node off from its storage, and leaves it running. */
import { type NodeName, Prng } from "@quorate/core";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { devicePlan } from "../world/fence-device-wiring.ts";
import type { Isolation } from "../world/isolation-kinds.ts";
import { Stage } from "./stage.ts";

/** Longer than the DC takes to notice that a node has survived its fencing. */
const WATCHED_MS = 8_000;
const FAILOVER_MS = 15_000;

/** Returns a cluster that fences by isolation, with `stonith-action=reboot`. */
export function isolatingStage(isolation: Isolation, options: Partial<WorldOptions> = {}): Stage {
  const one = { layout: "one", action: "reboot", initialNodes: [], prng: new Prng(0) } as const;
  return new Stage({ plan: { ...devicePlan(one), isolation }, backgroundTasks: true, ...options });
}

/** Returns the nodes that run the resource and can write to its storage. */
export function writersOf({ nodes, world }: Stage, resource: string): readonly NodeName[] {
  const writes = ({ name, active }: SimNode): boolean =>
    active.has(resource) && !world.power.isBlocked(name);
  return nodes.filter(writes).map(({ name }) => name);
}

/** The services of n1 hang, so its resources keep running until it is isolated, and afterwards. */
export function isolateHungNode(isolation: Isolation): void {
  const stage = isolatingStage(isolation);
  const others = stage.nodes.slice(1);
  stage.node("n1").suspend(FAILOVER_MS);
  const hasMoved = (): boolean => others.some((node) => groupsOn(node) > 0);
  stage.await("g0 has not moved", FAILOVER_MS, hasMoved);
  stage.run(FAILOVER_MS);
  stage.forbid("g0 has stopped", WATCHED_MS, () => !hasMoved());
}
