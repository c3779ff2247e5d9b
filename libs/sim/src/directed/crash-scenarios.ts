/** Kernel crashes, and reports of crashes that did not stop the node (ADR 0037). */
import { awaitIdleMode } from "../checks/idle-mode.ts";
import { crashKernel, forge } from "../faults/kernel-crashes.ts";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { Stage } from "./stage.ts";

/** The checker of invariant 10 protects a node only after it has been well for 6 s. */
const PROTECTED_MS = 6_500;
const PAUSE = { lastsMs: 3_000, stopsClock: false, buffered: 2_000, readsFirst: true };

export function settledStage(options: Partial<WorldOptions>): Stage {
  const stage = new Stage({ pauseToleranceMs: 10_000, ...options });
  stage.run(PROTECTED_MS);
  if (options.idleMode === true) awaitIdleMode(stage.world);
  return stage;
}

/** Returns how long the cluster takes to fence the node, and to run all of its one group again. */
export function failOverAfterCrash(stage: Stage, victim: SimNode): number {
  const { queue } = stage.world;
  const others = stage.nodes.filter((node) => node !== victim);
  const startMs = queue.nowMs;
  const isFenced = ({ engine }: SimNode): boolean =>
    engine!.replica.fences.some(({ outcome }) => outcome === "succeeded");
  crashKernel(stage.world, victim, "panic");
  stage.await("the group is down", 30_000, () =>
    others.some((node) => isFenced(node) && groupsOn(node) > 0),
  );
  return queue.nowMs - startMs;
}

export function crashFollower(): void {
  const stage = settledStage({});
  failOverAfterCrash(stage, stage.followers[0]!);
}

export function pauseAfterOops(
  options: Partial<WorldOptions>,
  { repeats }: { readonly repeats: boolean } = { repeats: false },
): void {
  const stage = settledStage(options);
  const { kernelLogs, names } = stage.world;
  // In idle mode, the DC receives few heartbeats from its successor in the ring
  const node = stage.nodes[(stage.nodes.indexOf(stage.dc) + 1) % stage.nodes.length]!;
  // The end of the trace is lost, so the oops seems fatal
  const lines = kernelLogs.print("fatalOops");
  kernelLogs.send(node.name, lines);
  stage.run(300);
  node.pause(PAUSE);
  stage.run(200);
  if (repeats) forge(stage.world, node.name, names, lines.slice(0, 1));
  const isFenced = (): boolean => !node.powered;
  stage.forbid(`${node.name} was fenced for a short pause`, PAUSE.lastsMs + 1_000, isFenced);
}

/** The forged line reaches a DC that no heartbeat of the node can reach. */
export function pauseBehindBrokenPath(): void {
  const stage = settledStage({ nodes: 5 });
  const { dc, world } = stage;
  const node = stage.followers.find(({ name }) => name !== "n1")!;
  world.network.part(new Set([node.name]), [node.name, dc.name]);
  stage.run(200);
  forge(world, node.name, [dc.name], world.kernelLogs.print("panic"));
  stage.run(2_000);
  node.pause({ ...PAUSE, lastsMs: 1_500 });
  stage.forbid(`${node.name} was fenced for a short pause`, 2_000, () => !node.powered);
}

/** Without a tolerance, the active node fences its peer as soon as the report could count. */
export function loseLinkAfterOops(): void {
  const stage = settledStage({ nodes: 2, twoNodes: true, pauseToleranceMs: 0 });
  const active = stage.node("n1");
  forge(stage.world, "n1", ["n2"], stage.world.kernelLogs.print("survivedOops"));
  stage.cutOff(active);
  const isAttacked = (): boolean => stage.node("n2").engine?.twoNodes?.phase === "fencing";
  stage.forbid(
    "the passive node has joined the race",
    3_000,
    () => !active.powered || isAttacked(),
  );
}
