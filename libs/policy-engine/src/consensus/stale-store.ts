/**
 * What a node says and does while its store may be older than what it promised. Nobody counts it
 * then (stale-store.ts of @quorate/raft), and it says so: to each other node, for their status, and by an
 * event when the doubt begins and when it ends.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Command, ownAlarm } from "@quorate/replica";
import { RecentContacts } from "../liveness/fence-confirmation-guard.ts";
import { unlistedNodes } from "./voters.ts";

type Alarm = Extract<Command, { kind: "alarm" }>;

/** How often the other nodes are told. */
const ANNOUNCE_MS = 1_000;
/** How often followers say what they remember of each other: otherwise only a leader does. */
const REMIND_MS = 10_000;
/** A beginning and its end: of older ones the log tells. */
const CHANGES_MAX = 2;

export class StaleStores {
  readonly #node: NodeName;
  readonly #others: RecentContacts = new RecentContacts();
  #announcedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #remindedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /** Of this node's store. Null: it is in none. */
  #doubt: number | null = null;
  /** What the cluster is to be told. */
  readonly #changes: { readonly doubt: number; readonly hasEnded: boolean }[] = [];

  constructor(node: NodeName) {
    this.#node = node;
  }

  /** Another node said that its store may be old. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#others.note(node, nowMs);
  }

  /** Those of these nodes that said so a moment ago. */
  among(nodes: readonly NodeName[], nowMs: MonotonicMs): readonly NodeName[] {
    return nodes.filter((node) => this.#others.isRecent(node, nowMs));
  }

  /** The doubt in which this node's store is now. */
  set own(doubt: number | null) {
    if (doubt === this.#doubt) return;
    if (this.#doubt !== null) this.#changes.push({ doubt: this.#doubt, hasEnded: true });
    if (doubt !== null) this.#changes.push({ doubt, hasEnded: false });
    this.#doubt = doubt;
    this.#changes.splice(0, this.#changes.length - CHANGES_MAX);
  }

  /** Whether the others are to be told now. */
  isAnnouncementDue(nowMs: MonotonicMs): boolean {
    if (this.#doubt === null || nowMs - this.#announcedAtMs < ANNOUNCE_MS) return false;
    this.#announcedAtMs = nowMs;
    return true;
  }

  /** Whether each other node is to be told now what is remembered of its store. */
  isReminderDue(nowMs: MonotonicMs): boolean {
    if (nowMs - this.#remindedAtMs < REMIND_MS) return false;
    this.#remindedAtMs = nowMs;
    return true;
  }

  /** The events that are due. To be asked while there is somebody to write them. */
  takeAlarms({ wallMs }: Time): readonly Alarm[] {
    return this.#changes.splice(0).map((change) => alarmOf(this.#node, change, wallMs));
  }
}

export function staleStoreText(node: NodeName): string {
  return (
    `The store of ${node} is older than what ${node} promised, or a copy: it came from a backup, or ` +
    `from a snapshot of the machine. ${node} has no vote until it has caught up`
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
    message: hasEnded ? `${node} has caught up, and votes again` : staleStoreText(node),
  };
}

export interface CampaignContext {
  readonly members: readonly NodeName[];
  /** `nodes` of the configuration. */
  readonly listed: readonly NodeName[];
  readonly report: MembershipReport | null;
  /** For long enough. */
  readonly hasListened: boolean;
}

/**
 * The list of members may be as old as the rest of the store. With that alone, or with others from
 * the same backup, this node would lead beside the cluster that goes on. So it does not campaign
 * while it knows of any node that the list lacks. Null: it may.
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
    return `its list of members lacks ${others.join(", ")}, and may be old: it can follow, and not lead`;
  }
  return hasListened ? null : "it listens for other nodes first";
}
