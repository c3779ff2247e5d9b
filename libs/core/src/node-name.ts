/**
 * Accepts the node names that Corosync and Heartbeat 2 accept, provided that they are also valid in
 * a NATS subject and in an id.
 */
export const NODE_NAME: RegExp = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/;
export const NODE_NAME_TEXT = "letters, digits, '.', '_' and '-'";

/** Node names preserve case but compare case-insensitively, like host names and CIB rules. */
export function isSameNode(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}
