/** A settled cluster, and the steps from which directed scenarios are written. */
import type { NodeName } from "@quorate/core";
import type { RequestCommand } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import { World, type WorldOptions } from "../world.ts";
import type { SbdDisks } from "../world/sbd-disks.ts";

const POLL_MS = 10;
const START_MS_MAX = 10_000;
const FENCING_MS_MAX = 15_000;
/** Lets every node write the boots of the others to its SBD slots. */
const SETTLE_MS = 500;
/** This seed draws one SBD disk, which is cheaper to simulate than three. */
const SEED = 1;

export class Stage {
  readonly world: World;
  readonly nodes: readonly SimNode[];

  /** By default, there are three nodes and one group, which runs on n1. */
  constructor(options: Partial<WorldOptions>, beforeBoot: (world: World) => void = () => {}) {
    const world = new World({ seed: SEED, nodes: 3, groups: 1, mutation: null, ...options });
    this.world = world;
    this.nodes = [...world.nodes.values()];
    beforeBoot(world);
    for (const node of this.nodes) node.powerOn();
    const isReady = ({ name, engine }: SimNode): boolean =>
      (engine?.twoNodes?.phase ?? "ready") === "ready" &&
      (world.sbd?.survival.isProtected(name) ?? true);
    const hasStarted = (): boolean => groupsOn(this.node("n1")) > 0 && this.nodes.every(isReady);
    this.await("the cluster has not started", START_MS_MAX, hasStarted);
    this.run(SETTLE_MS);
  }

  node(name: NodeName): SimNode {
    return this.world.nodes.get(name)!;
  }

  get dc(): SimNode {
    return this.nodes.find(({ engine }) => engine?.raftStatus.role === "leader")!;
  }

  get followers(): readonly SimNode[] {
    const { dc } = this;
    return this.nodes.filter((node) => node !== dc);
  }

  /** Call only in a cluster with SBD. */
  get disks(): SbdDisks {
    return this.world.sbd!;
  }

  cutOff(...nodes: readonly SimNode[]): void {
    for (const { name } of nodes) this.world.network.part(new Set([name]), this.world.names);
  }

  /** Sets or deletes a transient attribute through the DC. */
  setAttribute({ name: node }: SimNode, name: string, value: string | null): void {
    this.send(this.dc, (about) => ({ kind: "attribute", node, name, value, ...about }));
  }

  send(
    node: SimNode,
    command: (about: { atMs: number; requestId: string }) => RequestCommand,
  ): void {
    const requestId = `order-${this.world.nextNumber()}`;
    node.request(requestId, command({ atMs: node.time().wallMs, requestId }), () => {});
  }

  run(lastsMs: number): void {
    this.world.run(this.world.queue.nowMs + lastsMs);
  }

  /** Runs until `isDone` is true. Throws `failure` if that takes longer than `withinMs`. */
  await(failure: string, withinMs: number, isDone: () => boolean): void {
    const { queue } = this.world;
    for (const endMs = queue.nowMs + withinMs; !isDone(); this.run(POLL_MS))
      if (queue.nowMs > endMs) throw new Violation(`after ${withinMs} ms, ${failure}`);
  }

  /** Runs for `lastsMs`. Throws `failure` as soon as `hasFailed` is true. */
  forbid(failure: string, lastsMs: number, hasFailed: () => boolean): void {
    const { queue } = this.world;
    for (const endMs = queue.nowMs + lastsMs; queue.nowMs < endMs;) {
      this.run(POLL_MS);
      if (hasFailed()) throw new Violation(failure);
    }
  }

  /** Runs until a fencing has ended with this outcome in the replica of `node`. */
  awaitFencing(outcome: "succeeded" | "failed" | "unknown", node: SimNode = this.dc): void {
    const hasEnded = (): boolean =>
      node.engine!.replica.fences.some((fencing) => fencing.outcome === outcome);
    this.await(`no fencing has the outcome ${outcome}`, FENCING_MS_MAX, hasEnded);
  }
}
