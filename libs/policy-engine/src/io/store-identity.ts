/** The identity of a node's store, as it is kept on disk and sent to peers. */
import type { LogIndex, NodeName } from "@quorate/core";

/**
 * A message that describes the sender's store. A node sends hellos during cluster discovery, and to
 * peers whose information is outdated.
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
  /** The highest feature level that the sender supports. */
  readonly featureLevel?: number;
  /** The highest feature level that all nodes supported at bootstrap. Absent if unknown. */
  readonly foundingLevel?: number;
  /** The store ids of the members that do not vote yet, by node. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  /** The log index of the last membership change. Absent if there has been none. */
  readonly changedAt?: LogIndex;
  /**
   * The nodes that bootstrapped the cluster, in order. A replay of the log starts with these nodes.
   * Default: the nodes in `roster`.
   */
  readonly founders?: readonly NodeName[];
  /** Set if the sender is a member whose store is stale. */
  readonly isOld?: true;
}

/** The persisted part of a `Hello`. */
export interface StoredIdentity {
  readonly storeId: string;
  readonly clusterUuid: string | null;
  readonly roster: Readonly<Record<NodeName, string>> | null;
  /**
   * The highest feature level that all nodes supported at bootstrap, which the first leader
   * commits. Absent if unknown.
   */
  readonly foundingLevel?: number;
  /** The store ids of the members that do not vote yet, by node. */
  readonly learners?: Readonly<Record<NodeName, string>>;
  readonly changedAt?: LogIndex;
  /**
   * The UUIDs of the clusters that `quorate recover` replaced with this cluster, oldest first
   * (recovered-state.ts).
   */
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
  /** The highest write count seen from each peer, by store id. */
  readonly heard: Readonly<Record<string, number>>;
}
