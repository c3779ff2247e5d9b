/**
 * The commands in the Raft log. Every replica applies them in the same order with `applyCommand`
 * (apply.ts), and nothing else changes the CIB, view, fencing ledger, outbox or cursors. The
 * proposer supplies all timestamps, so that replicas stay equal.
 */
import type {
  BootId,
  ClusterEvent,
  EventSeverity,
  LogIndex,
  MachineIdentity,
  NodeName,
  ResourceId,
  SessionId,
  WallMs,
} from "@quorate/core";
import type { CibOperation } from "@quorate/cib";
import type { FenceAction } from "@quorate/fencing-gateway";
import type { OperationResult } from "@quorate/executor";
import type { PatchPart } from "./cib-patch.ts";
import type { DrillChange } from "./drill-state.ts";
import type { Grant } from "./holder-ledger.ts";
import type { MemberList } from "./member-list.ts";
import type { PlugReading } from "./plug-readings.ts";
import type { RunChange } from "./rolling-run.ts";

export interface ViewMember {
  readonly node: NodeName;
  readonly bootId: BootId;
}

/** A member as the DC proposes it. `machine` needs `MACHINE_IDENTITY_LEVEL`. */
export interface ProposedMember extends ViewMember {
  readonly machine?: MachineIdentity;
}

/** A node that leaves the view, with the reason for its removal. */
export interface LostNode {
  readonly node: NodeName;
  /**
   * A human-readable reason, for example "silent on nats, udp:san for 612 ms; suspected by node1,
   * node3, node4".
   */
  readonly reason: string;
  /**
   * A `lost` node must be fenced. A node that `left` runs nothing and has stopped accepting
   * commands.
   */
  readonly how: "lost" | "left";
  /**
   * How long the node had been silent on all links. Absent if the node was not silent, or if the
   * duration is unknown.
   */
  readonly silentMs?: number;
  /** The last lines of the node's crashed kernel. Proposed only from `CRASH_REPORTS_LEVEL` on. */
  readonly kernelLog?: string;
}

/** The reason for an action, kept for `quorate why`. The most direct cause comes first. */
export interface ResourceReason {
  readonly resource: ResourceId;
  readonly task: string;
  readonly from: NodeName | null;
  readonly to: NodeName | null;
  readonly causes: readonly string[];
  /** The candidate nodes, best first. Each line shows how one node's score was calculated. */
  readonly candidates: readonly string[];
}

/** A manual fence request: the action and the requester. */
export interface FenceOrder {
  readonly action: "off" | "reboot";
  readonly by: string;
}

export type MemberChange = "add" | "remove" | "replace" | "promote" | "demote";

/** How long a fencing level took to switch off a machine that had power. */
export interface OffTime {
  /** Identifies the devices of the level, with their parameters. */
  readonly devicesDigest: string;
  readonly elapsedMs: number;
}

/** The changes up to the entry `index` cause no further stops, except of these primitives. */
export interface Settled {
  readonly index: LogIndex;
  readonly except: readonly ResourceId[];
}

export type Command =
  /** A new view (the agreed list of members). The view's id is the log index of this entry. */
  | {
      readonly kind: "view";
      readonly atMs: WallMs;
      readonly dc: NodeName;
      readonly members: readonly ProposedMember[];
      readonly gone: readonly LostNode[];
      /** The cluster was restored onto other machines, so the recorded ones are forgotten. */
      readonly isRestored?: true;
      /** Nodes under whose names another machine was heard. Needs `MACHINE_IDENTITY_LEVEL`. */
      readonly onOtherMachines?: readonly NodeName[];
    }
  /**
   * An executor has accepted the DC. The operation history that the executor reported replaces the
   * node's stored history, and the node may now run resources.
   */
  | {
      readonly kind: "joined";
      readonly atMs: WallMs;
      readonly node: NodeName;
      readonly bootId: BootId;
      readonly session: SessionId;
      readonly history: readonly OperationResult[];
      /** The grants that stay open. Absent if the DC's release has no holder ledger. */
      readonly inProgress?: readonly Grant[];
      /** The stored history and the ledger stand, and `history` is empty. Needs level 9. */
      readonly isUnchanged?: true;
    }
  | {
      readonly kind: "results";
      readonly atMs: WallMs;
      readonly node: NodeName;
      readonly session: SessionId;
      /** The sequence number of the last executor report in `results`. */
      readonly reportSequence: number;
      readonly results: readonly OperationResult[];
    }
  | {
      readonly kind: "cib";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly by: string;
      readonly operation: CibOperation;
      /** The old and new values for the event, if the change is applied to the version `base`. */
      readonly description?: { readonly base: string; readonly changes: string };
    }
  /** One part of a patch of the configuration: see apply-cib-patch.ts. */
  | (PatchPart & {
      readonly kind: "cibPatch";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly by: string;
      /** The same for all parts of a patch. */
      readonly patchId: string;
      /** The `revisionIndex` of the configuration that the patch was made for. */
      readonly base: LogIndex;
      /** The old and new values for the event, or "". */
      readonly changes: string;
    })
  | {
      readonly kind: "fenceStarted";
      readonly atMs: WallMs;
      readonly fenceId: string;
      readonly target: NodeName;
      readonly bootId: BootId | null;
      readonly action: FenceAction;
      readonly gateway: NodeName;
      readonly devices: readonly string[];
      readonly reason: string;
    }
  | {
      readonly kind: "fenceEnded";
      readonly atMs: WallMs;
      readonly fenceId: string;
      readonly outcome: "succeeded" | "failed" | "unknown";
      readonly device: string | null;
      readonly detail: string;
      /** The fencing succeeded, and left the machine running. From feature level 6 on. */
      readonly isIsolated?: true;
      /** Present if the fencing was timed. From feature level 6 on. */
      readonly offTime?: OffTime;
    }
  /** Advances or records a drill: see drill-state.ts. */
  | {
      readonly kind: "drill";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly by: string;
      readonly change: DrillChange;
    }
  /** New readings of a node's plugs: see plug-readings.ts. From feature level 10 on. */
  | {
      readonly kind: "plugs";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly node: NodeName;
      /** All plugs that the configuration names for the node. The entries of others are dropped. */
      readonly mapped: readonly string[];
      readonly readings: readonly PlugReading[];
    }
  /** An administrator confirms that the node is off. Rejected if the node is a member. */
  | {
      readonly kind: "fenceConfirmed";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly target: NodeName;
      readonly by: string;
      /**
       * If set, this entry is not a confirmation but the leader's rejection of a request, and the
       * value is the reason. Requests of any kind are rejected this way: see rejection-entry.ts.
       */
      readonly refused?: string;
      /**
       * The boot that is off, which may still be a member. The leader sets it if another machine
       * answers under the name. From level 10 on.
       */
      readonly bootId?: BootId;
    }
  | {
      readonly kind: "transitionStarted";
      readonly atMs: WallMs;
      readonly transition: number;
      readonly trigger: string;
      readonly reasons: readonly ResourceReason[];
      readonly grants?: readonly Grant[];
    }
  | {
      readonly kind: "transitionEnded";
      readonly atMs: WallMs;
      readonly transition: number;
      readonly outcome: "complete" | "aborted" | "failed";
      readonly detail: string;
      /** The transition keys of the granted operations that were never sent. */
      readonly revoked?: readonly string[];
      readonly settled?: Settled;
    }
  /** Clears a resource's failures, and makes its probes due. A null `node` means all nodes. */
  | {
      readonly kind: "cleanup";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly resource: ResourceId;
      readonly node: NodeName | null;
      readonly by: string;
      /** Also deletes the last known state. */
      readonly deletesHistory?: true;
      /** An administrator has checked that the resource is stopped. Needs `deletesHistory`. */
      readonly confirmsStop?: true;
      /** The UUID of the disk that an administrator accepts for this primitive. Empty for any. */
      readonly acceptedUuid?: string;
    }
  /**
   * Sets a transient node attribute, or removes the attribute if `value` is null. `order` describes
   * a manual fence request, and is used only with the attribute `terminate`. For `dampenMs`, see
   * attribute-dampening.ts. `bootId` is used only with `shutdown`: see stopped-boot.ts.
   */
  | {
      readonly kind: "attribute";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly node: NodeName;
      readonly name: string;
      readonly value: string | null;
      readonly order?: FenceOrder;
      readonly dampenMs?: number;
      /** For an increment: the change is refused unless the current value is this score. */
      readonly expectedScore?: number;
      readonly bootId?: BootId;
    }
  /** An event raised by a service or an external program, such as `fs-instance-alarm.pl`. */
  | {
      readonly kind: "alarm";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly type: string;
      readonly severity: EventSeverity;
      readonly node: NodeName | null;
      readonly resource: ResourceId | null;
      readonly message: string;
      readonly data: Readonly<Record<string, string>>;
    }
  /** Changes the member list. A client requests the change, and the leader fills in `members`. */
  | {
      readonly kind: "members";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly change: MemberChange;
      readonly node: NodeName;
      readonly by: string;
      readonly members?: MemberList;
    }
  /** Raises the cluster's feature level: see apply-feature-level.ts. */
  | {
      readonly kind: "featureLevel";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly level: number;
      readonly by: string;
    }
  /**
   * Writes a named text document that the cluster stores beside the CIB: see apply-documents.ts.
   */
  | {
      readonly kind: "document";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly name: string;
      /** The version being replaced, or 0 for a new document. */
      readonly expected: LogIndex;
      readonly text: string;
      readonly by: string;
      /** A description of what changes, for the event. */
      readonly changes?: string;
    }
  /** Starts or changes the rolling run: see rolling-run.ts. */
  | {
      readonly kind: "rolling";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly by: string;
      readonly change: RunChange;
    }
  /** Redelivers or discards events whose delivery was abandoned: see dead-letters.ts. */
  | {
      readonly kind: "letters";
      readonly atMs: WallMs;
      readonly requestId: string;
      readonly ids: readonly LogIndex[];
      readonly forget: boolean;
      readonly by: string;
    }
  /**
   * Records that a recipient has received all events up to and including the given log position.
   */
  | {
      readonly kind: "cursor";
      readonly recipient: string;
      readonly index: LogIndex;
      readonly ordinal: number;
    };

/** The answer to a request that was committed as a log entry. */
export interface CommandOutcome {
  readonly index: LogIndex;
  readonly error: { readonly code: string; readonly message: string } | null;
  readonly events: readonly ClusterEvent[];
}
