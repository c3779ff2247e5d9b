/** Checks that a healthy cluster without work enters idle mode. */
import type { World } from "../world.ts";
import { Violation } from "./violation.ts";

const WAIT_MS_MAX = 30_000;
const POLL_MS = 100;

export function isInIdleMode({ names, nodes }: World): boolean {
  return names.every((name) => nodes.get(name)!.engine?.idleMode.isActive === true);
}

export function awaitIdleMode(world: World): void {
  const { queue } = world;
  const untilMs = queue.nowMs + WAIT_MS_MAX;
  while (!isInIdleMode(world)) {
    if (queue.nowMs > untilMs) throw new Violation(`no idle mode within ${WAIT_MS_MAX} ms`);
    world.run(queue.nowMs + POLL_MS);
  }
  world.note("the cluster is idle");
}
