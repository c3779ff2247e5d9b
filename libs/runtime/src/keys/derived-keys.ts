/**
 * Derives all of a cluster's secrets from the cluster key, using HKDF (RFC 5869) with one label per
 * purpose, so that no secret reveals another. Each node derives the secrets locally; only the
 * cluster key is distributed (docs/adr/0026-one-secret.md).
 */
import { type KeyObject, createECDH, createHash, createPrivateKey, hkdfSync } from "node:crypto";
import { type KeyRing, keyId } from "./key-ring.ts";

/** The group order of P-256 (SEC 2, 2.4.2). */
const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** The seed is 128 bits longer than the group order, which makes the modulo bias negligible. */
const SCALAR_SEED_BYTES = 48;
const SECRET_BYTES = 32;
const SHORT_ID_LENGTH = 8;

/** Returns the key that every node has. During a key rotation that is the previous key. */
export function commonKeyOf({ key, former }: KeyRing): string {
  return former ?? key;
}

/** Returns all valid keys, starting with the key that every node has. */
export function validKeysOf(ring: KeyRing): readonly string[] {
  return ring.former === null ? [ring.key] : [ring.former, ring.key];
}

/**
 * Returns a short id of a cluster key. It is appended to NATS user names and CA names, so that the
 * users and CAs of two cluster keys can coexist during a key rotation.
 */
export function shortKeyId(key: string): string {
  return keyId(key).slice(0, SHORT_ID_LENGTH);
}

export interface DerivedLogin {
  readonly user: string;
  readonly password: string;
}

/**
 * Derives a nats-server login from the cluster key. `name` identifies the user: a service, the
 * routes between servers, or an external event subscriber.
 */
export function natsLogin(key: string, name: string): DerivedLogin {
  const password = derive(key, `nats ${name}`, SECRET_BYTES).toString("hex");
  return { user: `${name}-${shortKeyId(key)}`, password };
}

/** Derives the HMAC key for join and login tokens. */
export function tokenKey(key: string): Buffer {
  return derive(key, "tokens", SECRET_BYTES);
}

/** Derives the key from which the web console's own CA is derived. */
export function consoleKey(key: string): string {
  return derive(key, "console", SECRET_BYTES).toString("hex");
}

/** Derives the CA's ECDSA P-256 key, which is the same on every node with this cluster key. */
export function authorityKey(clusterKey: string): KeyObject {
  const seed = derive(clusterKey, "certificate authority", SCALAR_SEED_BYTES).toString("hex");
  const scalar = (BigInt(`0x${seed}`) % (P256_ORDER - 1n)) + 1n;
  const bytes = Buffer.from(scalar.toString(16).padStart(64, "0"), "hex");
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(bytes);
  const point = curve.getPublicKey(); // the byte 04, followed by the x and y coordinates
  const base64 = (part: Buffer): string => part.toString("base64url");
  const place = { x: base64(point.subarray(1, 33)), y: base64(point.subarray(33)) };
  const key = { kty: "EC", crv: "P-256", d: base64(bytes), ...place };
  return createPrivateKey({ key, format: "jwk" });
}

/**
 * Returns the SHA-256 of a public key (SubjectPublicKeyInfo). This hash, the "pin", identifies a CA
 * or user regardless of who signed the certificate.
 */
export function pinOf(publicKey: KeyObject): Buffer {
  const spki = publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(spki).digest();
}

function derive(key: string, purpose: string, bytes: number): Buffer {
  return Buffer.from(hkdfSync("sha256", key, "", `quorate ${purpose}`, bytes));
}
