/**
 * Announces this node's floating addresses again: when their link or its neighbours return, and at
 * the interval of their monitor. A switch that forwards nothing drops the agent's announcements.
 */
import { type Cib, clusterValue, effectiveMeta, isTrue } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { holdersOf, isActiveOn, nodeAttribute } from "@quorate/replica";
import type { NetworkPorts } from "../io/network-ports.ts";
import type { FloatingAddress } from "../resource-state/floating-addresses.ts";
import type { TaskContext } from "./task-context.ts";

/** One packet may be lost, so the announcement after a return is repeated after this time. */
const REPEAT_MS = 1_000;

interface Held {
  readonly address: FloatingAddress;
  dueMs: MonotonicMs;
  isRepeatDue: boolean;
}

export class AddressAnnouncer {
  readonly #context: TaskContext;
  readonly #announce: NetworkPorts["announce"];
  #held = new Map<ResourceId, Held>();
  #nextMs = Number.POSITIVE_INFINITY;

  constructor(context: TaskContext, announce: NetworkPorts["announce"]) {
    this.#context = context;
    this.#announce = announce;
  }

  /** Call after the replica has changed. */
  update(addresses: readonly FloatingAddress[]): void {
    const { node, engine, timers } = this.#context;
    const { cib, ledger } = engine.replica;
    const held = addresses.filter(({ id, isAnnounced }) => {
      const [holder, other] = holdersOf(ledger, id);
      const isOnlyHolder = holder?.node === node && other === undefined;
      return isOnlyHolder && isAnnounced && isActiveOn(cib, id, node);
    });
    const first = (address: FloatingAddress): Omit<Held, "address"> => ({
      dueMs: timers.nowMs() + address.monitorIntervalMs,
      isRepeatDue: false,
    });
    this.#held = new Map(
      held.map((one) => [one.id, { ...(this.#held.get(one.id) ?? first(one)), address: one }]),
    );
    this.#planNext();
  }

  onReturn(addresses: readonly FloatingAddress[]): void {
    for (const held of addresses.flatMap(({ id }) => this.#held.get(id) ?? [])) {
      held.dueMs = this.#context.timers.nowMs();
      held.isRepeatDue = true;
    }
    this.#planNext();
  }

  /** Call only while this node is a member with quorum. */
  tick(): void {
    const { node, engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    if (nowMs < this.#nextMs) return;
    const due = [...this.#held.values()].filter(({ dueMs }) => dueMs <= nowMs);
    for (const held of due) {
      held.dueMs = nowMs + (held.isRepeatDue ? REPEAT_MS : held.address.monitorIntervalMs);
      held.isRepeatDue = false;
    }
    this.#planNext();
    // In maintenance, an administrator may have given the address to another machine as well
    const ips = due
      .filter(({ address }) => !isInMaintenance(engine.replica.cib, address.id, node))
      .map(({ address }) => address.ip);
    if (ips.length > 0) this.#announce(ips);
  }

  #planNext(): void {
    this.#nextMs = Math.min(...this.#held.values().map(({ dueMs }) => dueMs));
  }
}

function isInMaintenance(cib: Cib, id: ResourceId, node: NodeName): boolean {
  return (
    clusterValue(cib, "maintenance-mode") ||
    isTrue(nodeAttribute(cib, node, "maintenance")) ||
    isTrue(effectiveMeta(cib, id, "maintenance"))
  );
}
