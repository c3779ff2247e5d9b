/**
 * The admission of a lost node that has rebooted makes its fencing needless, so the fencing waits for
 * that round trip. If the quorum needs the node's vote, the fencing waits as long as a cold start.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, hasFenceIntent } from "@quorate/replica";
import { doubtAboutBoot } from "../../node-state/new-boot.ts";

/** Enough for a claim of the executor, and the commit of a view. */
const ADMISSION_MS = 1_000;

interface Wait {
  readonly lost: BootId | null;
  readonly sinceMs: MonotonicMs;
  isVoteNeeded: boolean;
}

export class RejoiningVoters {
  readonly #replica: Replica;
  readonly #waitMs: number;
  /** There is one wait for each lost boot, however often this node is elected. */
  readonly #waits = new Map<NodeName, Wait>();

  constructor(replica: Replica, waitMs: number) {
    this.#replica = replica;
    this.#waitMs = waitMs;
  }

  isAwaited(node: NodeName, report: MembershipReport, nowMs: MonotonicMs): boolean {
    if (!report.peers.some((peer) => peer.node === node && this.#isRejoining(peer))) return false;
    const lost = this.#replica.nodes.get(node)!.bootId;
    if (this.#waits.get(node)?.lost !== lost)
      this.#waits.set(node, { lost, sinceMs: nowMs, isVoteNeeded: false });
    const wait = this.#waits.get(node)!;
    wait.isVoteNeeded ||= !this.#hasQuorumWithoutThem(report);
    return nowMs - wait.sinceMs < (wait.isVoteNeeded ? this.#waitMs : ADMISSION_MS);
  }

  #isRejoining(peer: PeerReport): boolean {
    const { node, state, bootId } = peer;
    const record = this.#replica.nodes.get(node);
    if (record?.condition !== "lost" && record?.condition !== "fencing") return false;
    if (state !== "alive" || bootId === null || bootId === record.bootId) return false;
    if (record.order?.action === "off") return false;
    if (hasFenceIntent(this.#replica, { node, bootId })) return false;
    // Another store may yet be accepted, or turn out to be that of the previous boot
    return doubtAboutBoot(this.#replica, peer, "known") === null;
  }

  #hasQuorumWithoutThem({ peers }: MembershipReport): boolean {
    const voters = peers.filter(({ node }) => this.#replica.roster?.members[node]?.votes !== false);
    const present = voters.filter((peer) => peer.state === "alive" && !this.#isRejoining(peer));
    // The DC is a voter too. One of two nodes gains its quorum by the fencing
    return voters.length < 2 || 2 * (present.length + 1) > voters.length + 1;
  }
}
