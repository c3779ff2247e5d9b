/**
 * Checks the handling of a node that keeps running after a reportedly successful fencing, because
 * its fence device switched another machine. The DC must notice the node's heartbeats and report
 * the survival. The DC must then start nothing until the node is off or restarted, and must not use
 * that device for that node again. Until the DC notices, resources may run twice (decision
 * "Recovery").
 */
import type { Replica } from "@quorate/replica";
import type { BootId, NodeName } from "@quorate/core";
import type { ExecutorRequest } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { FenceDevices } from "../world/fence-devices.ts";
import type { Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/**
 * The maximum time that the DC may take to detect that a fenced node is still running. This
 * includes 3 s in which the DC ignores heartbeats that may still have been in flight.
 */
const NOTICED_MS = 6_000;

/** The parts of the simulation that this checker reads. */
interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly power: Pick<FenceDevices, "isBlocked">;
  readonly nodes: ReadonlyMap<NodeName, Machine>;
}

export class FencingSurvivors {
  readonly #world: Observed;
  /**
   * Since when the DC has been receiving heartbeats from a node that the log records as fenced,
   * keyed by the node's boot id.
   */
  readonly #heard = new Map<BootId, { readonly dc: string; readonly sinceMs: number }>();

  constructor(world: Observed) {
    this.#world = world;
  }

  /** Checks that the DC notices in time when a node has survived its fencing. */
  reported(observer: Machine, { peers, connectedQuorum }: MembershipReport): void {
    const { engine, engineSession } = observer;
    if (engine?.raftStatus.role !== "leader" || engineSession === null) return;
    const { nowMs } = this.#world.queue;
    for (const { node, bootId, state } of peers) {
      if (bootId === null) continue;
      const record = engine.replica.nodes.get(node);
      const isIsolated = record?.isIsolated === true && this.#world.power.isBlocked(node);
      const isMissed = record?.condition === "fenced" && record.bootId === bootId && !isIsolated;
      if (!isMissed || state !== "alive" || !connectedQuorum || !this.#isCalm) {
        this.#heard.delete(bootId);
        continue;
      }
      const known = this.#heard.get(bootId);
      if (known?.dc !== engineSession) {
        this.#heard.set(bootId, { dc: engineSession, sinceMs: nowMs });
      } else if (nowMs - known.sinceMs > NOTICED_MS) {
        const heard = `${observer.name} has reached it for ${NOTICED_MS} ms`;
        throw new Violation(`invariant 3: ${node} survived its fencing, and ${heard}`);
      }
    }
  }

  /** A paused DC reports nothing, so only its return shows that the cluster was not calm. */
  resumed({ engineSession }: Machine): void {
    for (const [bootId, { dc }] of this.#heard)
      if (dc === engineSession) this.#heard.delete(bootId);
  }

  /** Checks that no resource starts while a node is known to have survived its fencing. */
  commanded(request: ExecutorRequest, replica: Replica): void {
    if (request.kind !== "execute" || request.operation.task !== "start") return;
    const { resource, agent } = request.operation;
    if (agent.class === "stonith") return;
    const [node] = exposed(replica);
    if (node === undefined) return;
    throw new Violation(`invariant 3: start of ${resource} although ${node} survived its fencing`);
  }

  /**
   * Checks that a fence device that wrongly reported a node as off is not used for that node again
   * until the node reboots.
   */
  asked({ target, devices, action }: FenceRequest, replica: Replica): void {
    if (action === "on") return;
    const life = replica.nodes.get(target ?? "")?.bootId ?? null;
    const liars = replica.fences
      .filter((fence) => fence.contradicted === true && fence.target === target)
      .filter(({ bootId }) => bootId === life)
      .flatMap(({ device }) => device?.split(",") ?? []);
    const again = devices.find(({ id }) => liars.includes(id));
    if (again === undefined) return;
    throw new Violation(
      `invariant 3: ${again.id} is used again for ${target}, which it failed to switch off`,
    );
  }

  /**
   * The nodes that survived their fencing, which an administrator would restart after reading the
   * events.
   */
  get toRestart(): readonly Machine[] {
    const { nodes } = this.#world;
    const replicas = [...nodes.values()].flatMap(({ engine }) => engine?.replica ?? []);
    // Read the fencing and the boot id from the same replica, because a removed node's replica
    // has outdated boot ids
    return [...nodes.values()].filter(({ name, powered, bootId }) =>
      replicas.some((replica) => {
        const isPresent = replica.nodes.get(name)?.bootId === bootId;
        return powered && isPresent && exposed(replica).includes(name);
      }),
    );
  }

  get #isCalm(): boolean {
    const { network, nodes } = this.#world;
    const isImpaired = [...nodes.values()].some((node) => node.isImpaired);
    return network.isCalm && network.isWhole && !isImpaired;
  }
}

/** Returns the nodes that, according to the log, survived their fencing. */
function exposed({ fences, nodes }: Replica): readonly NodeName[] {
  return fences
    .filter(({ contradicted }) => contradicted === true)
    .filter(({ target, bootId }) => {
      const record = nodes.get(target);
      const isOpen = record?.condition === "lost" || record?.condition === "fencing";
      return isOpen && record.bootId === bootId;
    })
    .map(({ target }) => target);
}
