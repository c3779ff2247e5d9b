/** Issues certificates. Import this module lazily, because its library takes 100 ms to load. */
import "reflect-metadata"; // must be loaded before the X.509 library
import { type KeyObject, webcrypto } from "node:crypto";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  type X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";

export interface Authority {
  readonly key: KeyObject;
  /** The CA's common name. */
  readonly name: string;
}

export interface Subject {
  readonly name: string;
  readonly hosts: { readonly names: readonly string[]; readonly addresses: readonly string[] };
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export interface IssuedCertificate {
  readonly certificate: string;
  readonly key: string;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
/**
 * The CA certificate never expires (RFC 5280, 4.1.2.5), so it can be used for as long as the
 * cluster key from which the CA is derived.
 */
const AUTHORITY_FROM = new Date("2020-01-01T00:00:00Z");
const AUTHORITY_UNTIL = new Date("9999-12-31T23:59:59Z");

/**
 * Returns the CA certificate as PEM. Each node creates its own self-signed copy; all copies have
 * the same name and key.
 */
export async function authorityCertificate(authority: Authority): Promise<string> {
  const keys = await importKeys(authority.key);
  const made = await X509CertificateGenerator.createSelfSigned({
    name: nameOf(authority.name),
    keys,
    notBefore: AUTHORITY_FROM,
    notAfter: AUTHORITY_UNTIL,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return pemOf(made);
}

/** Generates a key and a certificate that is valid for both client and server use. */
export async function issueCertificate(
  authority: Authority,
  subject: Subject,
): Promise<IssuedCertificate> {
  const issuer = await importKeys(authority.key);
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const { names, addresses } = subject.hosts;
  const altNames = [
    ...names.map((value) => ({ type: "dns" as const, value })),
    ...addresses.map((value) => ({ type: "ip" as const, value })),
  ];
  const made = await X509CertificateGenerator.create({
    subject: nameOf(subject.name),
    issuer: nameOf(authority.name),
    publicKey: keys.publicKey,
    signingKey: issuer.privateKey,
    notBefore: subject.notBefore,
    notAfter: subject.notAfter,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      // RFC 5280, 4.2.1.6 forbids an empty subjectAltName extension.
      ...(altNames.length === 0 ? [] : [new SubjectAlternativeNameExtension(altNames)]),
      await AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  const secret = Buffer.from(await webcrypto.subtle.exportKey("pkcs8", keys.privateKey));
  return { certificate: pemOf(made), key: pem("PRIVATE KEY", secret) };
}

function nameOf(commonName: string): { CN: string[] }[] {
  return [{ CN: [commonName] }];
}

async function importKeys(key: KeyObject): Promise<webcrypto.CryptoKeyPair> {
  const { d = "", ...open } = key.export({ format: "jwk" });
  const load = (jwk: webcrypto.JsonWebKey, use: "sign" | "verify"): Promise<webcrypto.CryptoKey> =>
    webcrypto.subtle.importKey("jwk", jwk, ALGORITHM, true, [use]);
  return { privateKey: await load({ ...open, d }, "sign"), publicKey: await load(open, "verify") };
}

function pemOf(certificate: X509Certificate): string {
  return pem("CERTIFICATE", Buffer.from(certificate.rawData));
}

function pem(label: string, content: Buffer): string {
  const lines = content.toString("base64").match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ""].join("\n");
}
