import CRC32 from "crc-32";

/**
 * CRC-32 as in zlib, as an unsigned integer. It detects damage, not tampering. `before` is the
 * checksum of the preceding bytes.
 */
export function crc32(data: Uint8Array, before: number = 0): number {
  return CRC32.buf(data, before) >>> 0;
}
