/** The identity of a node's store, as it is kept on disk and sent to peers. */
import type { LogIndex, NodeName } from "@quorate/core";

/** What a node says of its store until the cluster runs, and to anyone who asks. */
export interface Hello {
  readonly node: NodeName;
  /** Identity of the store, drawn at random when it was made. */
  readonly storeId: string;
  /** The store belongs to a cluster that has started. */
  readonly initialised: boolean;
  /** Hash over the node list and the cluster's name. */
  readonly configHash: string;
  readonly clusterUuid: string | null;
  /** Identity of every voter's store; null before the cluster was made. */
  readonly roster: Readonly<Record<NodeName, string>> | null;
  /** The highest that its program knows; version 0.1.0 does not tell. */
  readonly featureLevel?: number;
  /** What all nodes knew when they made the cluster; absent: that is not known. */
  readonly foundingLevel?: number;
  /** Members that do not vote yet. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  /** Entry that changed the members last; absent: none has. */
  readonly changedAt?: LogIndex;
  /**
   * Nodes with which the cluster was made, in order: with them the log begins. If absent, those of
   * the roster.
   */
  readonly founders?: readonly NodeName[];
  /** The store is a member's, and may be older than what it promised. */
  readonly isOld?: true;
}

/** What the store keeps of it. */
export interface StoredIdentity {
  readonly storeId: string;
  readonly clusterUuid: string | null;
  readonly roster: Readonly<Record<NodeName, string>> | null;
  /**
   * What all nodes knew when they made the cluster, for its first leader to write; absent where
   * that is not known.
   */
  readonly foundingLevel?: number;
  /** As in `Hello`. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  readonly changedAt?: LogIndex;
  /** Clusters that this one was recovered from, oldest first (recovered-state.ts). */
  readonly former?: readonly string[];
  readonly founders?: readonly NodeName[];
}

/** A store, and how much it has promised. */
export interface StoreCount {
  readonly storeId: string;
  readonly count: number;
}

/** What is kept of it. */
export interface StoredPromises {
  readonly made: number;
  /** By store. */
  readonly heard: Readonly<Record<string, number>>;
}
