/**
 * Encrypts a secret in transit between two services that share a key. Uses AES-256-GCM with a new
 * derived key per message. The purpose and recipient are authenticated, so the ciphertext cannot be
 * reused elsewhere.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";

const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const HEAD_BYTES: number = SALT_BYTES + NONCE_BYTES + TAG_BYTES;
const CIPHER = "aes-256-gcm";

/** Encrypts `content`. Decryption requires the same `context`. */
export function encryptSecret(key: string, context: string, content: Uint8Array): Uint8Array {
  const [salt, nonce] = [randomBytes(SALT_BYTES), randomBytes(NONCE_BYTES)];
  const cipher = createCipheriv(CIPHER, derived(key, salt), nonce);
  cipher.setAAD(Buffer.from(context));
  const hidden = Buffer.concat([cipher.update(content), cipher.final()]);
  return Buffer.concat([salt, nonce, cipher.getAuthTag(), hidden]);
}

/**
 * Decrypts the output of `encryptSecret`. Returns null if the key or context differs, or if the
 * ciphertext was modified.
 */
export function decryptSecret(key: string, context: string, box: Uint8Array): Uint8Array | null {
  if (box.byteLength < HEAD_BYTES) return null;
  const nonceAt = SALT_BYTES;
  const tagAt = nonceAt + NONCE_BYTES;
  const decipher = createDecipheriv(
    CIPHER,
    derived(key, box.subarray(0, SALT_BYTES)),
    box.subarray(nonceAt, tagAt),
    { authTagLength: TAG_BYTES },
  );
  decipher.setAAD(Buffer.from(context));
  decipher.setAuthTag(box.subarray(tagAt, HEAD_BYTES));
  try {
    return Buffer.concat([decipher.update(box.subarray(HEAD_BYTES)), decipher.final()]);
  } catch {
    return null;
  }
}

function derived(key: string, salt: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", key, salt, "quorate secret on its way", 32));
}
