/** Node availability and sort order. */
import type { Node } from "./working-types.ts";

/**
 * True for remote and guest nodes. Such a node runs no cluster services and is controlled by a
 * cluster node.
 */
export function isRemote(node: Node): boolean {
  return node.kind === "remote" || node.kind === "guest";
}

/** True if resources may be assigned to the node (see libs/scheduler/rules/2-assignment.md A4). */
export function isAvailable(node: Node): boolean {
  return node.online && !node.shutdown && !node.unclean && !node.standby && !node.maintenance;
}

/**
 * Natural sort order, used for every node list: case-insensitive, with digits compared as numbers
 * (see libs/scheduler/rules/1-state.md A7).
 */
export function compareNodeNames(a: string, b: string): number {
  const left = a.toLowerCase().match(/\d+|\D/g) ?? [];
  const right = b.toLowerCase().match(/\d+|\D/g) ?? [];
  for (let i = 0; i < Math.min(left.length, right.length); i++) {
    const x = left[i] ?? "",
      y = right[i] ?? "";
    if (x === y) continue;
    const numeric = /^\d/.test(x) && /^\d/.test(y);
    const difference = numeric ? Number(x) - Number(y) || x.length - y.length : x < y ? -1 : 1;
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

/**
 * Compares names in byte order. This comparison is the last tie-break when a node is chosen (see
 * libs/scheduler/rules/2-assignment.md B3).
 */
export function compareBytes(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
