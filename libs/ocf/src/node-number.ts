/**
 * Derives a numeric node id. Quorate's node ids are names, but agents expect numbers, as in
 * Pacemaker. For example, `sg_persist` builds its reservation key from the id, and a name would
 * give key 0, which protects nothing. Pure.
 */
import { md5Hex } from "./md5.ts";

/**
 * The number of hexadecimal digits of the hash that form the node number. 60 bits fit in shell
 * arithmetic, and are enough to avoid collisions.
 */
const DIGITS = 15;

/** Returns a stable number for the node id. An id that is already numeric is unchanged. */
export function nodeNumber(id: string): string {
  if (/^[1-9]\d{0,17}$/.test(id)) return id;
  return BigInt(`0x${md5Hex(id).slice(0, DIGITS)}`).toString();
}
