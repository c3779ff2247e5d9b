/**
 * The round trip that a former member must pass to rejoin the view: its executor accepts this DC's
 * claim, which needs the bus and the node's disk. After a crash loop, the executor must also stay
 * up, or the node would take resources back and be fenced after every boot. Source:
 * docs/adr/0034-liveness-record.md.
 */
import type { Authority, BootId, MonotonicMs, NodeName } from "@quorate/core";
import type { ExecutorReply } from "@quorate/executor";
import type { LostNode, Replica, ViewMember } from "@quorate/replica";
import type { OutgoingRequest } from "../../io/effects.ts";
import { isForCrashLoop } from "../../node-state/crash-loop-losses.ts";
import { ExecutorLink } from "../transition/executor-link.ts";

export class Readmission {
  readonly answered: Map<NodeName, BootId> = new Map();
  readonly #dc: NodeName;
  readonly #nextToken: () => number;
  readonly #links = new Map<NodeName, ExecutorLink>();
  /** The boots whose executors have accepted the claims of these links. */
  readonly #bootIds = new WeakMap<ExecutorLink, BootId>();
  readonly #wasInCrashLoop = new Set<NodeName>();
  /** Boots whose loss the scheduler has yet to see. They must not outrun their fencing. */
  readonly #undecided = new Map<NodeName, BootId | null>();

  constructor(dc: NodeName, nextToken: () => number) {
    this.#dc = dc;
    this.#nextToken = nextToken;
  }

  /** `links` are those of the previous view's members. */
  onView(gone: readonly LostNode[], { nodes }: Replica, links: Iterable<ExecutorLink>): void {
    this.#links.clear();
    for (const { node, unstableProcesses } of links)
      if (unstableProcesses > 1) this.#wasInCrashLoop.add(node);
      else this.#wasInCrashLoop.delete(node);
    for (const [node, record] of nodes) if (isForCrashLoop(record)) this.#wasInCrashLoop.add(node);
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
    for (const [node, link] of this.#links)
      if (this.#hasPassed(link) || !due.some((one) => one.node === node)) this.#links.delete(node);
    return due.flatMap(({ node }) => {
      const known = this.#links.get(node);
      if (known !== undefined) return known.tick(this.#dc, nowMs);
      const link = new ExecutorLink({ node, authority, nextToken: this.#nextToken });
      this.#links.set(node, link);
      return link.claim(authority, this.#dc, nowMs);
    });
  }

  onReply(node: NodeName, token: number, reply: ExecutorReply, nowMs: MonotonicMs): void {
    const link = this.#links.get(node);
    if (link === undefined) return;
    for (const event of link.receive(token, reply, nowMs).events) {
      if (event.kind === "claimed") this.#bootIds.set(link, event.reply.bootId);
      if (event.kind === "restarted") link.forgetCommands();
    }
    if (this.#hasPassed(link)) this.answered.set(node, this.#bootIds.get(link)!);
  }

  #hasPassed({ node, claimed, unstableProcesses }: ExecutorLink): boolean {
    return claimed && (unstableProcesses === 0 || !this.#wasInCrashLoop.has(node));
  }
}
