/**
 * The replicated state: CIB, view, what is known of each node, the fencing ledger, the outbox and
 * its cursors. Only `applyCommand` (apply.ts) changes it; replicas that applied the same entries
 * are equal (invariant 1).
 */
import { type Cib, digestCib } from "@quorate/cib";
import {
  FIRST_LEVEL,
  type BootId,
  type ClusterEvent,
  type LogIndex,
  type NodeName,
  type ResourceId,
  type SessionId,
  type WallMs,
} from "@quorate/core";
import type { FenceAction } from "@quorate/fencing-gateway";
import type { CommandOutcome, FenceOrder, ResourceReason, ViewMember } from "./command.ts";
import type { EventDraft } from "./event-draft.ts";
import type { Roster } from "./member-list.ts";
import type { ResourceIndex } from "./resource-index.ts";

export interface View {
  /** Log index of its entry; 0 before the first. */
  readonly id: LogIndex;
  readonly dc: NodeName | null;
  readonly members: readonly ViewMember[];
  readonly atMs: WallMs;
}

/**
 * `pending`: never seen since the cluster was made. `member`: in the view. `lost`: must be fenced
 * before anything of it starts elsewhere. `fencing`: as lost, and its boot id will never be
 * admitted again. `fenced`: confirmed off. `left`: it closed its gate with nothing active.
 */
export type NodeCondition = "pending" | "member" | "lost" | "fencing" | "fenced" | "left";

export interface NodeRecord {
  readonly condition: NodeCondition;
  readonly bootId: BootId | null;
  /** Executor that answered the claim of this life. */
  readonly session: SessionId | null;
  /** Highest report of that session in the log. */
  readonly reportSequence: number;
  /** Why it is lost; "" otherwise. */
  readonly reason: string;
  readonly sinceMs: WallMs;
  /** Somebody asked for it to be fenced, which was not done yet. */
  readonly order?: FenceOrder;
  /** Of a lost node: primitives that were certainly not active there (fencing-dependencies.ts). */
  readonly absent?: readonly ResourceId[];
  /** Of a lost node: only that it is off settles it (recovered-state.ts). */
  readonly isCutOff?: true;
  /** History of this boot that cleanups removed (cleaned-history.ts). */
  readonly cleaned?: readonly CleanupMark[];
}

/** The newest result of a resource on one node that a cleanup removed. */
export interface CleanupMark {
  readonly resource: ResourceId;
  readonly callId: number;
  /** By the clock of that node, as in `last-rc-change`. */
  readonly atSeconds: number;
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
  /** Device that gave the outcome, or those, separated by commas, that gave it together. */
  readonly device: string | null;
  readonly detail: string;
  readonly endedAtMs: WallMs | null;
  /** Entry that gave the outcome; absent while it is pending. */
  readonly endedIndex?: LogIndex;
  /** It succeeded, and the life that it ended was heard afterwards. */
  readonly contradicted?: boolean;
}

/** One entry of the decision history of a resource. */
export interface DecisionRecord {
  readonly transition: number;
  readonly atMs: WallMs;
  readonly trigger: string;
  readonly reason: ResourceReason;
}

/** A group or primitive that lost its node and is not back yet. */
export interface Displaced {
  readonly from: NodeName;
  readonly sinceMs: WallMs;
  /** How long the node had been silent by then. */
  readonly silentMs?: number;
}

export interface StoredDocument {
  /** Index of the entry that wrote it. */
  readonly version: LogIndex;
  readonly text: string;
}

export interface Incident {
  /** Place of the event that began it: `<index>.<ordinal>`. */
  readonly began: string;
  readonly atMs: WallMs;
}

/** Failures in a row of one resource on one node, none of them long after a start. */
export interface FailureStreak {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly bootId: BootId | null;
  /** Of its configuration at the last failure. */
  readonly definition: string;
  readonly count: number;
  readonly failedAtMs: WallMs;
  /** Since when it has run since; null: it was not started again yet. */
  readonly startedAtMs: WallMs | null;
}

export interface DeadLetter {
  /** Index of the entry that gave it up. */
  readonly id: LogIndex;
  readonly sink: string;
  readonly recipient: string;
  /** What the recipient said. */
  readonly reason: string;
  /** When it was given up. */
  readonly atMs: WallMs;
  readonly event: ClusterEvent;
}

export const FENCE_RECORDS_MAX = 200;
export const DECISIONS_PER_RESOURCE_MAX = 20;
export const OUTBOX_KEPT_MIN = 2_000;
/** Of who confirms nothing for so long some are dropped: see outbox-trim.ts. */
export const OUTBOX_KEPT_MAX = 20_000;
export const REQUESTS_REMEMBERED_MAX = 2_000;
export const FENCED_BOOT_IDS_MAX = 1_000;

export interface Replica {
  applied: LogIndex;
  /** See apply-feature-level.ts. Never goes down. */
  featureLevel: number;
  /**
   * When the cluster was made: part of the ids of its events. Null: by a version that knew none.
   */
  founding: string | null;
  /** Null while it is the one with which the cluster was made: every store has that. */
  roster: Roster | null;
  cib: Cib;
  view: View;
  readonly nodes: Map<NodeName, NodeRecord>;
  readonly fences: FenceRecord[];
  /** Lives that were sentenced, oldest first: see fence-intents.ts. */
  readonly fencedBootIds: Set<string>;
  readonly outbox: ClusterEvent[];
  readonly cursors: Map<string, { readonly index: LogIndex; readonly ordinal: number }>;
  readonly decisions: Map<ResourceId, readonly DecisionRecord[]>;
  readonly displaced: Map<ResourceId, Displaced>;
  /** Nodes for whose sake a DC that did not reach them let another lead. See unreachable-executors.ts. */
  readonly unreached: Set<NodeName>;
  /** See restart-pause.ts. */
  readonly failureRows: Map<string, FailureStreak>;
  /** See apply-documents.ts. */
  readonly documents: Map<string, StoredDocument>;
  /** See incidents.ts. */
  readonly incidents: Map<string, Incident>;
  /** See dead-letters.ts. */
  readonly deadLetters: DeadLetter[];
  transition: number;
  lastChange: { readonly atMs: WallMs; readonly by: string };
  /** Outcomes of requests by id, so that a proposal that arrives twice is applied once. */
  readonly requests: Map<string, CommandOutcome["error"]>;
  /** Derived from the configuration; rebuilt when it changes. */
  index: ResourceIndex | null;
}

/**
 * The state before the first entry. `nodes` are the voters, `cib` the initial document every node
 * starts from.
 */
export function createReplica(nodes: readonly NodeName[], cib: Cib): Replica {
  const replica: Replica = {
    applied: 0,
    featureLevel: FIRST_LEVEL,
    founding: null,
    roster: null,
    cib,
    view: { id: 0, dc: null, members: [], atMs: 0 },
    nodes: new Map(),
    fences: [],
    fencedBootIds: new Set(),
    outbox: [],
    cursors: new Map(),
    decisions: new Map(),
    displaced: new Map(),
    unreached: new Set(),
    failureRows: new Map(),
    documents: new Map(),
    incidents: new Map(),
    deadLetters: [],
    transition: 0,
    lastChange: { atMs: 0, by: "" },
    requests: new Map(),
    index: null,
  };
  resetNodes(replica, nodes);
  return replica;
}

/** Before the first entry only: the founding of the cluster has fixed who its nodes are. */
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

/** What applying one command did. */
export interface Applied {
  readonly events: readonly EventDraft[];
  readonly error: CommandOutcome["error"];
}

/** Equal on replicas that applied the same entries; compared between nodes. */
export function replicaDigest(replica: Replica): string {
  return `${replica.applied}:${replica.view.id}:${replica.transition}:${replica.fences.length}:${replica.outbox.at(-1)?.index ?? 0}:${digestCib(replica.cib)}`;
}
