/**
 * What the cluster promises of a node that lives on although its fencing succeeded: its fence
 * device switches another machine, which no status can show. It is noticed when the DC hears the
 * node. Then that is told, nothing is started until the node is off or restarted, and the device is
 * not asked for it again. Until then resources may run twice (decision D5).
 */
import type { Replica } from "@quorate/replica";
import type { BootId, NodeName } from "@quorate/core";
import type { ExecutorRequest } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/** The DC listens for 3 s, so that nothing counts which was on its way before the power went. */
const NOTICED_MS = 6_000;

/** Where it looks. */
interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly nodes: ReadonlyMap<NodeName, Machine>;
}

export class Promises {
  readonly #world: Observed;
  /** Life -> since when the DC hears it, and the log calls it fenced. */
  readonly #heard = new Map<BootId, { readonly dc: string; readonly sinceMs: number }>();

  constructor(world: Observed) {
    this.#world = world;
  }

  /** It is noticed. */
  reported(observer: Machine, { peers, connectedQuorum }: MembershipReport): void {
    const { engine, engineSession } = observer;
    if (engine?.raftStatus.role !== "leader" || engineSession === null) return;
    const { nowMs } = this.#world.queue;
    for (const { node, bootId, state } of peers) {
      if (bootId === null) continue;
      const record = engine.replica.nodes.get(node);
      const isMissed = record?.condition === "fenced" && record.bootId === bootId;
      if (!isMissed || state !== "alive" || !connectedQuorum || !this.#isCalm) {
        this.#heard.delete(bootId);
        continue;
      }
      const known = this.#heard.get(bootId);
      if (known?.dc !== engineSession) {
        this.#heard.set(bootId, { dc: engineSession, sinceMs: nowMs });
      } else if (nowMs - known.sinceMs > NOTICED_MS) {
        const heard = `${observer.name} hears it for ${NOTICED_MS} ms`;
        throw new Violation(`invariant 3: ${node} lives on after its fencing, and ${heard}`);
      }
    }
  }

  /** Recovery is halted. */
  commanded(request: ExecutorRequest, replica: Replica): void {
    if (request.kind !== "execute" || request.operation.task !== "start") return;
    const { resource, agent } = request.operation;
    if (agent.class === "stonith") return;
    const [node] = exposed(replica);
    if (node === undefined) return;
    throw new Violation(
      `invariant 3: start of ${resource} while ${node} lives on after its fencing`,
    );
  }

  /** The device is not believed again. */
  asked({ target, devices, action }: FenceRequest, replica: Replica): void {
    if (action === "on") return;
    const life = replica.nodes.get(target ?? "")?.bootId ?? null;
    const liars = replica.fences
      .filter((fence) => fence.contradicted === true && fence.target === target)
      .filter(({ bootId }) => bootId === life)
      .flatMap(({ device }) => device?.split(",") ?? []);
    const again = devices.find(({ id }) => liars.includes(id));
    if (again === undefined) return;
    throw new Violation(`invariant 3: ${again.id} is asked again for ${target}, which it spared`);
  }

  /** What an administrator restarts who reads the events. */
  get toRestart(): readonly Machine[] {
    const { nodes } = this.#world;
    const replicas = [...nodes.values()].flatMap(({ engine }) => engine?.replica ?? []);
    // In one replica: that of a node that was removed remembers lives that are long over
    return [...nodes.values()].filter(({ name, powered, bootId }) =>
      replicas.some((replica) => {
        const isPresent = replica.nodes.get(name)?.bootId === bootId;
        return powered && isPresent && exposed(replica).includes(name);
      }),
    );
  }

  get #isCalm(): boolean {
    const { network, nodes } = this.#world;
    const isHampered = [...nodes.values()].some((node) => node.isHampered);
    return network.isCalm && network.isWhole && !isHampered;
  }
}

/** Nodes of which the log says that they live on. */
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
