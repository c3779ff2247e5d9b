/** Addresses by /etc/hosts: what every node must know when no name server answers. */
import type { CliEnvironment } from "@quorate/cli";

const HOSTS_FILE = "/etc/hosts";

/** Numeric addresses of a name; empty where the file does not have it, or cannot be read. */
export async function readHosts(
  environment: Pick<CliEnvironment, "readFile">,
): Promise<(host: string) => readonly string[]> {
  const text = await environment.readFile(HOSTS_FILE).catch(() => "");
  const known = new Map<string, readonly string[]>();
  for (const line of text.split(/\r?\n/)) {
    const [address = "", ...names] = line.replace(/#.*/, "").trim().split(/\s+/);
    for (const name of names.map((one) => one.toLowerCase())) {
      known.set(name, [...(known.get(name) ?? []), address]);
    }
  }
  return (host) => known.get(host.toLowerCase()) ?? [];
}
