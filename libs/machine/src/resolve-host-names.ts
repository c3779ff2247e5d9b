/** Resolves host names as other programs do, through nsswitch.conf (/etc/hosts, DNS and so on). */
import type { Fact } from "@quorate/health";
import type { Inspector } from "./read-only-command-runner.ts";

const LOOKUP_MS = 5_000;
/** `getent ahostsv4` would find nothing while the machine has no IPv4 address of its own. */
const GETHOSTBYNAME = String.raw`my @host = gethostbyname shift; printf "%vd\n", $_ for @host[4 .. $#host]`;

export async function nameFacts(
  inspector: Inspector,
  names: readonly string[],
): Promise<readonly Fact<"names">[]> {
  return inspector.each(names, async (name): Promise<Fact<"names">> => {
    const { stdout, timedOut } = await inspector.call("getent", ["ahosts", name]);
    return { name, addresses: timedOut ? null : addressesIn(stdout) };
  });
}

/**
 * Returns the answers of gethostbyname(3) as a function. A name that does not resolve has no
 * addresses. The answer is null if the lookup has failed or timed out, or no time was left for it.
 */
export async function resolveIpv4(
  inspector: Inspector,
  names: readonly string[],
  timeoutMs: number = LOOKUP_MS,
): Promise<(name: string) => readonly string[] | null> {
  const answers = await inspector.each(names, async (name) => {
    const args = ["-e", GETHOSTBYNAME, "--", name];
    const { code, stdout } = await inspector.call("perl", args, { timeoutMs });
    return code === 0 ? { name, addresses: addressesIn(stdout) } : [];
  });
  const known = new Map(answers.map(({ name, addresses }) => [name, addresses]));
  return (name) => known.get(name) ?? null;
}

function addressesIn(output: string): readonly string[] {
  return [...new Set(output.match(/^\S+/gm))];
}
