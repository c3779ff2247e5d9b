/**
 * Derives an imported cluster's secrets from the old cluster's shared key, so that every node
 * computes the same values. HKDF (RFC 5869) ensures that no derived secret can be computed from
 * another. All releases have used this derivation.
 */
import { hkdfSync } from "node:crypto";
import { PUBLISHED_SECRETS, type SecretPurpose } from "@quorate/setup";

const BYTES = 32;

export function importedSecrets(
  key: string | Uint8Array,
  cluster: string,
): (purpose: SecretPurpose) => string {
  return (purpose) =>
    Buffer.from(hkdfSync("sha256", key, cluster, `quorate ${purpose}`, BYTES)).toString("hex");
}

/**
 * Returns the values of a secret that anyone can compute from the cluster's name: the published
 * secrets, and what an import derived from them. Corosync's key file was used with its line end.
 */
export function computableSecrets(cluster: string, purpose: SecretPurpose): ReadonlySet<string> {
  const derived = PUBLISHED_SECRETS.flatMap((secret) => [secret, `${secret}\n`]).map((secret) =>
    importedSecrets(secret, cluster)(purpose),
  );
  return new Set([...PUBLISHED_SECRETS, ...derived]);
}
