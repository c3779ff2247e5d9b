/**
 * Names of nodes: what Corosync and Heartbeat take, as long as it can stand in a subject and an id.
 */
export const NODE_NAME: RegExp = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/;
export const NODE_NAME_TEXT = "letters, digits, '.', '_' and '-'";

/**
 * Letter case is kept, and tells no two nodes apart: host names know none, nor do rules of the CIB.
 */
export function isSameNode(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}
