/**
 * The feature level says what every node of a cluster understands. An administrator raises it once
 * all nodes run a version that knows the next level. Until then each node can go back to its old
 * version with its data; afterwards none can. A new cluster starts at the highest level that all its
 * nodes know.
 *
 * Release 0.2.0 knows level 2, 0.3.0 level 4, and 0.4.0 level 5.
 *
 * 1. The first release, 0.1.0.
 * 2. Snapshots: the log drops the entries that they cover, so a lagging node needs one. Also
 *    unfencing, which a DC of level 1 would not record.
 * 3. Members whose store may be stale are not counted (doubt.ts of @quorate/raft).
 * 4. Documents beside the CIB, such as the addresses of the nodes (apply-documents.ts of
 *    @quorate/policy-engine).
 * 5. The event of a stop without quorum has its reason and its own time, and a lost node that
 *    returns with its resources running ends their failover. The record of a node lists the
 *    history that cleanups removed, and the event of a view counts only voters.
 */

/**
 * The highest that this program knows. To be raised whenever the replicated state holds something
 * new: nodes of one level compare it.
 */
export const FEATURE_LEVEL = 5;
/** Of nodes that do not tell. */
export const FIRST_LEVEL = 1;
export const SNAPSHOTS_LEVEL = 2;
export const UNFENCING_LEVEL = 2;
export const DOUBT_LEVEL = 3;
export const DOCUMENTS_LEVEL = 4;
export const OUTAGE_EVENTS_LEVEL = 5;
/** From this level on every node refuses join tokens that were revoked or used up. */
export const JOIN_TOKENS_LEVEL = 5;
/** From this level on every possible DC honours `quorate node expect-pause`. */
export const EXPECTED_PAUSE_LEVEL = 5;
export const CLEANED_HISTORY_LEVEL = 5;
export const VIEW_VOTES_LEVEL = 5;
/** From this level on every node answers the lease requests of watchdogs. */
export const LEASE_QUORUM_LEVEL = 5;
