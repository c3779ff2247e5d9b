/**
 * Allocates the data of log entries from shared blocks. The log keeps thousands of small entries
 * for a long time. With an ArrayBuffer each, they would be scattered over the C heap, which could
 * then not shrink after a period of work.
 */

const BLOCK_BYTES = 32 * 1_024;
const POOLED_BYTES_MAX = BLOCK_BYTES / 8;

let block = new Uint8Array(0);
let usedBytes = 0;

/** Returns a copy that may share its ArrayBuffer with other copies. Blocks are never reused. */
export function pooledCopy(bytes: Uint8Array): Uint8Array {
  if (bytes.length > POOLED_BYTES_MAX) return new Uint8Array(bytes);
  if (usedBytes + bytes.length > block.length) {
    block = new Uint8Array(BLOCK_BYTES);
    usedBytes = 0;
  }
  const copy = block.subarray(usedBytes, usedBytes + bytes.length);
  copy.set(bytes);
  usedBytes += bytes.length;
  return copy;
}
