/** The actions and expectations from which the directed failures of two nodes are written. */
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

const POLL_MS = 50;
/** Covers the dead time, the fencing, and the starts of all resources. */
export const FAILOVER_MS = 3_000;
/** Covers a boot, a sole voter's wait for its peer, and a cold start. */
export const RECOVERY_MS = 30_000;
export const SETTLE_MS = 2_500;

export class TwoNodeScript {
  readonly #world: World;
  readonly #nodes: readonly SimNode[];

  constructor(world: World) {
    this.#world = world;
    this.#nodes = [...world.nodes.values()];
  }

  /** The node that must survive a split, and the other one. */
  get byStake(): readonly [winner: SimNode, loser: SimNode] {
    const [winner, loser] = this.#nodes.toSorted((a, b) => groupsOn(b) - groupsOn(a));
    return [winner!, loser!];
  }

  /** Acts like `quorate node stop`. */
  leave(node: SimNode): void {
    this.#world.note(`${node.name} is stopped`);
    this.send(node, { kind: "attribute", node: node.name, name: "shutdown", value: "1" });
    const hasNoVote = (): boolean => node.engine?.twoNodes?.phase === "learner";
    this.await(`${node.name} has not given up its vote`, RECOVERY_MS, hasNoVote);
  }

  send(
    node: SimNode,
    order:
      | { kind: "attribute"; node: string; name: string; value: string | null }
      | { kind: "fenceConfirmed"; target: string; by: string },
  ): void {
    const requestId = `order-${this.#world.nextNumber()}`;
    node.request(requestId, { ...order, atMs: node.time().wallMs, requestId }, ({ error }) =>
      this.#world.note(`${order.kind}: ${error?.message ?? "done"}`),
    );
  }

  get longestWaitMs(): number {
    const sbdMs = !this.#world.hasSbd ? 0 : RECOVERY_MS + this.#world.extraWaitMs;
    return this.#world.pauseToleranceMs + RACE_DELAY_MS + FAILOVER_MS + sbdMs;
  }

  /** `RECOVERY_MS`, plus the time by which a long watchdog timeout extends a fencing by SBD. */
  get fencingEndMs(): number {
    return RECOVERY_MS + (this.#world.hasSbd ? this.#world.extraWaitMs : 0);
  }

  awaitReady(): void {
    const { groups } = this.#world;
    const isReady = (): boolean =>
      this.#nodes.every(({ engine }) => engine?.twoNodes?.phase === "ready") &&
      this.#nodes.reduce((sum, node) => sum + groupsOn(node), 0) === groups;
    // A node that has rebooted runs nothing until its fencing has ended
    this.await("the cluster is not ready for a failover", this.fencingEndMs, isReady);
    this.run(SETTLE_MS, () => {});
    const isProtected = ({ name }: SimNode): boolean =>
      this.#world.sbd?.survival.isProtected(name) ?? true;
    this.await("a node does not watch its SBD mailboxes", SETTLE_MS, () =>
      this.#nodes.every(isProtected),
    );
  }

  awaitAllOn(node: SimNode, withinMs: number, check?: () => void): void {
    const isDone = (): boolean =>
      groupsOn(node) === this.#world.groups &&
      Object.keys(node.disk.log.identity.roster ?? {}).join() === node.name &&
      node.engine?.twoNodes?.phase === "sole-voter";
    this.await(`${node.name} does not run everything alone`, withinMs, isDone, check);
  }

  /** Returns a check that the node does not reboot. */
  survives(node: SimNode): () => void {
    const { name, bootId } = node;
    return () => {
      if (!node.powered || node.bootId !== bootId)
        throw new Violation(`invariant 12: ${name} should survive, and was powered off`);
    };
  }

  /** Returns a check that the node neither reboots nor stops a resource that it runs now. */
  keepsRunning(node: SimNode): () => void {
    const { name } = node;
    const survives = this.survives(node);
    const resources = [...node.active].filter(isGroupMember);
    return () => {
      survives();
      const stopped = resources.find((resource) => !node.active.has(resource));
      if (stopped !== undefined) throw new Violation(`invariant 12: ${name} stopped ${stopped}`);
    };
  }

  runsNothing({ name, active, engine }: SimNode): void {
    if (active.size > 0 || engine?.raftStatus.role === "leader")
      throw new Violation(`invariant 12: ${name} has outdated data, and continues alone`);
  }

  await(failure: string, withinMs: number, isDone: () => boolean, check?: () => void): void {
    const { queue } = this.#world;
    for (const endMs = queue.nowMs + withinMs; !isDone(); this.run(POLL_MS, check ?? (() => {})))
      if (queue.nowMs > endMs)
        throw new Violation(`invariant 12: after ${withinMs} ms, ${failure}`);
  }

  run(lastsMs: number, check: () => void): void {
    const { queue } = this.#world;
    for (const endMs = queue.nowMs + lastsMs; queue.nowMs < endMs; check())
      this.#world.run(queue.nowMs + POLL_MS);
  }
}

function isGroupMember(resource: string): boolean {
  return /^g\d/.test(resource);
}

/** Returns the number of groups whose last member runs on the node. */
export function groupsOn({ active }: SimNode): number {
  return [...active].filter((resource) => /^g\d-fs$/.test(resource)).length;
}
