/**
 * Derives the new cluster's secrets from the old cluster's shared key, so that every node computes
 * the same values. HKDF (RFC 5869) ensures that no derived secret can be computed from another.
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
