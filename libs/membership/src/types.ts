/**
 * What membership services say to each other (beats) and to their node's other services (reports).
 */
import type { BootId, MonotonicMs, NodeName, SessionId } from "@quorate/core";
import type { KeySpreadReport } from "./key-spread.ts";
import type { Delay } from "./near-miss/delay-cause.ts";
import type { NearMiss } from "./near-miss/near-miss-record.ts";

/** Name of a way beats travel: "nats", or "udp" with the network's name, for example "udp:san". */
export type LinkName = string;

/** Ages in ms since the part last showed progress; null while its process is not there. */
export interface Progress {
  /** Age of the policy-engine's last sign of life to this membership service. */
  readonly policyEngineAgeMs: number | null;
  readonly executorAgeMs: number | null;
  /** How long one of them has been blocked by a write to the data disk. Absent: neither is. */
  readonly diskWaitMs?: number;
}

/**
 * One beat; sent to every peer on every link each `beatIntervalMs` (but see rounds.ts), and at once
 * when what `hears` says changes.
 */
export interface Beat {
  readonly clusterId: string;
  readonly from: NodeName;
  readonly bootId: BootId;
  /** New at each start of the sending process; peers echo it. */
  readonly session: SessionId;
  /** Counts up in one session. */
  readonly sequence: number;
  readonly link: LinkName;
  /** Counts the beats on this link. If absent, each round goes on every link (before 0.3.0). */
  readonly linkSequence?: number;
  /**
   * Sessions of peers as this sender last received them: a receiver counts a beat only if its own
   * session stands here.
   */
  readonly echoes: Readonly<Record<NodeName, SessionId>>;
  /** Peers the sender does not suspect now, sorted. */
  readonly hears: readonly NodeName[];
  /**
   * Peers the sender suspects: heard before (or seeded by the view) and silent since, sorted. Peers
   * never heard are in neither list.
   */
  readonly suspects: readonly NodeName[];
  /**
   * The life for which each of `suspects` is suspected. One that was never heard by the sender is
   * missing, and so are all in beats of 0.1.0.
   */
  readonly suspectedLives: Readonly<Record<NodeName, BootId>>;
  /** The process is being restarted, and its silence counts only after this time. */
  readonly pauseMs?: number;
  /** A scheduling delay that the sender has just had. Used only to explain near misses. */
  readonly delay?: Delay;
  /** Of the sender's program. If absent, an older program sends. */
  readonly version?: string;
  readonly progress: Progress;
  /**
   * "leaving": the process is on its way out in good order. "daemon-down": the policy-engine beats
   * for a dead membership process (see `daemonDownBeat`); such a beat has a session and sequence of
   * its own, and of its content only identity and echoes are used.
   */
  readonly state: "up" | "leaving" | "daemon-down";
}

export interface LinkReport {
  readonly link: LinkName;
  /** ms since the last counted beat; null when none yet. */
  readonly silentMs: number | null;
  readonly up: boolean;
  /** Beats that were sent and did not come since this process began. If absent, none. */
  readonly lost?: number;
}

export interface PeerReport {
  readonly node: NodeName;
  /**
   * `pending`: never heard in this life of the process; one that was seeded becomes `suspected`
   * after the dead time. `alive`, `suspected`: this node's own view. `leaving`: alive, and it says
   * that it leaves.
   */
  readonly state: "pending" | "alive" | "suspected" | "leaving";
  readonly bootId: BootId | null;
  readonly session: SessionId | null;
  /** Voters (this node counted) that suspect it now, in the life of `bootId`; sorted. */
  readonly suspectedBy: readonly NodeName[];
  /** Nodes (this node counted) that hear it now, sorted. If absent, an older program reports. */
  readonly heardBy?: readonly NodeName[];
  /** `suspectedBy.length > voters / 2`. */
  readonly majoritySuspects: boolean;
  /**
   * We hear it and it hears us: its beats, which count only when they echo our session, list us in
   * `hears`. When only one direction works, the side that hears says `alive` and not mutual, the
   * other side suspects.
   */
  readonly mutual: boolean;
  readonly progress: Progress | null;
  /** Of its program, as its last beat says. If absent, not known. */
  readonly version?: string;
  readonly links: readonly LinkReport[];
}

/**
 * State of membership as this node sees it; sent to subscribers at each change and at least every
 * second. A process that has just started knows nothing yet: it sends none before all voters are
 * mutual with it, or the dead time has passed and it has quorum, or its links had 5 s to open.
 */
export interface MembershipReport {
  readonly node: NodeName;
  readonly bootId: BootId;
  readonly session: SessionId;
  /** Counts up; a subscriber ignores an older one of the same session. */
  readonly sequence: number;
  /** More than half of the voters (this node counted) are mutual with this node. */
  readonly connectedQuorum: boolean;
  readonly peers: readonly PeerReport[];
  /**
   * Nodes with the key and the name of this cluster that are heard and are no voters, sorted.
   * If absent, none.
   */
  readonly strangers?: readonly NodeName[];
  /** As in `Progress`, for this node. */
  readonly diskWaitMs?: number;
  /** If absent, an older program reports. */
  readonly key?: KeyReport;
  /** Absent if none are recorded. */
  readonly nearMisses?: readonly NearMiss[];
  /** Of the reporting program. If absent, an older program reports. */
  readonly version?: string;
}

/** How this node's cluster key is known to the others: see key-spread.ts. */
export interface KeyReport extends KeySpreadReport {
  /** Tells keys apart, and does not tell them. */
  readonly id: string;
  /** Since when the former key is valid too; null: it is not. */
  readonly formerMs: number | null;
}

export interface MembershipConfig {
  readonly node: NodeName;
  readonly voters: readonly NodeName[];
  /** Members whose word does not count, and who count for nothing. Default: none. */
  readonly learners?: readonly NodeName[];
  /**
   * False: there is no cluster yet, `voters` are only configured, and nothing is a majority.
   * Default: true.
   */
  readonly founded?: boolean;
  readonly clusterId: string;
  readonly links: readonly LinkName[];
  /** Those that get fewer beats while another works. Default: none. */
  readonly spareLinks?: readonly LinkName[];
  /** Default 100. */
  readonly beatIntervalMs: number;
  /** Silence on all links after which a peer is suspected. Default 600; at least 3 beats. */
  readonly deadTimeMs: number;
  /**
   * Precision of ticks: silence is looked at so often while a beat is missing, and a tick that is
   * later than this says that the process ran late. Default: a quarter of `beatIntervalMs`.
   */
  readonly tickMs?: number;
}

export type MembershipInput =
  | { readonly kind: "tick"; readonly nowMs: MonotonicMs }
  | {
      readonly kind: "beat";
      readonly nowMs: MonotonicMs;
      readonly link: LinkName;
      readonly beat: Beat;
    }
  /** A part of this node showed progress. */
  | {
      readonly kind: "progress";
      readonly nowMs: MonotonicMs;
      readonly part: "policyEngine" | "executor";
      /** How long it has been blocked by a write to its disk. Absent or 0: it is not. */
      readonly diskWaitMs?: number;
    }
  /** The process of a part has ended: whoever restarts services starts it again. */
  | {
      readonly kind: "partEnded";
      readonly nowMs: MonotonicMs;
      readonly part: "policyEngine" | "executor";
    }
  /**
   * Members of the live view: peers expected to be heard, so that their silence counts after a
   * restart of this process.
   */
  | { readonly kind: "seed"; readonly nowMs: MonotonicMs; readonly members: readonly NodeName[] }
  /** The roster is known, or has changed. */
  | {
      readonly kind: "roster";
      readonly nowMs: MonotonicMs;
      readonly voters: readonly NodeName[];
      readonly learners?: readonly NodeName[];
    }
  /** Beats travel on these from now on. */
  | { readonly kind: "links"; readonly nowMs: MonotonicMs; readonly links: readonly LinkName[] }
  | { readonly kind: "leave"; readonly nowMs: MonotonicMs }
  /** This process is about to end, and another to follow. */
  | { readonly kind: "pause"; readonly nowMs: MonotonicMs };

export type MembershipEffect =
  | {
      readonly kind: "sendBeat";
      readonly to: NodeName;
      readonly link: LinkName;
      readonly beat: Beat;
    }
  | { readonly kind: "report"; readonly report: MembershipReport };
