/**
 * Reproduces the iteration order of Pacemaker's node hash table, which breaks ties between
 * otherwise equal nodes. The order depends only on the node ids (see
 * libs/scheduler/rules/2-assignment.md A9).
 */
import type { Node } from "../model/working-types.ts";

const SIZE_MIN = 8;

/** The largest prime below each table size (8, 16, 32, ...). */
const PRIMES: readonly number[] = [7, 13, 31, 61, 127, 251, 509, 1021, 2039, 4093, 8191, 16381];

/** Returns the nodes in hash table order. `nodes` must be in insertion order. */
export function inHashOrder(nodes: readonly Node[]): Node[] {
  let size = SIZE_MIN;
  let slots: (Node | undefined)[] = Array.from({ length: size }, () => undefined);
  let count = 0;
  for (const node of nodes) {
    put(slots, node);
    count++;
    if (size > count + Math.floor(count / 16)) continue;
    for (size = SIZE_MIN; size <= Math.floor(count * 1.333);) size *= 2;
    const old = slots;
    slots = Array.from({ length: size }, () => undefined);
    for (const kept of old) if (kept !== undefined) put(slots, kept);
  }
  return slots.filter((node) => node !== undefined);
}

function put(slots: (Node | undefined)[], node: Node): void {
  let slot = startSlot(node.id, slots.length);
  for (let step = 1; slots[slot] !== undefined; step++) slot = (slot + step) % slots.length;
  slots[slot] = node;
}

function startSlot(id: string, size: number): number {
  let hash = 0;
  for (let at = 0; at < id.length; at++) hash = (Math.imul(hash, 31) + id.charCodeAt(at)) >>> 0;
  const prime = PRIMES[31 - Math.clz32(size / SIZE_MIN)] ?? size - 1;
  return (Math.imul(hash, 11) >>> 0) % prime;
}
