/** Validates the options of `quorate import`. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { isSameNode } from "@quorate/core";
import { isNumericAddress } from "@quorate/setup";

export interface ImportOptions {
  readonly haCf?: string;
  readonly authkeys?: string;
  readonly corosyncConf?: string;
  readonly authkey?: string;
  readonly cib?: string;
  readonly sbdConfig?: string;
  readonly node?: string;
  readonly cluster?: string;
  readonly address?: readonly string[];
  readonly witness?: readonly string[];
  readonly keepTimes?: boolean;
  readonly outputDir: string;
}

export type OldFiles =
  | { readonly kind: "heartbeat"; readonly config: string; readonly key: string }
  | { readonly kind: "corosync"; readonly config: string; readonly key: string | null };

/**
 * Returns the paths of the old cluster's configuration files.
 * @throws CommandFailure unless the options select exactly one of Heartbeat 2 and Corosync.
 */
export function oldFiles({ haCf, authkeys, corosyncConf, authkey }: ImportOptions): OldFiles {
  if ((haCf === undefined) === (corosyncConf === undefined)) {
    throw usage("give either --ha-cf and --authkeys (Heartbeat), --corosync-conf, or --ldev-conf");
  }
  if (haCf === undefined) {
    if (authkeys !== undefined)
      throw usage("--authkeys requires --ha-cf; for Corosync, use --authkey");
    return { kind: "corosync", config: corosyncConf ?? "", key: authkey ?? null };
  }
  if (authkey !== undefined)
    throw usage("--authkey requires --corosync-conf; for Heartbeat, use --authkeys");
  if (authkeys !== undefined) return { kind: "heartbeat", config: haCf, key: authkeys };
  throw usage("--authkeys is missing: the file is next to ha.cf, for example /etc/ha.d/authkeys");
}

/**
 * Groups `NAME=ADDRESS` values by node, keeping their order. If a node name is spelled in several
 * ways, the first spelling is used.
 */
export function readAddresses(
  texts: readonly string[],
  option: string,
): ReadonlyMap<string, readonly string[]> {
  const addresses = new Map<string, string[]>();
  for (const text of texts) {
    const at = text.indexOf("=");
    const written = text.slice(0, at);
    const name = [...addresses.keys()].find((one) => isSameNode(one, written)) ?? written;
    const address = text.slice(at + 1);
    if (at <= 0 || !isNumericAddress(address)) {
      throw usage(`${option} expects NAME=ADDRESS with a numeric address, got "${text}"`);
    }
    const known = addresses.get(name) ?? [];
    if (known.includes(address)) throw usage(`${option}: ${name} has ${address} twice`);
    addresses.set(name, [...known, address]);
  }
  return addresses;
}

export function checkCluster(name: string | undefined): string | null {
  if (name === undefined) return null;
  if (/^[A-Za-z0-9][A-Za-z0-9-]{0,31}$/.test(name)) return name;
  throw usage(`--cluster expects at most 32 letters, digits and '-', got "${name}"`);
}

export function usage(message: string): CommandFailure {
  return new CommandFailure(EXIT.usage, message);
}
