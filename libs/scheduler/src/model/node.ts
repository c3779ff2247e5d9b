/** What nodes can be used for, and in which order they stand. */
import type { Node } from "./objects.ts";

/** Remote and guest nodes: they run no cluster services, a member speaks for them. */
export function isRemote(node: Node): boolean {
  return node.kind === "remote" || node.kind === "guest";
}

/** Whether resources may be put there (2-assignment A4). */
export function isAvailable(node: Node): boolean {
  return node.online && !node.shutdown && !node.unclean && !node.standby && !node.maintenance;
}

/** Case-insensitive, runs of digits as numbers: the order of every list of nodes (1-state A7). */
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

/** Byte order of the names: the last tie-break when a node is chosen (2-assignment B3). */
export function compareBytes(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
