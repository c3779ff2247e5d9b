/**
 * The round trip that a former member must pass to rejoin the view: its executor accepts this DC's
 * claim, which needs the bus and the node's disk. Source: docs/adr/0034-liveness-record.md.
 */
import type { Authority, BootId, MonotonicMs, NodeName } from "@quorate/core";
import type { ExecutorReply } from "@quorate/executor";
import type { LostNode, Replica, ViewMember } from "@quorate/replica";
import type { OutgoingRequest } from "../../io/effects.ts";
import { ExecutorLink } from "../transition/executor-link.ts";

export class Readmission {
  readonly answered: Map<NodeName, BootId> = new Map();
  readonly #dc: NodeName;
  readonly #nextToken: () => number;
  readonly #links = new Map<NodeName, ExecutorLink>();
  /** Boots whose loss the scheduler has yet to see. They must not outrun their fencing. */
  readonly #undecided = new Map<NodeName, BootId | null>();

  constructor(dc: NodeName, nextToken: () => number) {
    this.#dc = dc;
    this.#nextToken = nextToken;
  }

  onView(gone: readonly LostNode[], { nodes }: Replica): void {
    this.#links.clear();
    for (const { node, how } of gone)
      if (how === "lost") this.#undecided.set(node, nodes.get(node)?.bootId ?? null);
  }

  /** Call when a transition begins, or the scheduler has found nothing to do. */
  onDecision(): void {
    this.#undecided.clear();
  }

  /** Returns the claims that are due. An answer counts only until the next call. */
  ask(
    candidates: readonly ViewMember[],
    authority: Authority,
    nowMs: MonotonicMs,
  ): readonly OutgoingRequest[] {
    const due = candidates.filter(({ node, bootId }) => this.#undecided.get(node) !== bootId);
    this.answered.clear();
    for (const [node, { claimed }] of this.#links)
      if (claimed || !due.some((one) => one.node === node)) this.#links.delete(node);
    return due.flatMap(({ node }) => {
      const known = this.#links.get(node);
      if (known !== undefined) return known.tick(this.#dc, nowMs);
      const link = new ExecutorLink({ node, authority, nextToken: this.#nextToken });
      this.#links.set(node, link);
      return link.claim(authority, this.#dc, nowMs);
    });
  }

  onReply(node: NodeName, token: number, reply: ExecutorReply, nowMs: MonotonicMs): void {
    for (const event of this.#links.get(node)?.receive(token, reply, nowMs).events ?? [])
      if (event.kind === "claimed") this.answered.set(node, event.reply.bootId);
  }
}
