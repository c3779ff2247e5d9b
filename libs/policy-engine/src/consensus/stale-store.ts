/**
 * Announces that this node's store is stale, which means that the store may have lost votes or
 * entries that the node had acknowledged. Raft then ignores the node's votes (stale-store.ts in the
 * raft package). The node informs its peers, for their status output, and raises one event when the
 * store becomes stale and another when the store has caught up.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Command, ownAlarm } from "@quorate/replica";
import { RecentContacts } from "../liveness/fence-confirmation-guard.ts";
import { unlistedNodes } from "./voters.ts";

type Alarm = Extract<Command, { kind: "alarm" }>;

/** How often a stale store is announced to peers. */
const ANNOUNCE_MS = 1_000;
/**
 * How often a follower sends each peer the highest write count that it has seen from that peer.
 * Without these reminders, a peer would get its count back only from the leader.
 */
export const REMIND_MS = 10_000;
/**
 * The maximum number of queued changes (store became stale, store caught up) that wait to become
 * events. Older changes appear only in the node's log.
 */
const CHANGES_MAX = 2;

export class StaleStores {
  readonly #node: NodeName;
  readonly #others: RecentContacts = new RecentContacts();
  #announcedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #remindedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /** Identifies the current stale period of this node's store. Null if the store is current. */
  #doubt: number | null = null;
  /** Starts and ends of stale periods that still need an event. */
  readonly #changes: { readonly doubt: number; readonly hasEnded: boolean }[] = [];

  constructor(node: NodeName) {
    this.#node = node;
  }

  /** Records that a peer has reported a stale store. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#others.note(node, nowMs);
  }

  /** Returns the given nodes that recently reported a stale store. */
  among(nodes: readonly NodeName[], nowMs: MonotonicMs): readonly NodeName[] {
    return nodes.filter((node) => this.#others.isRecent(node, nowMs));
  }

  /** Sets the id of this store's current stale period, or null if the store has caught up. */
  set own(doubt: number | null) {
    if (doubt === this.#doubt) return;
    if (this.#doubt !== null) this.#changes.push({ doubt: this.#doubt, hasEnded: true });
    if (doubt !== null) this.#changes.push({ doubt, hasEnded: false });
    this.#doubt = doubt;
    this.#changes.splice(0, this.#changes.length - CHANGES_MAX);
  }

  /** True if the stale store should be announced to peers now. Restarts the interval. */
  isAnnouncementDue(nowMs: MonotonicMs): boolean {
    if (this.#doubt === null || nowMs - this.#announcedAtMs < ANNOUNCE_MS) return false;
    this.#announcedAtMs = nowMs;
    return true;
  }

  /**
   * True if it is time to send each peer the highest write count seen from that peer. Restarts the
   * interval.
   */
  isReminderDue(nowMs: MonotonicMs): boolean {
    if (nowMs - this.#remindedAtMs < REMIND_MS) return false;
    this.#remindedAtMs = nowMs;
    return true;
  }

  /**
   * Removes and returns the pending events. Call only while there is a leader to commit the events.
   */
  takeAlarms({ wallMs }: Time): readonly Alarm[] {
    return this.#changes.splice(0).map((change) => alarmOf(this.#node, change, wallMs));
  }
}

export function staleStoreText(node: NodeName): string {
  return (
    `The store of ${node} is stale: it may have been restored from a backup or a machine ` +
    `snapshot. ${node} has no vote until it has caught up`
  );
}

function alarmOf(
  node: NodeName,
  { doubt, hasEnded }: { readonly doubt: number; readonly hasEnded: boolean },
  atMs: number,
): Alarm {
  return {
    kind: "alarm",
    atMs,
    requestId: `old-store-${node}-${doubt}-${hasEnded ? "ended" : "began"}`,
    ...ownAlarm(hasEnded ? "node.store-current" : "node.store-old", {}),
    severity: hasEnded ? "info" : "warning",
    node,
    resource: null,
    message: hasEnded ? `${node} has caught up and votes again` : staleStoreText(node),
  };
}

export interface CampaignContext {
  readonly members: readonly NodeName[];
  /** The nodes listed in the configuration (`nodes`). */
  readonly listed: readonly NodeName[];
  readonly report: MembershipReport | null;
  /** True once this node has listened long enough to know all running peers. */
  readonly hasListened: boolean;
}

/**
 * Returns the reason why a node with a stale store may not campaign, or null if it may. The store's
 * member list may be stale too, so the node could win an election beside the real cluster, by
 * itself or with nodes restored from the same backup. The node therefore does not campaign while it
 * knows of a peer that is missing from its member list.
 */
export function whyNotCampaign({
  members,
  listed,
  report,
  hasListened,
}: CampaignContext): string | null {
  const known = [...unlistedNodes(report, members), ...listed];
  const others = [...new Set(known.filter((name) => !members.includes(name)))].sort();
  if (others.length > 0) {
    return `its member list lacks ${others.join(", ")} and may be outdated, so it cannot become the leader`;
  }
  return hasListened ? null : "it is still listening for other nodes";
}
