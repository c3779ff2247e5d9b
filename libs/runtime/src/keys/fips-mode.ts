/** Explains the algorithms that Node.js lacks when its OpenSSL is in FIPS mode. */
import { getFips } from "node:crypto";

/**
 * Returns the reason why MD5 cannot be used, or null. The bundled Node.js ignores the kernel's FIPS
 * mode, but the Node.js of a distribution follows it.
 */
export function md5Refusal(): string | null {
  return getFips() === 1 ? "MD5 is not available, because Node.js runs in FIPS mode" : null;
}
