/** Faults of single daemons: one is killed, hangs or is restarted while the others keep running. */
import type { ClusterEvent, NodeName, Prng } from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { lastDeviceCheck } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import { DAEMONS, type Daemon } from "../node-services.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { Operator } from "./operator.ts";

type Kind = "is killed" | "hangs" | "restarts";

interface DaemonFault {
  readonly node: SimNode;
  readonly daemon: Daemon;
  readonly kind: Kind;
  readonly lastsMs: number;
}

const KINDS: readonly Kind[] = ["is killed", "hangs", "restarts"];
/**
 * The daemons to pick from. The membership service is picked most often, because its faults look
 * like the death of the node.
 */
const TARGETS: readonly Daemon[] = [...DAEMONS, "membership", "membership", "policy-engine"];
/**
 * The longest daemon fault that the cluster must tolerate. It is below the five seconds for which
 * peers accept proxy heartbeats and the DC waits for an executor.
 */
const TOLERATED_MS = 3_000;
/**
 * The longest announced restart of the membership service that the cluster must tolerate. It is
 * below the 15 s for which peers wait.
 */
const TOLERATED_RESTART_MS = 10_000;
const SETTLE_MS = 4_000;
const CALM_RUN_MS = 25_000;
/**
 * How long to run so that fence devices get checked. A new DC makes its first device check after 10
 * s, and then checks one node's device every 2 s.
 */
const DEVICE_CHECKS_MS = 30_000;
const PROBLEM_MS = 12_000;
const GATHERING = { pollMs: 20, killedOneOf: 6, killsMax: 3 };

/** Injects faults of random length at random times, in addition to the run's other faults. */
export function injectDaemonFaults(
  world: World,
  prng: Prng,
  { count, lastsMs }: { readonly count: number; readonly lastsMs: number },
): void {
  const { queue } = world;
  for (let left = count; left > 0; left--)
    queue.after(prng.below(lastsMs), () => {
      const longestMs = prng.below(3) === 0 ? 15_000 : TOLERATED_MS;
      inject(world, { ...drawFault(world, prng), lastsMs: 100 + prng.below(longestMs) });
    });
  if (prng.below(3) === 0) queue.after(prng.below(lastsMs / 2), () => raiseProblem(world, prng));
  if (prng.below(3) === 0)
    queue.after(prng.below(lastsMs), () => new Operator(world, prng).setInvalidTolerance());
}

/** Kills some executors at a moment when they hold results that they have never sent. */
export function killGatheringExecutors(world: World, prng: Prng, lastsMs: number): void {
  const { queue } = world;
  const endMs = queue.nowMs + lastsMs;
  let killsLeft = 1 + prng.below(GATHERING.killsMax);
  const poll = (): void => {
    const node = [...world.nodes.values()].find(({ services }) => services.executor?.isGathering());
    if (node !== undefined && prng.below(GATHERING.killedOneOf) === 0) {
      world.note(`the executor of ${node.name} is gathering results`);
      const downMs = 100 + prng.below(TOLERATED_MS);
      inject(world, { node, daemon: "executor", kind: "is killed", lastsMs: downMs });
      killsLeft -= 1;
    }
    if (killsLeft > 0 && queue.nowMs < endMs) queue.after(GATHERING.pollMs, poll);
  };
  poll();
}

/**
 * Injects brief daemon faults into a healthy cluster, one at a time, and checks invariant 11: no
 * node is declared lost, and no resource stops unless the faulty daemon is an executor.
 */
export function injectToleratedFaults(world: World, prng: Prng): void {
  const { queue } = world;
  const run = (durationMs: number): void => world.run(queue.nowMs + durationMs);
  run(SETTLE_MS);
  for (const endMs = queue.nowMs + CALM_RUN_MS; queue.nowMs < endMs;) {
    const drawn = drawFault(world, prng);
    const isAnnounced = drawn.daemon === "membership" && drawn.kind === "restarts";
    const lastsMs = 100 + prng.below(isAnnounced ? TOLERATED_RESTART_MS : TOLERATED_MS);
    const sinceIndex = world.tolerance.silences.newest?.applied ?? 0;
    inject(world, { ...drawn, lastsMs });
    run(lastsMs + SETTLE_MS);
    const isHarm = ({ type, index }: ClusterEvent): boolean =>
      index > sinceIndex &&
      (type === "node.lost" || (type === "resource.stopped" && drawn.daemon !== "executor"));
    const harm = eventsOf(world).find(isHarm);
    if (harm !== undefined)
      throw new Violation(`invariant 11: ${describe({ ...drawn, lastsMs })}, and ${harm.message}`);
  }
  if (prng.below(3) === 0) checkBackgroundTasks(world, prng);
}

/**
 * Checks that a healthy cluster announces a persistent problem exactly once, and that the cluster
 * checks its fence devices.
 */
function checkBackgroundTasks(world: World, prng: Prng): void {
  const { text } = raiseProblem(world, prng);
  world.run(world.queue.nowMs + DEVICE_CHECKS_MS);
  const { length } = eventsOf(world).filter(
    ({ type, message }) => type === "cluster.problem" && message === text,
  );
  if (length !== 1) throw new Violation(`invariant 11: "${text}" was announced ${length} times`);
  const replica = world.tolerance.silences.newest!;
  // Skip the assertion if a node cannot reach a fence device, because a device check through that
  // node takes 30 s to time out
  if (world.power.plan.devices.some(({ unreachedFrom }) => unreachedFrom.size > 0)) return;
  if (world.names.every((name) => lastDeviceCheck(replica, name) === null))
    throw new Violation("invariant 11: no fence device was checked");
}

function drawFault(world: World, prng: Prng): Omit<DaemonFault, "lastsMs"> {
  const nodes = world.names.map((name) => world.nodes.get(name)!);
  const leader = nodes.find(({ engine }) => engine?.raftStatus.role === "leader");
  const any = nodes[prng.below(nodes.length)]!;
  return {
    node: prng.below(2) === 0 ? (leader ?? any) : any,
    daemon: TARGETS[prng.below(TARGETS.length)]!,
    kind: KINDS[prng.below(KINDS.length)]!,
  };
}

function inject(world: World, fault: DaemonFault): void {
  const { node, daemon, kind, lastsMs } = fault;
  const { services } = node;
  const process = services.processOf(daemon);
  if (process === null || process.isSuspended) return;
  world.note(describe(fault));
  if (kind === "hangs") {
    process.suspend();
    return world.queue.after(lastsMs, () => process.resume());
  }
  if (kind === "restarts" && daemon === "membership") services.membership?.loop.pause();
  const { generation } = services;
  services.kill(daemon);
  world.queue.after(lastsMs, () => {
    if (services.generation === generation) services.start(daemon);
  });
}

function raiseProblem(world: World, prng: Prng): Finding {
  const node: NodeName = world.names[prng.below(world.names.length)]!;
  const cause = "systemd restarts a unit";
  world.note(`${node}: ${cause}`);
  world.machineFacts.set(node, { unitProblems: [cause] });
  world.queue.after(PROBLEM_MS, () => world.machineFacts.delete(node));
  return finding("unit-restart", { node, cause });
}

function eventsOf(world: World): readonly ClusterEvent[] {
  return world.tolerance.silences.newest?.outbox ?? [];
}

function describe({ node, daemon, kind, lastsMs }: DaemonFault): string {
  return `${daemon} of ${node.name} ${kind} for ${lastsMs} ms`;
}
