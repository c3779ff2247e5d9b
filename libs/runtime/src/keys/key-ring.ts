/**
 * Holds a node's current cluster key and the last key that all nodes shared. While the two keys
 * differ, both are valid: heartbeats are sent with each key and accepted with either. A new key can
 * therefore be installed node by node, in any order, without any node appearing to be lost.
 */
import { createHmac } from "node:crypto";
import { chown, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readSecret, writeDurable } from "../files/files.ts";
import { createPacketSeal, readKey } from "./packet-hmac.ts";

export interface KeyRing {
  /** The content of `paths.keyFile`. */
  readonly key: string;
  /** The previous key, which all nodes had. Null if no rotation is in progress. */
  readonly former: string | null;
}

type Paths = Pick<QuorateConfig["paths"], "data" | "keyFile">;

const SECRET_MODE = 0o600;

/** @throws QuorateError QUORATE_CONFIG_INVALID if the key file is unreadable or invalid. */
export async function readKeyRing(paths: Paths): Promise<KeyRing> {
  // Read the shared key before the current key, so that at least one of the two reads sees a
  // concurrent key change.
  const common = await readCommonKey(paths);
  const key = await readKey(paths.keyFile);
  return { key, former: common === key ? null : common };
}

/** Records that all nodes now have this key, which invalidates the previous key. */
export async function keepCommonKey({ data }: Paths, key: string): Promise<void> {
  await writeDurable(commonFile(data), `${key}\n`, SECRET_MODE);
}

/** Returns null if no shared key was recorded yet. */
export async function readCommonKey({ data }: Paths): Promise<string | null> {
  try {
    const key = await readSecret(commonFile(data));
    createPacketSeal(key);
    return key;
  } catch {
    return null; // the file will be rewritten
  }
}

/** Replaces the cluster key, preserving the file's owner and mode. */
export async function replaceKey({ keyFile }: Paths, key: string): Promise<void> {
  createPacketSeal(key);
  try {
    const path = await realpath(keyFile);
    const { mode, uid, gid } = await stat(path);
    await writeDurable(path, `${key}\n`, mode & 0o777);
    await chown(path, uid, gid);
  } catch (cause) {
    const why = (cause as NodeJS.ErrnoException).code ?? "unknown error";
    const message = `${keyFile} cannot be written (${why})`;
    throw new QuorateError("QUORATE_STORE_FAILED", message, { cause });
  }
}

/** Returns a fingerprint that identifies a key without revealing it. */
export function keyId(key: string): string {
  return createHmac("sha256", key).update("quorate key id").digest("hex").slice(0, 16);
}

export function isSameRing(a: KeyRing, b: KeyRing): boolean {
  return a.key === b.key && a.former === b.former;
}

/** Returns the files that the key ring is read from. */
export function ringFiles(paths: Paths): readonly string[] {
  return [commonFile(paths.data), paths.keyFile];
}

function commonFile(data: string): string {
  return join(data, "cluster.key.common");
}
