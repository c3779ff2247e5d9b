/**
 * All secrets of a cluster follow from its cluster key, with HKDF (RFC 5869) and a label for each
 * purpose, so that none leads to another. Each node works them out for itself; only the cluster key
 * is ever distributed (docs/adr/0026-one-secret.md).
 */
import { type KeyObject, createECDH, createHash, createPrivateKey, hkdfSync } from "node:crypto";
import { type KeyRing, keyId } from "./key-ring.ts";

/** Order of the group of P-256 (SEC 2, 2.4.2). */
const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** 128 bits more than the order has: what the reduction prefers is too little to find. */
const SCALAR_SEED_BYTES = 48;
const SECRET_BYTES = 32;
const SHORT_ID_LENGTH = 8;

/**
 * The key that every node has. While a new one goes round, what must be accepted everywhere is
 * still made with the former.
 */
export function commonKeyOf({ key, former }: KeyRing): string {
  return former ?? key;
}

/** All that count, the one that every node has first. */
export function validKeysOf(ring: KeyRing): readonly string[] {
  return ring.former === null ? [ring.key] : [ring.former, ring.key];
}

/** Part of the names of users and authorities, so that those of two keys can stand side by side. */
export function shortKeyId(key: string): string {
  return keyId(key).slice(0, SHORT_ID_LENGTH);
}

export interface DerivedLogin {
  readonly user: string;
  readonly password: string;
}

/** What a service, the routes or an observer log in with on nats-server. */
export function natsLogin(key: string, name: string): DerivedLogin {
  const password = derive(key, `nats ${name}`, SECRET_BYTES).toString("hex");
  return { user: `${name}-${shortKeyId(key)}`, password };
}

/** Makes and checks tokens. */
export function tokenKey(key: string): Buffer {
  return derive(key, "tokens", SECRET_BYTES);
}

/** ECDSA P-256: the same on every node with this cluster key. */
export function authorityKey(clusterKey: string): KeyObject {
  const seed = derive(clusterKey, "certificate authority", SCALAR_SEED_BYTES).toString("hex");
  const scalar = (BigInt(`0x${seed}`) % (P256_ORDER - 1n)) + 1n;
  const bytes = Buffer.from(scalar.toString(16).padStart(64, "0"), "hex");
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(bytes);
  const point = curve.getPublicKey(); // 04, then both coordinates
  const base64 = (part: Buffer): string => part.toString("base64url");
  const place = { x: base64(point.subarray(1, 33)), y: base64(point.subarray(33)) };
  const key = { kty: "EC", crv: "P-256", d: base64(bytes), ...place };
  return createPrivateKey({ key, format: "jwk" });
}

/**
 * What tells an authority or a user by the public key, whoever signed the certificate: SHA-256 of
 * its SubjectPublicKeyInfo.
 */
export function pinOf(publicKey: KeyObject): Buffer {
  const spki = publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(spki).digest();
}

function derive(key: string, purpose: string, bytes: number): Buffer {
  return Buffer.from(hkdfSync("sha256", key, "", `quorate ${purpose}`, bytes));
}
