/**
 * The SSH host keys that the built-in drivers have learned, by address. The cluster keeps them in a
 * replicated document, and each gateway keeps what it has seen itself. Both have the same format,
 * and `newestHostKey` reconciles them. Source: docs/adr/0011-fencing.md.
 */
import type { FenceDevice } from "../types.ts";

export const HOST_KEYS_DOCUMENT = "host-keys";

/** Files in `paths.data`. Each has one writer. */
export const HOST_KEY_FILES = {
  /** The policy-engine's copy of the document. */
  cluster: "host-keys",
  /** The gateway's own records. */
  seen: "host-keys-seen",
} as const;

/** Keys are fingerprints, `SHA256:…` as ssh prints them. */
export interface HostKey {
  /** The key of the first contact, or the one that an administrator has accepted. */
  readonly trusted: string;
  /** The key of the last contact. */
  readonly offered: string;
  /** Increases with each change, so that an old record does not replace a newer one. */
  readonly revision: number;
}

/** By `HOST:PORT`. */
export type HostKeys = ReadonlyMap<string, HostKey>;

export interface SshEndpoint {
  readonly host: string | null;
  readonly port: number;
  /** The parameter `hostkey`. */
  readonly pinnedKey: string | null;
}

const SSH_AGENTS: readonly string[] = ["apc-pdu-ssh", "apc-pdu-hybrid", "baytech-rpc"];
const SSH_PORT = "22";
const FINGERPRINT = "SHA256:[A-Za-z0-9+/]{43}";
const LINE = new RegExp(`^(\\S+) (${FINGERPRINT}) (${FINGERPRINT}) (\\d{1,15})$`, "gm");

export function isFingerprint(text: string): boolean {
  return new RegExp(`^${FINGERPRINT}$`).test(text);
}

/** Reads the parameters that identify the SSH server. They have the names of `fence_apc`. */
export function sshEndpoint({ parameters }: FenceDevice): SshEndpoint {
  const first = (...names: readonly string[]): string | null =>
    names.map((name) => parameters[name] ?? "").find((value) => value !== "") ?? null;
  const port = Number(first("ssh_port", "ipport") ?? SSH_PORT);
  return { host: first("ip", "ipaddr"), port, pinnedKey: first("hostkey") };
}

/** Returns the address under which the device's key is learned, or null if it learns none. */
export function hostKeyAddress(device: FenceDevice): string | null {
  if (!SSH_AGENTS.includes(device.agent)) return null;
  const { host, port, pinnedKey } = sshEndpoint(device);
  return host === null || pinnedKey !== null ? null : `${host.toLowerCase()}:${port}`;
}

/** Returns the device's record if its last contact showed a key that is not trusted. */
export function changedHostKey(keys: HostKeys, device: FenceDevice): HostKey | null {
  const record = keys.get(hostKeyAddress(device) ?? "");
  return record !== undefined && record.offered !== record.trusted ? record : null;
}

/** Only the cluster decides which key is trusted, once it has a record. */
export function newestHostKey(
  ofCluster: HostKey | undefined,
  seen: HostKey | undefined,
): HostKey | undefined {
  if (ofCluster === undefined || seen === undefined) return ofCluster ?? seen;
  return seen.revision > ofCluster.revision ? { ...seen, trusted: ofCluster.trusted } : ofCluster;
}

/** Returns the record after a contact. It is `known` itself if nothing has changed. */
export function withOfferedKey(known: HostKey | undefined, offered: string): HostKey {
  if (known?.offered === offered) return known;
  return { trusted: known?.trusted ?? offered, offered, revision: (known?.revision ?? 0) + 1 };
}

export function withAcceptedKey(known: HostKey | undefined, key: string): HostKey {
  return { trusted: key, offered: key, revision: (known?.revision ?? 0) + 1 };
}

/** Ignores invalid lines. */
export function parseHostKeys(text: string | undefined): HostKeys {
  return new Map(
    [...(text ?? "").matchAll(LINE)].map(([, address, trusted, offered, revision]) => [
      address!,
      { trusted: trusted!, offered: offered!, revision: Number(revision) },
    ]),
  );
}

export function formatHostKeys(keys: HostKeys): string {
  return [...keys]
    .map(([address, one]) => `${address} ${one.trusted} ${one.offered} ${one.revision}\n`)
    .toSorted()
    .join("");
}
