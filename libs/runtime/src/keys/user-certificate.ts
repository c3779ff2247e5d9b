/**
 * Client certificates for remote users. The cluster identifies a user by public key, regardless of
 * who signed the certificate.
 */
import { generateKeyPairSync } from "node:crypto";
import type { IssuedCertificate } from "./certificates.ts";

const DAY_MS = 86_400_000;
/** Effectively no expiry: access ends when the user is removed from the cluster. */
const VALIDITY_MS = 100 * 365 * DAY_MS;
/** RFC 5280, A.1: ub-common-name. The name is only a label: the key identifies the user. */
const NAME_LENGTH_MAX = 64;

export async function makeUserCertificate(name: string): Promise<IssuedCertificate> {
  const { issueCertificate } = await import("./certificates.ts");
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const nowMs = Date.now();
  return issueCertificate(
    { key: privateKey, name: `Quorate user ${name}`.slice(0, NAME_LENGTH_MAX) },
    {
      name: name.slice(0, NAME_LENGTH_MAX),
      hosts: { names: [], addresses: [] },
      notBefore: new Date(nowMs - DAY_MS),
      notAfter: new Date(nowMs + VALIDITY_MS),
    },
  );
}
