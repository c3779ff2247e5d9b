/** Recognises the operations that a node ordered itself while it had no quorum. */
import type { Operation } from "@quorate/executor";

/** The session prefix in the transition keys of operations ordered without quorum. */
export const NO_QUORUM_SESSION_PREFIX = "alone-";

/** Whether the node ordered the operation itself, while it had no quorum. */
export function isOrderedWithoutQuorum({ operation }: { readonly operation: Operation }): boolean {
  return operation.transitionKey.includes(`:${NO_QUORUM_SESSION_PREFIX}`);
}
