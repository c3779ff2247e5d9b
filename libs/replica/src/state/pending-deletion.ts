/** The replicated record of deleted primitives that have yet to stop. deletions.ts maintains it. */
import type { LogIndex, NodeName, ResourceId } from "@quorate/core";
import type { OrderLink } from "./order-links.ts";
import type { Tree } from "./tree-patch.ts";

export interface DeletedPrimitive {
  readonly id: ResourceId;
  readonly definition: Tree;
  /** Its clone, without the resource inside; and the clone's primitives in their order. */
  readonly clone?: { readonly definition: Tree; readonly members: readonly ResourceId[] };
}

/** One change of the configuration that has deleted primitives with holders. */
export interface PendingDeletion {
  readonly index: LogIndex;
  /** Never empty. */
  readonly primitives: readonly DeletedPrimitive[];
  /** The links of the deleted primitives, and of the other members of their groups. */
  readonly links: readonly OrderLink[];
  /** The primitives that were created with or after the deletion. Any may be a new name. */
  readonly successors: readonly ResourceId[];
  /** The successors that have been active since, once for each node. */
  readonly served?: readonly { readonly id: ResourceId; readonly node: NodeName }[];
  /** True for `delete --no-stop`, which stops no remaining resource. */
  readonly sparesUsers: boolean;
}
