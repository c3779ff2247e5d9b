/**
 * A gateway's knowledge of SSH host keys: the cluster's records, and its own. A file that cannot be
 * read or written never fails a device call, because only `hostkey` may stop a fencing.
 */
import { readFile } from "node:fs/promises";
import { reasonOf } from "@quorate/core";
import {
  type HostKey,
  type HostKeys,
  formatHostKeys,
  newestHostKey,
  parseHostKeys,
  withOfferedKey,
} from "@quorate/fencing-gateway";
import { writeDurable } from "@quorate/runtime";

export interface HostKeyStore {
  /** Returns the trusted key of the address, or null before the first contact. */
  trusted(address: string): Promise<string | null>;
  /** Records the key that the device has offered. Does not wait for the disk. */
  record(address: string, key: string): void;
  /** Says how to accept a changed key. */
  remedy(change: KeyChange): string;
  /** Resolves when all records are written. */
  flush(): Promise<void>;
}

export interface KeyChange {
  readonly device: string;
  readonly address: string;
  readonly key: string;
}

export interface HostKeyStoreOptions {
  /** The file that this store writes. */
  readonly seenFile: string;
  /** Absent outside a cluster. */
  readonly clusterFile?: string;
  readonly warn: (message: string) => void;
}

export function createHostKeyStore(options: HostKeyStoreOptions): HostKeyStore {
  const { seenFile, clusterFile, warn } = options;
  let loading: Promise<Map<string, HostKey>> | undefined;
  let seen = new Map<string, HostKey>();
  let ofCluster: HostKeys = new Map();
  let writing = Promise.resolve();
  let isUnwritten = false;

  const known = (address: string): HostKey | undefined =>
    newestHostKey(ofCluster.get(address), seen.get(address));

  async function read(file: string): Promise<HostKeys | null> {
    try {
      return parseHostKeys(await readFile(file, "utf8"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT")
        warn(`cannot read the SSH host keys in ${file}: ${reasonOf(error)}`);
      return null;
    }
  }

  async function write(): Promise<void> {
    if (!isUnwritten) return;
    isUnwritten = false;
    await writeDurable(seenFile, formatHostKeys(seen)).catch((error: unknown) => {
      isUnwritten = true; // the next contact tries again
      warn(`cannot store an SSH host key in ${seenFile}: ${reasonOf(error)}`);
    });
  }

  return {
    async trusted(address) {
      seen = await (loading ??= read(seenFile).then((keys) => new Map(keys)));
      if (clusterFile !== undefined) ofCluster = (await read(clusterFile)) ?? ofCluster;
      return known(address)?.trusted ?? null;
    },
    record(address, key) {
      const before = known(address);
      const after = withOfferedKey(before, key);
      if (after !== before) {
        seen.set(address, after);
        isUnwritten = true;
      }
      writing = writing.then(write);
    },
    remedy: ({ device, address, key }) =>
      clusterFile === undefined
        ? `delete the line of ${address} in ${seenFile}`
        : `run \`quorate fence accept-key ${device} ${key}\``,
    flush: () => writing,
  };
}
