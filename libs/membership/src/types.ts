/**
 * The heartbeats that membership services exchange, and the reports that they give to local
 * services.
 */
import type { BootId, MachineIdentity, MonotonicMs, NodeName, SessionId } from "@quorate/core";
import type { KernelLine } from "./crash-reports/kernel-line.ts";
import type { TestReceipt } from "./crash-reports/path-test.ts";
import type { KeyRolloutReport } from "./key-rollout.ts";
import type { Delay } from "./near-miss/delay-cause.ts";
import type { NearMiss } from "./near-miss/near-miss-record.ts";

/** The name of a heartbeat link: "nats", or "udp:" and a network name, such as "udp:san". */
export type LinkName = string;

/**
 * Time in ms since each local service's last liveness signal. A value is null while that service's
 * process is not running.
 */
export interface Progress {
  /** Time since the policy-engine's last liveness signal to this membership service. */
  readonly policyEngineAgeMs: number | null;
  readonly executorAgeMs: number | null;
  /** How long either service has been blocked on a write to the data disk. Absent if neither is. */
  readonly diskWaitMs?: number;
}

/**
 * A heartbeat. It is sent to every peer on every link each `beatIntervalMs` (see choose-heartbeat-links.ts
 * for the exception), and at once when `hears` changes.
 */
export interface Beat {
  readonly clusterId: string;
  readonly from: NodeName;
  readonly bootId: BootId;
  /**
   * A random id chosen at each start of the sending process. Peers echo the id in their own
   * heartbeats.
   */
  readonly session: SessionId;
  /** The heartbeat's sequence number, which increases within a session. */
  readonly sequence: number;
  readonly link: LinkName;
  /** The heartbeat's sequence number on this link, absent from ring and proxy heartbeats. */
  readonly linkSequence?: number;
  /**
   * The latest session id that the sender has received from each peer. A receiver accepts a
   * heartbeat only if it finds its own current session id here.
   */
  readonly echoes: Readonly<Record<NodeName, SessionId>>;
  /** Peers whose heartbeats the sender currently receives, sorted. */
  readonly hears: readonly NodeName[];
  /**
   * The peers that the sender suspects, sorted. A suspected peer is silent now, and either was
   * reachable before or is a member of the current view. A non-member that was never seen is listed
   * neither here nor in `hears`.
   */
  readonly suspects: readonly NodeName[];
  /**
   * For each node in `suspects`, the boot id that the suspicion applies to. A suspect is omitted if
   * the sender never received a heartbeat from it.
   */
  readonly suspectedLives: Readonly<Record<NodeName, BootId>>;
  /**
   * Announces that the sending process is about to restart. Receivers wait this long before they
   * start the dead-time timer for the sender.
   */
  readonly pauseMs?: number;
  /**
   * A scheduling delay that the sender has just had. Receivers use this field only to explain a gap
   * in the sender's heartbeats.
   */
  readonly delay?: Delay;
  /** The sender's Quorate version. Absent from ring and proxy heartbeats. */
  readonly version?: string;
  /** Absent if the sender has none, and from ring and proxy heartbeats. */
  readonly machine?: MachineIdentity;
  readonly progress: Progress;
  /**
   * "leaving" announces a planned departure. "daemon-down" marks a proxy heartbeat, which the
   * policy-engine sends while the membership process is down (see `daemonDownBeat`). A proxy
   * heartbeat has its own session id and sequence numbers, and receivers use only its sender
   * identity and `echoes`.
   */
  readonly state: "up" | "leaving" | "daemon-down";
  /**
   * The sender's part in idle mode (idle-ring.ts). Absent if the sender needs all heartbeats.
   * - `alarm`: the same, and idle mode has just ended because the ring was interrupted.
   * - `ready`: the sender enters idle mode once all its peers are ready too.
   * - `idle`: the sender is in idle mode.
   * - `ring`: the same, in a short heartbeat that has no node lists and no progress.
   */
  readonly mode?: "alarm" | "ready" | "idle" | "ring";
}

export interface LinkReport {
  readonly link: LinkName;
  /** Time since the last accepted heartbeat; null if there was none. */
  readonly silentMs: number | null;
  readonly up: boolean;
  /** Number of heartbeats lost since this process started. Absent if zero. */
  readonly lost?: number;
}

/** The kernel log of a peer that has crashed. Not authenticated. */
export interface Crash {
  /** The first line that announced the crash. */
  readonly headline: string;
  /** The lines around it, shortened. */
  readonly lines: readonly string[];
  /** False after an oops that the kernel has survived. The node may still be running. */
  readonly isFatal: boolean;
}

export interface PeerReport {
  readonly node: NodeName;
  /**
   * This node's own opinion of the peer. `pending` means that this process has not accepted a
   * heartbeat from the peer yet. A pending peer that is a member of the current view becomes
   * `suspected` after the dead time. `leaving` means that the peer is alive and has announced its
   * departure.
   */
  readonly state: "pending" | "alive" | "suspected" | "leaving";
  readonly bootId: BootId | null;
  readonly session: SessionId | null;
  /** The voters that suspect the peer with this `bootId`, sorted. This node may be one of them. */
  readonly suspectedBy: readonly NodeName[];
  /** The nodes, including this one, that receive the peer's heartbeats; sorted. */
  readonly heardBy: readonly NodeName[];
  /** True if more than half of all voters are in `suspectedBy`. */
  readonly majoritySuspects: boolean;
  /**
   * True if heartbeats work in both directions: we accept the peer's heartbeats, and those
   * heartbeats list this node in `hears`. If only one direction works, the node that still receives
   * heartbeats reports the peer as `alive` but not mutual, and the other node suspects its peer.
   */
  readonly mutual: boolean;
  readonly progress: Progress | null;
  /** The peer's Quorate version from its last heartbeat, if known. */
  readonly version?: string;
  /** The machine of `bootId`, if known. */
  readonly machine?: MachineIdentity;
  readonly links: readonly LinkReport[];
  /** Set if this node suspects the peer, and a kernel crash is the last thing that came from it. */
  readonly crash?: Crash;
}

/**
 * This node's view of the membership, sent to subscribers on each change and at least every second.
 * After startup, the first report is sent as soon as heartbeats work in both directions with all
 * peers, or the dead time has passed and there is quorum, or 5 s have passed.
 */
export interface MembershipReport {
  readonly node: NodeName;
  readonly bootId: BootId;
  readonly session: SessionId;
  /** Increases within a session. Subscribers ignore a report with a lower number. */
  readonly sequence: number;
  /**
   * True if more than half of the voters, including this node, are mutually connected with this
   * node.
   */
  readonly connectedQuorum: boolean;
  readonly peers: readonly PeerReport[];
  /**
   * Unknown peers, sorted: nodes that send heartbeats with this cluster's key and name but are not
   * members. Absent if there are none.
   */
  readonly strangers?: readonly NodeName[];
  /**
   * How long this node's policy-engine or executor has been blocked on a write to the data disk.
   * Absent if neither is blocked.
   */
  readonly diskWaitMs?: number;
  /** Set in idle mode. `peers` then stays as it was when the mode began. */
  readonly isIdle?: true;
  /** The state of the cluster key and its rotation. */
  readonly key?: KeyReport;
  /** Recent heartbeat gaps and scheduling delays. Absent if none are recorded. */
  readonly nearMisses?: readonly NearMiss[];
  /** The peers' recent receipts for this node's test of crash reports. Absent if there are none. */
  readonly testReceipts?: readonly TestReceipt[];
  /** This node's Quorate version. */
  readonly version?: string;
  readonly machine?: MachineIdentity;
}

/** The state of a cluster key rotation; see key-rollout.ts. */
export interface KeyReport extends KeyRolloutReport {
  /** Identifies the current key without revealing it. */
  readonly id: string;
  /** Time since the cluster key was changed. Null unless the previous key is still accepted. */
  readonly formerMs: number | null;
}

/** The identity of this process: its node's boot id and a random session id chosen at startup. */
export interface MembershipSelf {
  readonly bootId: BootId;
  readonly session: SessionId;
  /** The Quorate version, if known. */
  readonly version?: string;
  readonly machine?: MachineIdentity;
}

export interface MembershipConfig {
  readonly node: NodeName;
  readonly voters: readonly NodeName[];
  /**
   * Non-voting members. They do not count towards quorum, or towards the majority that must suspect
   * a peer. Default: none.
   */
  readonly learners?: readonly NodeName[];
  /**
   * False before the cluster is bootstrapped: `voters` is then only the configured list, and there
   * is never quorum. Default: true.
   */
  readonly founded?: boolean;
  readonly clusterId: string;
  readonly links: readonly LinkName[];
  /** Backup links, which carry fewer heartbeats while another link is up. Default: none. */
  readonly spareLinks?: readonly LinkName[];
  /** Interval between heartbeats. Default 100. */
  readonly beatIntervalMs: number;
  /**
   * Silence on all links after which a peer is suspected. Default 600; at least 3 heartbeat
   * intervals.
   */
  readonly deadTimeMs: number;
  /**
   * Tick precision: the polling interval while a heartbeat is missing, and the delay beyond which a
   * tick counts as late. Default: a quarter of `beatIntervalMs`.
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
  /** A line of the kernel log has arrived from a peer's address. */
  | {
      readonly kind: "kernelLine";
      readonly nowMs: MonotonicMs;
      readonly from: NodeName;
      readonly line: KernelLine;
    }
  /** A local service sent a liveness signal. */
  | {
      readonly kind: "progress";
      readonly nowMs: MonotonicMs;
      readonly part: "policyEngine" | "executor";
      /**
       * How long the service has been blocked on a disk write. Absent or 0 if it is not blocked.
       */
      readonly diskWaitMs?: number;
      /** How long the signal waited until it was polled. Absent for a message. */
      readonly ageMs?: number;
      /** True if the policy-engine allows idle mode. */
      readonly isIdle?: boolean;
    }
  /** Ends idle mode, and prevents it for one dead time. */
  | { readonly kind: "wake"; readonly nowMs: MonotonicMs }
  /** A local service's process has exited. The service manager is expected to restart it. */
  | {
      readonly kind: "partEnded";
      readonly nowMs: MonotonicMs;
      readonly part: "policyEngine" | "executor";
    }
  /**
   * Names the members of the current view. They can become suspected even if this process has never
   * received a heartbeat from them.
   */
  | { readonly kind: "seed"; readonly nowMs: MonotonicMs; readonly members: readonly NodeName[] }
  /** The member list was loaded or has changed. */
  | {
      readonly kind: "roster";
      readonly nowMs: MonotonicMs;
      readonly voters: readonly NodeName[];
      readonly learners?: readonly NodeName[];
    }
  /** Replaces the set of heartbeat links. */
  | { readonly kind: "links"; readonly nowMs: MonotonicMs; readonly links: readonly LinkName[] }
  | { readonly kind: "leave"; readonly nowMs: MonotonicMs }
  /** This process is about to restart, so peers should wait for it. */
  | { readonly kind: "pause"; readonly nowMs: MonotonicMs };

export type MembershipEffect =
  | {
      readonly kind: "sendBeat";
      readonly to: NodeName;
      readonly link: LinkName;
      readonly beat: Beat;
    }
  | { readonly kind: "report"; readonly report: MembershipReport };
