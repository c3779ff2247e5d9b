/**
 * Authenticates packets with the cluster key, by prepending an HMAC-SHA-256 of the body. Provides
 * neither encryption nor replay protection.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { QuorateError, isQuorateError } from "@quorate/core";
import { readSecret } from "../files/files.ts";

/** Length of the HMAC that precedes the body. */
export const SEAL_BYTES = 32;
const KEY_BYTES_MIN = 16;

export interface PacketSeal {
  seal(body: Uint8Array): Uint8Array;
  /** Returns the body, or null if the HMAC is wrong. The comparison takes constant time. */
  open(packet: Uint8Array): Uint8Array | null;
}

/**
 * @throws QuorateError QUORATE_CONFIG_INVALID if the key is not text or is shorter than 16 bytes.
 *   The message never contains the key.
 */
export function createPacketSeal(key: string): PacketSeal {
  if (key.includes("\uFFFD"))
    throw new QuorateError(
      "QUORATE_CONFIG_INVALID",
      "the cluster key must be text (for example hexadecimal). Make one with: openssl rand -hex 32",
    );
  const bytes = Buffer.byteLength(key);
  if (bytes < KEY_BYTES_MIN) {
    throw new QuorateError(
      "QUORATE_CONFIG_INVALID",
      `the cluster key must have at least ${KEY_BYTES_MIN} bytes, it has ${bytes}. Make one with: openssl rand -hex 32`,
    );
  }
  const sealOf = (body: Uint8Array): Buffer => createHmac("sha256", key).update(body).digest();
  return {
    seal(body) {
      const packet = new Uint8Array(SEAL_BYTES + body.byteLength);
      packet.set(sealOf(body));
      packet.set(body, SEAL_BYTES);
      return packet;
    },
    open(packet) {
      if (packet.byteLength < SEAL_BYTES) return null;
      const body = packet.subarray(SEAL_BYTES);
      return timingSafeEqual(sealOf(body), packet.subarray(0, SEAL_BYTES)) ? body : null;
    },
  };
}

/**
 * Reads the cluster key.
 * @throws QuorateError QUORATE_CONFIG_INVALID if the file is unreadable or the key is invalid.
 */
export async function readKey(keyFile: string): Promise<string> {
  const invalid = (problem: string, cause: unknown): QuorateError =>
    new QuorateError("QUORATE_CONFIG_INVALID", `paths.keyFile ${keyFile}: ${problem}`, { cause });
  let key: string;
  try {
    key = await readSecret(keyFile);
  } catch (cause) {
    throw invalid("the cluster key cannot be read", cause);
  }
  try {
    createPacketSeal(key);
    return key;
  } catch (cause) {
    throw isQuorateError(cause) ? invalid(cause.message, cause) : cause;
  }
}
