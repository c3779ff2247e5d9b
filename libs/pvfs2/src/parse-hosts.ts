/** Parses /etc/hosts. The nodes must be able to resolve the servers' names without DNS. */
import type { AddressesOf } from "./check-resources.ts";

export const HOSTS_FILE = "/etc/hosts";

export function parseHosts(text: string): AddressesOf {
  const known = new Map<string, readonly string[]>();
  for (const line of text.split(/\r?\n/)) {
    const [address = "", ...names] = line.replace(/#.*/, "").trim().split(/\s+/);
    for (const name of names.map((one) => one.toLowerCase())) {
      known.set(name, [...(known.get(name) ?? []), address]);
    }
  }
  return (host) => known.get(host.toLowerCase()) ?? [];
}
