/** Injects kernel crashes, and crash reports that are forged, late or repeated. */
import { type NodeName, Prng } from "@quorate/core";
import type { KernelLine } from "@quorate/membership";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import type { Printout } from "../world/kernel-logs.ts";

/** The checkers skip a cluster that has only just started. */
const QUIET_MS = 5_000;
/** Lets the last heartbeats arrive first, as they do on a real link. */
const PRINTING_MS = 30;
const PRINTOUTS: readonly Printout[] = ["panic", "fatalOops", "survivedOops"];

/** Uses a separate PRNG. All faults begin within `lastsMs`. */
export function injectKernelCrashes(
  world: World,
  { seed, lastsMs }: { readonly seed: number; readonly lastsMs: number },
): void {
  const prng = new Prng(seed ^ 0xc4a_54);
  const endMs = world.queue.nowMs + lastsMs;
  const after = (delayMs: number, act: () => void): void => {
    if (world.queue.nowMs + delayMs < endMs) world.queue.after(delayMs, act);
  };
  const pick = <T>(items: readonly T[]): T => items[prng.below(items.length)]!;
  const pause = (node: SimNode): void => {
    const pausedMs = 100 + prng.below(Math.max(world.pauseToleranceMs - 600, 1_000));
    node.pause({ lastsMs: pausedMs, stopsClock: false, buffered: 2_000, readsFirst: true });
  };

  function crash(node: SimNode): void {
    const lines = crashKernel(world, node, pick(["panic", "fatalOops"]));
    const downMs = 1_000 + prng.below(14_000);
    world.queue.after(downMs, () => node.powerOn());
    after(downMs + prng.below(8_000), () => forge(world, node.name, world.names, lines));
  }

  function surviveAndPause(node: SimNode): void {
    if (!node.powered || node.clock.isPaused) return;
    world.note(`the kernel of ${node.name} survives an oops`);
    // If the end of the trace is lost, the oops seems fatal
    const lines = world.kernelLogs.print(pick(["survivedOops", "fatalOops"]));
    world.kernelLogs.send(node.name, lines);
    const pauseAfterMs = prng.below(pick([200, 1_500, 8_000]));
    after(pauseAfterMs, () => pause(node));
    const repeat = (): void => forge(world, node.name, world.names, lines.slice(0, 1));
    if (prng.below(2) === 0) after(pauseAfterMs + prng.below(1_000), repeat);
  }

  function forgeReports(node: SimNode): void {
    const receivers = prng.below(2) === 0 ? world.names : [pick(world.names)];
    const printout = pick(PRINTOUTS);
    const send = (): void => forge(world, node.name, receivers, world.kernelLogs.print(printout));
    const count = pick([1, 1, 20]);
    for (let sent = 0; sent < count; sent++) after(sent * 70, send);
    if (prng.below(2) === 0) after(prng.below(3_000), () => pause(node));
  }

  for (let left = 1 + prng.below(4); left > 0; left--) {
    const fault = pick([crash, surviveAndPause, forgeReports]);
    after(QUIET_MS + prng.below(lastsMs - QUIET_MS), () =>
      fault(world.nodes.get(pick(world.names))!),
    );
  }
}

/** Stops the machine while its fence device shows it as on. Returns the lines that it has sent. */
export function crashKernel(
  world: World,
  node: SimNode,
  printout: Printout,
): readonly KernelLine[] {
  if (!node.powered || node.clock.isPaused) return [];
  const { kernelLogs, queue } = world;
  world.note(`the kernel of ${node.name} crashes (${printout})`);
  const lines = kernelLogs.print(printout);
  kernelLogs.crashedBoots.add(node.bootId);
  node.powerOff();
  queue.after(PRINTING_MS, () => kernelLogs.send(node.name, lines));
  return lines;
}

/** Delivers the lines in the name of `from`. */
export function forge(
  world: World,
  from: NodeName,
  receivers: readonly NodeName[],
  lines: readonly KernelLine[],
): void {
  world.note(`${lines.length} forged or old kernel lines of ${from} reach ${receivers.join(" ")}`);
  for (const to of receivers) {
    const isListening = to !== from && world.nodes.get(to)?.clock.isPaused === false;
    for (const line of isListening ? lines : []) world.kernelLogs.deliver(from, to, line);
  }
}
