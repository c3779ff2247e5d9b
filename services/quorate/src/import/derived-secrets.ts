/**
 * Secrets that every node works out for itself: all of them rest on the key that the nodes of the
 * old cluster share. HKDF (RFC 5869) keeps them apart, so that none leads to another.
 */
import { hkdfSync } from "node:crypto";
import type { SecretPurpose } from "@quorate/setup";

const BYTES = 32;

export function derivedSecrets(
  key: string | Uint8Array,
  cluster: string,
): (purpose: SecretPurpose) => string {
  return (purpose) =>
    Buffer.from(hkdfSync("sha256", key, cluster, `quorate ${purpose}`, BYTES)).toString("hex");
}
