/** Builds this node's heartbeats, and numbers them. */
import type { MonotonicMs } from "@quorate/core";
import { LinkSchedule } from "./choose-heartbeat-links.ts";
import type { Peer } from "./peer.ts";
import type {
  Beat,
  LinkName,
  MembershipConfig,
  MembershipEffect,
  MembershipSelf,
} from "./types.ts";

export interface HeartbeatRound {
  readonly peers: readonly Peer[];
  readonly suspects: readonly Peer[];
  readonly status: Pick<Beat, "progress" | "state" | "pauseMs" | "mode">;
  /** True for a periodic round, which may skip backup links. */
  readonly isRegular: boolean;
  readonly nowMs: MonotonicMs;
}

export class HeartbeatSender {
  links: readonly LinkName[];
  readonly #identity: Pick<Beat, "clusterId" | "from"> & MembershipSelf;
  readonly #spareLinks: readonly LinkName[];
  readonly #schedule: LinkSchedule;
  #sequence = 0;

  constructor(config: MembershipConfig, self: MembershipSelf) {
    this.links = config.links;
    this.#identity = { clusterId: config.clusterId, from: config.node, ...self };
    this.#spareLinks = config.spareLinks ?? [];
    this.#schedule = new LinkSchedule(config);
  }

  /** Keeps the next round from skipping a backup link. */
  useAllLinksNext(): void {
    this.#schedule.markSkipped();
  }

  /** Returns one heartbeat per link, with the same content for all peers. */
  toAll(round: HeartbeatRound): readonly MembershipEffect[] {
    const { peers, suspects, status } = round;
    this.#sequence += 1;
    const content = {
      ...this.#identity,
      sequence: this.#sequence,
      echoes: echoesOf(peers),
      hears: peers.filter(({ heard }) => heard).map(({ node }) => node),
      suspects: suspects.map(({ node }) => node),
      suspectedLives: Object.fromEntries(
        suspects.flatMap(({ node, bootId }) => (bootId === null ? [] : [[node, bootId]])),
      ),
      ...status,
    };
    const effects: MembershipEffect[] = [];
    for (const link of this.links) {
      const linkSequence = this.#schedule.next(link, round);
      if (linkSequence === null) continue;
      const beat: Beat = { ...content, link, linkSequence };
      for (const { node } of peers) effects.push({ kind: "sendBeat", to: node, link, beat });
    }
    return effects;
  }

  /** Returns a ring heartbeat for each main link. Its size does not depend on the cluster's. */
  toSuccessor(peer: Peer): readonly MembershipEffect[] {
    this.#sequence += 1;
    const { clusterId, from, bootId, session } = this.#identity;
    const beatOn = (link: LinkName): Beat => ({
      clusterId,
      from,
      bootId,
      session,
      sequence: this.#sequence,
      link,
      echoes: echoesOf([peer]),
      hears: [],
      suspects: [],
      suspectedLives: {},
      progress: { policyEngineAgeMs: null, executorAgeMs: null },
      state: "up",
      mode: "ring",
    });
    return this.links
      .filter((link) => !this.#spareLinks.includes(link))
      .map((link) => ({ kind: "sendBeat", to: peer.node, link, beat: beatOn(link) }));
  }
}

function echoesOf(peers: readonly Peer[]): Beat["echoes"] {
  return Object.fromEntries(
    peers.flatMap(({ node, echo }) => (echo === null ? [] : [[node, echo]])),
  );
}
