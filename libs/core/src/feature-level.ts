/**
 * What every node of a cluster understands. It is raised by an administrator once all nodes run a
 * version that knows the next level: until then each can go back to its old version with its data,
 * and from then on none can. A new cluster begins with what its nodes have in common. 1: version
 * 0.1.0. 2: snapshots. The log forgets what they hold, so a node that lags behind needs one. And
 * unfencing:
 *    a DC of level 1 would not record it.
 * 3: members whose store may be old are not counted (doubt.ts of @quorate/raft). 4: documents
 * beside the CIB, such as the addresses of the nodes (documents.ts of @quorate/policy-engine).
 */

/**
 * The highest that this program knows. To be raised whenever the replicated state holds something
 * new: nodes of one level compare it.
 */
export const FEATURE_LEVEL = 4;
/** Of nodes that do not tell. */
export const FIRST_LEVEL = 1;
export const SNAPSHOTS_LEVEL = 2;
export const UNFENCING_LEVEL = 2;
export const DOUBT_LEVEL = 3;
export const DOCUMENTS_LEVEL = 4;
