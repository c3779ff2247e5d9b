/** Judges the announcements of one floating address, and the client's ARP entry for it. */
import type { NodeName } from "@quorate/core";
import type { ArpClients } from "../clients.ts";
import { type FloatingAddress, MONITOR_MS } from "../network-site.ts";
import { canBeCommanded, settledForMs } from "./cluster-state.ts";
import { NOTICE_MS } from "./comparison.ts";
import { EVIDENCE, type History } from "./history.ts";

export interface AddressParts {
  readonly address: FloatingAddress;
  readonly history: History;
  readonly clients: ArpClients;
  /** True from the beginning of the address's start on the node until the end of its stop. */
  readonly isHolder: (node: NodeName) => boolean;
  readonly report: (violation: string) => void;
}

/** A node learns within this time that its stop is recorded, or that it has lost quorum. */
const LAG_MS = 2_000;

export class AddressJudge {
  readonly #parts: AddressParts;
  /** When each node last held the address, or last was in no position to learn otherwise. */
  readonly #heldAtMs = new Map<NodeName, number>();
  #staleSinceMs: number | null = null;

  constructor(parts: AddressParts) {
    this.#parts = parts;
  }

  onAnnouncement(node: NodeName): void {
    const { address, history, isHolder, report } = this.#parts;
    const heldAtMs = this.#heldAtMs.get(node) ?? Number.NEGATIVE_INFINITY;
    if (!isHolder(node) && history.nowMs - heldAtMs > LAG_MS)
      report(`${node} announces ${address.ip}, which it does not hold`);
    const { length } = Object.keys(history.now);
    const minorityMs = history.heldForMs((moment) => 2 * moment[node]!.reached.length <= length);
    if (length > 2 && minorityMs > LAG_MS) report(`${node} announces ${address.ip} without quorum`);
  }

  judgeCache(): void {
    const { address, history, clients, isHolder, report } = this.#parts;
    const nodes = Object.keys(history.now);
    const isUnsettled = settledForMs(history) < 0;
    for (const node of nodes) {
      const hasHeld = history.nowMs - (this.#heldAtMs.get(node) ?? -Infinity) <= LAG_MS;
      // The log has its stop only once it is back in the cluster
      const mayNotKnow = isUnsettled || !canBeCommanded(history, node);
      if (isHolder(node) || (hasHeld && mayNotKnow)) this.#heldAtMs.set(node, history.nowMs);
    }
    const holder = nodes.find((node) => clients.canReach(node, address));
    const target = clients.targetOf(address);
    if (holder === undefined || holder === target) return void (this.#staleSinceMs = null);
    this.#staleSinceMs ??= history.nowMs;
    const staleMs = Math.min(history.nowMs - this.#staleSinceMs, settledForMs(history));
    const waitMs = this.#couldNoticeReturn(holder, this.#staleSinceMs) ? NOTICE_MS : MONITOR_MS;
    if (staleMs <= waitMs + LAG_MS || !canBeCommanded(history, holder)) return;
    const since = `${Math.round(history.nowMs - this.#staleSinceMs)} ms`;
    report(
      `the client still sends ${address.ip} to ${target}, but can reach ${holder} for ${since}`,
    );
  }

  /** True if the node had long been without answers before that time, and has had them since. */
  #couldNoticeReturn(node: NodeName, atMs: number): boolean {
    const { address, history } = this.#parts;
    const silence = history
      .periods((moment) => moment[node]!.ports[address.network]!.evidence <= EVIDENCE.silence)
      .at(-1);
    if (silence === undefined || Math.abs(silence.toMs - atMs) > NOTICE_MS / 4) return false;
    return silence.toMs - silence.fromMs > NOTICE_MS;
  }
}
