/** The identity of a node's store, as it is kept on disk and sent to peers. */
import type { LogIndex, NodeName } from "@quorate/core";

/**
 * Describes a node's store. Sent during cluster discovery, and to nodes with outdated information.
 */
export interface Hello {
  readonly node: NodeName;
  /** A random id, chosen when the store was created. */
  readonly storeId: string;
  /** True if the store belongs to a cluster. */
  readonly initialised: boolean;
  /** Hash over the node list and the cluster's name. */
  readonly configHash: string;
  readonly clusterUuid: string | null;
  /** The store id of every voter. Null before bootstrap. */
  readonly roster: Readonly<Record<NodeName, string>> | null;
  /** The highest feature level that the sender supports. Version 0.1.0 omits it. */
  readonly featureLevel?: number;
  /** The highest feature level that all nodes supported at bootstrap. Absent if unknown. */
  readonly foundingLevel?: number;
  /** Members that do not vote yet. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  /** The log index of the last membership change. Absent if there has been none. */
  readonly changedAt?: LogIndex;
  /** The nodes at bootstrap, in order; the log is replayed from this list. Default: `roster`. */
  readonly founders?: readonly NodeName[];
  /** Set if the sender is a member whose store is stale. */
  readonly isOld?: true;
}

/** The persisted part of a `Hello`. */
export interface StoredIdentity {
  readonly storeId: string;
  readonly clusterUuid: string | null;
  readonly roster: Readonly<Record<NodeName, string>> | null;
  /** The feature level for the first leader to commit, as in `Hello`. Absent if unknown. */
  readonly foundingLevel?: number;
  /** As in `Hello`. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  readonly changedAt?: LogIndex;
  /** Clusters that this one was recovered from, oldest first (recovered-state.ts). */
  readonly former?: readonly string[];
  readonly founders?: readonly NodeName[];
}

/** A store and its write count (write-counter.ts). */
export interface StoreCount {
  readonly storeId: string;
  readonly count: number;
}

/** The persisted write counters. `made` is this store's own count. */
export interface StoredPromises {
  readonly made: number;
  /** The highest count seen from each peer, by store id. */
  readonly heard: Readonly<Record<string, number>>;
}
