/** Recognises the operations that a node ran on its own, without a DC, while it had no quorum. */
import type { Operation } from "./types.ts";

/**
 * The session prefix in the transition keys of operations that a node ran on its own without
 * quorum.
 */
export const NO_QUORUM_SESSION_PREFIX = "alone-";

/** True if the node ran the operation on its own, without a DC, while it had no quorum. */
export function isOrderedWithoutQuorum({ operation }: { readonly operation: Operation }): boolean {
  return operation.transitionKey.includes(`:${NO_QUORUM_SESSION_PREFIX}`);
}
