/** Recognises the operations that a node ordered itself while it had no quorum. */
import type { Operation } from "@quorate/executor";

/** Starts the session in the transition key of an operation that a node orders without quorum. */
export const NO_QUORUM_SESSION_PREFIX = "alone-";

/** Whether the node ordered the operation itself, while it had no quorum. */
export function isOrderedWithoutQuorum({ operation }: { readonly operation: Operation }): boolean {
  return operation.transitionKey.includes(`:${NO_QUORUM_SESSION_PREFIX}`);
}
