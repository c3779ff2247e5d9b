/**
 * The DC's duties in two-node mode: marks the voters as caught up, and lets the peer vote only
 * while it is a member of the view. Source: docs/adr/0029-two-nodes.md, rules 1 and 6.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import {
  CAUGHT_UP_ATTRIBUTE,
  type Command,
  type NodeCondition,
  hasCaughtUpMark,
  hasFenceIntent,
} from "@quorate/replica";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { doubtAboutBoot, hasLoggedOtherMachine } from "../node-state/new-boot.ts";
import type { TwoNodeContext } from "./context.ts";
import { awaitsSbdNotice } from "./peer-fencing.ts";

const OUT_OF_VIEW: ReadonlySet<NodeCondition | undefined> = new Set([
  "left",
  "lost",
  "fencing",
  "fenced",
] as const);
/** A mark that is not applied within this time is proposed again. */
const MARK_RETRY_MS = 1_000;
/** A node that has not announced its SBD devices this long after its admission may never do so. */
const SBD_NOTICE_MS = 10_000;

export class PeerVote {
  readonly #context: TwoNodeContext;
  /** When the mark of each node was last proposed, and for which boot and member list. */
  readonly #proposed = new Map<NodeName, { readonly key: string; readonly atMs: MonotonicMs }>();
  #marks = 0;

  constructor(context: TwoNodeContext) {
    this.#context = context;
  }

  /** Returns the commands that are due. Call only on the DC, between changes of the member list. */
  due(peer: NodeName, time: Time): readonly Command[] {
    const { store, consensus, replica } = this.#context;
    const { voters } = store.electorate;
    const marks = voters.flatMap((node) => this.#markIfDue(node, time) ?? []);
    // Both nodes of a stopped cluster keep their votes, so that both disks have the whole log
    const isOut =
      OUT_OF_VIEW.has(replica.nodes.get(peer)?.condition) && replica.view.members.length > 0;
    if (!isOut || voters.length !== 2 || !consensus.isUpToDate(peer)) return marks;
    if (this.#isInDoubt(peer, time)) return marks;
    const requestId = `demote-${peer}-${replica.applied}`;
    const demote = { kind: "members", change: "demote", node: peer, by: "the cluster" } as const;
    return [...marks, { ...demote, atMs: time.wallMs, requestId }];
  }

  /**
   * True if the learner may get its vote. The sole voter must be marked first, or it could not take
   * over if the learner failed right after the promotion. A sole voter with a fence intent gets no
   * mark, and needs a second voter to hand over to. A voter that cannot be fenced yet would block
   * the cluster if it failed.
   */
  mayPromote(learner: NodeName, { wallMs }: Time): boolean {
    const { replica, observations } = this.#context;
    const { report } = observations;
    const record = replica.nodes.get(learner);
    if (record?.condition !== "member") return false;
    const isNew = Math.abs(wallMs - record.sinceMs) < SBD_NOTICE_MS;
    if (isNew && awaitsSbdNotice(replica, learner)) return false;
    const isReady =
      report !== null && (hasCaughtUpMark(replica, report) || hasFenceIntent(replica, report));
    return isReady && !isAskedToLeave(replica.cib, learner);
  }

  /** The known boot would miss a demotion that another machine commits, and could take over. */
  #isInDoubt(peer: NodeName, { nowMs }: Time): boolean {
    const { replica, observations, stores } = this.#context;
    if (hasLoggedOtherMachine(replica, peer)) return true;
    const heard = observations.report?.peers.find(({ node }) => node === peer);
    return heard !== undefined && doubtAboutBoot(replica, heard, stores.of(peer, nowMs)) !== null;
  }

  #markIfDue(node: NodeName, { nowMs, wallMs: atMs }: Time): Command | null {
    const { config, replica, store } = this.#context;
    const { condition, bootId = null } = replica.nodes.get(node) ?? {};
    if (condition !== "member" || bootId === null || hasCaughtUpMark(replica, { node, bootId }))
      return null;
    const key = `${bootId} ${store.identity.changedAt}`;
    const last = this.#proposed.get(node);
    if (last?.key === key && nowMs - last.atMs < MARK_RETRY_MS) return null;
    this.#proposed.set(node, { key, atMs: nowMs });
    this.#marks += 1;
    const requestId = `caught-up/${config.session}/${this.#marks}`;
    return { kind: "attribute", atMs, requestId, node, name: CAUGHT_UP_ATTRIBUTE, value: bootId };
  }
}
