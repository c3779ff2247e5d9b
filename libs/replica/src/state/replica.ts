/**
 * The replicated state: CIB, view, what is known of each node, the fencing ledger, the outbox and
 * its cursors. Only `applyCommand` (apply.ts) changes it; replicas that applied the same entries
 * are equal (invariant 1).
 */
import { type Cib, type XmlElement, digestCib } from "@quorate/cib";
import {
  FIRST_LEVEL,
  type BootId,
  type ClusterEvent,
  type LogIndex,
  type MachineIdentity,
  type NodeName,
  type ResourceId,
  type SessionId,
  type WallMs,
} from "@quorate/core";
import type { FenceAction } from "@quorate/fencing-gateway";
import type { CibRevision } from "./cib-history.ts";
import type { StagedPatch } from "./cib-patch.ts";
import type { CommandOutcome, FenceOrder, ResourceReason, ViewMember, OffTime } from "./command.ts";
import type { PendingDeletion } from "./pending-deletion.ts";
import { type DrillState, NO_DRILLS } from "./drill-state.ts";
import type { EventDraft } from "./event-draft.ts";
import { type HolderLedger, emptyLedger } from "./holder-ledger.ts";
import { type LedgerNotes, restoredNotes } from "./ledger-notes.ts";
import type { Roster } from "./member-list.ts";
import type { PlugTable } from "./plug-readings.ts";
import type { ResourceIndex } from "./resource-index.ts";
import type { RollingRun } from "./rolling-run.ts";

export interface View {
  /** The log index of the view's entry, or 0 before the first view. */
  readonly id: LogIndex;
  readonly dc: NodeName | null;
  readonly members: readonly ViewMember[];
  readonly atMs: WallMs;
}

/**
 * A node's condition in the replicated state.
 * - `pending`: never seen since bootstrap.
 * - `member`: in the view.
 * - `lost`: must be fenced before its resources start elsewhere.
 * - `fencing`: lost, with a committed fence intent. This boot will never be admitted again.
 * - `fenced`: confirmed off, or isolated.
 * - `left`: left cleanly; runs no managed resources and accepts no commands.
 */
export type NodeCondition = "pending" | "member" | "lost" | "fencing" | "fenced" | "left";

export interface NodeRecord {
  readonly condition: NodeCondition;
  readonly bootId: BootId | null;
  /** The machine of `bootId`, if known (node-machines.ts). */
  readonly machine?: MachineIdentity;
  /**
   * `heard`: another machine has used the node's name while this boot may have run resources.
   * `at-risk`: a fencing has begun since then, and may have switched that machine.
   */
  readonly otherMachine?: "heard" | "at-risk";
  /**
   * The id of the executor process that most recently accepted a DC during the node's current boot,
   * or null if none has.
   */
  readonly session: SessionId | null;
  /** The sequence number of the last committed report from the executor process `session`. */
  readonly reportSequence: number;
  /**
   * Set once the member's whole history was committed at `SHORT_CLAIM_LEVEL`, since its admission.
   * Older releases have kept less of each result.
   */
  readonly hasWholeHistory?: true;
  /** The reason why the node is out of the view. Empty for a member. */
  readonly reason: string;
  /**
   * `silence`: its heartbeats stopped. `fencing`: it was fenced as a member, and the reason is a
   * whole sentence. Absent for a member, if it is unknown, and below `CAUSE_FIELDS_LEVEL`.
   */
  readonly reasonKind?: "silence" | "fencing" | "other";
  readonly sinceMs: WallMs;
  /** A manual fence request that has not been carried out yet. */
  readonly order?: FenceOrder;
  /** For a lost node, the primitives that ran elsewhere at its loss (inactive-on-lost-node.ts). */
  readonly absent?: readonly ResourceId[];
  /**
   * Set by `quorate recover` on every other node. The node stays lost until it is confirmed off
   * (recovered-state.ts).
   */
  readonly isCutOff?: true;
  /** Set while the node is `fenced`, if the fencing left this boot running. */
  readonly isIsolated?: true;
  /** This boot's failures that were counted ahead of their reports (unreported-failures.ts). */
  readonly counted?: readonly string[];
  /**
   * For each resource cleaned up during this boot, the newest result that the cleanup removed
   * (cleaned-history.ts).
   */
  readonly cleaned?: readonly CleanupMark[];
}

/** Identifies the newest result that a cleanup removed from a resource's history on one node. */
export interface CleanupMark {
  readonly resource: ResourceId;
  readonly callId: number;
  /** The result's time by the node's own clock, as in `last-rc-change`. */
  readonly atSeconds: number;
}

/** The unverified histories of one boot of a node. */
interface LocalMarks {
  readonly bootId: BootId | null;
  readonly histories: readonly XmlElement[];
}

export interface FenceRecord {
  readonly fenceId: string;
  readonly target: NodeName;
  readonly bootId: BootId | null;
  readonly action: FenceAction;
  readonly gateway: NodeName;
  readonly devices: readonly string[];
  readonly reason: string;
  readonly startedAtMs: WallMs;
  readonly outcome: "pending" | "succeeded" | "failed" | "unknown";
  /** The device that produced the outcome. Several devices are separated by commas. */
  readonly device: string | null;
  readonly detail: string;
  readonly endedAtMs: WallMs | null;
  /** The index of the entry with the outcome. Absent while the fencing is pending. */
  readonly endedIndex?: LogIndex;
  /** Set if the fencing cut the node off from storage or a network, and did not end its boot. */
  readonly isIsolated?: true;
  readonly offTime?: OffTime;
  /** True if the fencing succeeded but the same boot kept sending heartbeats. */
  readonly contradicted?: boolean;
}

/** One entry of the decision history of a resource. */
export interface DecisionRecord {
  readonly transition: number;
  readonly atMs: WallMs;
  readonly trigger: string;
  readonly reason: ResourceReason;
}

/** A group or primitive whose node was lost and that is not running again yet. */
export interface Displaced {
  readonly from: NodeName;
  readonly sinceMs: WallMs;
  /** How long the node had been silent when it was declared lost. */
  readonly silentMs?: number;
}

export interface StoredDocument {
  /** The index of the log entry that wrote this document. */
  readonly version: LogIndex;
  readonly text: string;
}

export interface Incident {
  /** The log position of the incident's first event, as `<index>.<ordinal>`. */
  readonly began: string;
  readonly atMs: WallMs;
}

/** Consecutive failures of one resource on one node, each soon after a start. */
export interface FailureStreak {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly bootId: BootId | null;
  /** The digest of the resource's configuration at the last failure. */
  readonly definition: string;
  readonly count: number;
  readonly failedAtMs: WallMs;
  /**
   * When the resource was restarted after the last failure, or null if it has not been restarted
   * yet.
   */
  readonly startedAtMs: WallMs | null;
}

export interface DeadLetter {
  /** The index of the entry that created this dead letter. */
  readonly id: LogIndex;
  readonly sink: string;
  readonly recipient: string;
  /** The delivery error. */
  readonly reason: string;
  /** When delivery was abandoned. */
  readonly atMs: WallMs;
  readonly event: ClusterEvent;
}

export const FENCE_RECORDS_MAX = 200;
export const DECISIONS_PER_RESOURCE_MAX = 20;
export const OUTBOX_KEPT_MIN = 2_000;
/**
 * The maximum number of events in the outbox. Above this limit, even undelivered events are
 * dropped: see outbox-trim.ts.
 */
export const OUTBOX_KEPT_MAX = 20_000;
export const REQUESTS_REMEMBERED_MAX = 2_000;
export const FENCED_BOOT_IDS_MAX = 1_000;

export interface Replica {
  applied: LogIndex;
  /** The cluster's feature level, which never decreases: see apply-feature-level.ts. */
  featureLevel: number;
  /**
   * The cluster's creation time, used in event ids. Null if an older version created the cluster.
   */
  founding: string | null;
  /**
   * The member list, or null if the list has not changed since bootstrap. Each node keeps the
   * bootstrap list in its own store.
   */
  roster: Roster | null;
  cib: Cib;
  /** The changes of the configuration, oldest first: see cib-history.ts. */
  readonly cibHistory: CibRevision[];
  /** The parts of unfinished patches, by patch id: see apply-cib-patch.ts. */
  readonly stagedPatches: Map<string, StagedPatch>;
  /** The deletions whose resources have yet to stop, oldest first: see deletions.ts. */
  deletions: readonly PendingDeletion[];
  view: View;
  readonly nodes: Map<NodeName, NodeRecord>;
  /** Where each resource may be active: see holder-ledger.ts. */
  ledger: HolderLedger;
  /** Not compared between replicas: see ledger-notes.ts. */
  notes: LedgerNotes;
  readonly fences: FenceRecord[];
  /** The boots that have a fence intent, oldest first: see fence-intents.ts. */
  readonly fencedBootIds: Set<string>;
  drills: DrillState;
  plugs: PlugTable;
  readonly outbox: ClusterEvent[];
  readonly cursors: Map<string, { readonly index: LogIndex; readonly ordinal: number }>;
  readonly decisions: Map<ResourceId, readonly DecisionRecord[]>;
  readonly displaced: Map<ResourceId, Displaced>;
  /**
   * Nodes that caused a leadership transfer because a DC could not reach them: see
   * unreachable-executors.ts.
   */
  readonly unreached: Set<NodeName>;
  /** The consecutive failures of each resource on each node: see failure-streaks.ts. */
  readonly failureRows: Map<string, FailureStreak>;
  /** The text documents stored beside the CIB, by name: see apply-documents.ts. */
  readonly documents: Map<string, StoredDocument>;
  /** The open incidents (groups of related events), by node or resource: see incidents.ts. */
  readonly incidents: Map<string, Incident>;
  /** The events whose delivery was abandoned: see dead-letters.ts. */
  readonly deadLetters: DeadLetter[];
  /** The current rolling run, or else the last one. */
  run: RollingRun | null;
  transition: number;
  lastChange: { readonly atMs: WallMs; readonly by: string };
  /** Outcomes of requests by id, so that a proposal that arrives twice is applied once. */
  readonly requests: Map<string, CommandOutcome["error"]>;
  /** A cached index of the configured resources, rebuilt when the configuration changes. */
  index: ResourceIndex | null;
  /** Not replicated: see local-marks.ts. */
  localMarks: ReadonlyMap<NodeName, LocalMarks>;
}

/**
 * Returns the state before the first log entry. `nodes` are the voters, and `cib` is the initial
 * document that every node starts from.
 */
export function createReplica(nodes: readonly NodeName[], cib: Cib): Replica {
  const replica: Replica = {
    applied: 0,
    featureLevel: FIRST_LEVEL,
    founding: null,
    roster: null,
    cib,
    cibHistory: [],
    stagedPatches: new Map(),
    deletions: [],
    view: { id: 0, dc: null, members: [], atMs: 0 },
    nodes: new Map(),
    ledger: emptyLedger(),
    notes: restoredNotes(),
    fences: [],
    fencedBootIds: new Set(),
    drills: NO_DRILLS,
    plugs: new Map(),
    outbox: [],
    cursors: new Map(),
    decisions: new Map(),
    displaced: new Map(),
    unreached: new Set(),
    failureRows: new Map(),
    documents: new Map(),
    incidents: new Map(),
    deadLetters: [],
    run: null,
    transition: 0,
    lastChange: { atMs: 0, by: "" },
    requests: new Map(),
    index: null,
    localMarks: new Map(),
  };
  resetNodes(replica, nodes);
  return replica;
}

/** Sets the initial nodes after bootstrap. Call only before the first entry is applied. */
export function resetNodes(replica: Replica, nodes: readonly NodeName[]): void {
  replica.nodes.clear();
  for (const node of nodes) replica.nodes.set(node, newNodeRecord());
}

export function newNodeRecord(): NodeRecord {
  return {
    condition: "pending",
    bootId: null,
    session: null,
    reportSequence: 0,
    reason: "",
    sinceMs: 0,
  };
}

/** True if the node has yet to be fenced. */
export function isLost({ nodes }: Pick<Replica, "nodes">, node: NodeName): boolean {
  const condition = nodes.get(node)?.condition;
  return condition === "lost" || condition === "fencing";
}

/** The result of applying one command. */
export interface Applied {
  readonly events: readonly EventDraft[];
  readonly error: CommandOutcome["error"];
}

/**
 * Returns a short summary of the replica, for comparing nodes. Replicas that applied the same
 * entries have the same summary.
 */
export function replicaDigest(replica: Replica): string {
  return `${replica.applied}:${replica.view.id}:${replica.transition}:${replica.fences.length}:${replica.outbox.at(-1)?.index ?? 0}:${digestCib(replica.cib)}`;
}
