/**
 * MD5, as Pacemaker's CIB uses it for operation digests. The digests only detect changed
 * parameters, and have no security role. `node:crypto` is not used, because pure libraries cannot
 * import it.
 */
import { md5 } from "@noble/hashes/legacy.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

/** Returns the digest of the text's UTF-8 bytes as 32 lower-case hexadecimal digits. */
export function md5Hex(text: string): string {
  return bytesToHex(md5(utf8ToBytes(text)));
}
