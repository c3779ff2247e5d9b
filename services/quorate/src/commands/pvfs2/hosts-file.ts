/**
 * Resolves host names from /etc/hosts only, because the nodes must be able to resolve these names
 * without DNS.
 */
import type { CliEnvironment } from "@quorate/cli";

const HOSTS_FILE = "/etc/hosts";

/**
 * Reads /etc/hosts and returns a function that looks up a host name. The function returns no
 * addresses if the name is not listed or the file is unreadable.
 */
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
