/**
 * The cluster key of a node, and beside it the last one with which all nodes heard each other. As
 * long as they differ both are valid: beats leave under each, and are taken under either. So a new
 * key can be put on one node after the other, in any order, and no node falls silent for it.
 */
import { createHmac } from "node:crypto";
import { chown, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readSecret, writeDurable } from "../files.ts";
import { createPacketSeal, readKey } from "./sealed-packet.ts";

export interface KeyRing {
  /** What `paths.keyFile` holds. */
  readonly key: string;
  /** The key that all nodes had; null: there is no other. */
  readonly former: string | null;
}

type Paths = Pick<QuorateConfig["paths"], "data" | "keyFile">;

const SECRET_MODE = 0o600;

/**
 * @throws QuorateError QUORATE_CONFIG_INVALID when the key file cannot be read or holds no good
 * key.
 */
export async function readKeyRing(paths: Paths): Promise<KeyRing> {
  // In this order: whoever changes the key between the two has it in one of them
  const common = await readCommonKey(paths);
  const key = await readKey(paths.keyFile);
  return { key, former: common === key ? null : common };
}

/** All nodes have this key now: no other is valid from here on. */
export async function keepCommonKey({ data }: Paths, key: string): Promise<void> {
  await writeDurable(commonFile(data), `${key}\n`, SECRET_MODE);
}

/** Null: no node was heard with any key yet, or a release before 0.3.0 ran here. */
export async function readCommonKey({ data }: Paths): Promise<string | null> {
  try {
    const key = await readSecret(commonFile(data));
    createPacketSeal(key);
    return key;
  } catch {
    return null; // it is written again
  }
}

/** Puts another key in its place, with the owner and mode that the file has. */
export async function replaceKey({ keyFile }: Paths, key: string): Promise<void> {
  createPacketSeal(key);
  try {
    const path = await realpath(keyFile);
    const { mode, uid, gid } = await stat(path);
    await writeDurable(path, `${key}\n`, mode & 0o777);
    await chown(path, uid, gid);
  } catch (cause) {
    const why = (cause as NodeJS.ErrnoException).code ?? "it failed";
    const message = `${keyFile} cannot be written (${why})`;
    throw new QuorateError("QUORATE_STORE_FAILED", message, { cause });
  }
}

/** Tells keys apart without telling them. */
export function keyId(key: string): string {
  return createHmac("sha256", key).update("quorate key id").digest("hex").slice(0, 16);
}

export function isSameRing(a: KeyRing, b: KeyRing): boolean {
  return a.key === b.key && a.former === b.former;
}

/** The files that a ring is read from. */
export function ringFiles(paths: Paths): readonly string[] {
  return [commonFile(paths.data), paths.keyFile];
}

function commonFile(data: string): string {
  return join(data, "cluster.key.common");
}
