/**
 * Completes the promotion of a third voter if the leader failed before it announced the commit.
 * Until the survivors have applied the promotion, every election needs the lost leader's vote.
 * Source: docs/adr/0022-nodes-come-and-go.md.
 */
import type { LogIndex } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { CommandCodec } from "../io/engine-io.ts";
import type { Packet } from "../io/packet.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { LocalStore } from "./local-store.ts";
import type { RaftDriver } from "./raft-driver.ts";

export interface UnfinishedPromotionOptions {
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: RaftDriver;
  readonly out: StepOutput;
}

export class UnfinishedPromotion {
  readonly #options: UnfinishedPromotionOptions;

  constructor(options: UnfinishedPromotionOptions) {
    this.#options = options;
  }

  /** Call when this node has started a campaign, and has applied all committed entries. */
  onCampaign(): void {
    const index = this.#pendingIndex();
    if (index !== null) this.#options.out.raft({ kind: "commitReceived", index });
  }

  /**
   * Learns of the commit from a candidate's member list. The promoted node may have the longer log,
   * and must then campaign itself.
   */
  onPacket({ message, changedAt }: Extract<Packet, { readonly kind: "raft" }>): void {
    if (message.kind !== "preVote" || changedAt !== this.#pendingIndex()) return;
    const peerEnd = { index: message.lastIndex, term: message.lastTerm };
    this.#options.out.raft({ kind: "commitLikePeer", index: changedAt, peerEnd });
  }

  /** Returns the index of the next member change, if that change makes three voters of two. */
  #pendingIndex(): LogIndex | null {
    const { codec, replica, store, consensus } = this.#options;
    const { voters, learners } = store.electorate;
    if (voters.length !== 2 || learners.length === 0) return null;
    // A node that is catching up knows a newer member list than its replica does
    if ((store.identity.changedAt ?? 0) > replica.applied) return null;
    for (let index = replica.applied + 1; index <= consensus.lastIndex; index += 1) {
      const { data } = consensus.entry(index)!;
      if (data.length === 0) continue;
      const command = codec.peek?.(data) ?? codec.decode(data);
      if (command.kind === "members") return command.change === "promote" ? index : null;
    }
    return null;
  }
}
