/**
 * Carries kernel lines to the membership services, and records for the checkers which of them no
 * later heartbeat has refuted. Source: docs/adr/0037-crash-reports.md.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { KernelLine } from "@quorate/membership";
import type { EventQueue } from "./event-queue.ts";
import type { Network } from "./network.ts";

interface Receiver {
  /** The id of the membership process, or null while it is down. */
  readonly session: string | null;
  onKernelLine(from: NodeName, line: KernelLine): void;
}

interface Surroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly nodes: ReadonlyMap<NodeName, Receiver>;
}

const PANIC = "Kernel panic - not syncing: Attempted to kill init!";
const OOPS = ["Oops: 0002 [#1] SMP", "RIP: 0010:driver_irq+0x5/0x10"];
export type Printout = "panic" | "fatalOops" | "survivedOops";
const PRINTOUTS: Readonly<Record<Printout, readonly string[]>> = {
  panic: [PANIC, "Call Trace:"],
  /** With kdump, the crash kernel starts here. */
  fatalOops: OOPS,
  survivedOops: [...OOPS, "---[ end trace 0000000000000000 ]---"],
};

export class KernelLogs {
  /** The boots that have crashed, and reported it at once to all nodes. */
  readonly crashedBoots: Set<BootId> = new Set();
  readonly #world: Surroundings;
  /** By sender and receiver: when the last unrefuted line arrived. */
  readonly #unrefuted = new Map<NodeName, Map<NodeName, number>>();
  readonly #refutedAtMs = new Map<NodeName, number>();
  readonly #seen = new Set<string>();
  #sequence = 0;

  constructor(world: Surroundings) {
    this.#world = world;
  }

  print(printout: Printout): readonly KernelLine[] {
    const uptimeUs = Math.round(this.#world.queue.nowMs * 1_000);
    return PRINTOUTS[printout].map((text) => {
      this.#sequence += 1;
      return { isFromKernel: true, sequence: this.#sequence, uptimeUs, text };
    });
  }

  /** Sends the lines through the network, to all other nodes. */
  send(from: NodeName, lines: readonly KernelLine[]): void {
    const { network, nodes } = this.#world;
    for (const to of nodes.keys()) {
      for (const line of to === from ? [] : lines)
        network.sendDatagram(
          from,
          to,
          () => line.text.length,
          () => this.deliver(from, to, line),
        );
    }
  }

  /** Hands over a line with the source address of `from`, even if that node is cut off. */
  deliver(from: NodeName, to: NodeName, line: KernelLine): void {
    const { nodes, queue } = this.#world;
    const receiver = nodes.get(to);
    if (receiver === undefined || receiver.session === null) return;
    const id = `${receiver.session} ${line.sequence}`;
    const isRepeatedHeadline = this.#seen.has(id) && [PANIC, OOPS[0]].includes(line.text);
    this.#seen.add(id);
    const receivers = this.#unrefuted.get(from) ?? new Map<NodeName, number>();
    if (!isRepeatedHeadline) this.#unrefuted.set(from, receivers.set(to, queue.nowMs));
    receiver.onKernelLine(from, line);
  }

  onHeartbeat(from: NodeName, to: NodeName, sentAtMs: number): void {
    const receivers = this.#unrefuted.get(from);
    if (receivers === undefined || sentAtMs <= (receivers.get(to) ?? Infinity)) return;
    receivers.delete(to);
    this.#refutedAtMs.set(from, this.#world.queue.nowMs);
  }

  /** The last time at which some node had an unrefuted line from this one. */
  unrefutedAtMs(node: NodeName): number {
    if ((this.#unrefuted.get(node)?.size ?? 0) > 0) return this.#world.queue.nowMs;
    return this.#refutedAtMs.get(node) ?? Number.NEGATIVE_INFINITY;
  }
}
