import CRC32 from "crc-32";

/** CRC-32 as in zlib, as an unsigned integer. It detects damage, not tampering. */
export function crc32(data: Uint8Array): number {
  return CRC32.buf(data) >>> 0;
}
