/** Resolves host names as other programs do, through nsswitch.conf (/etc/hosts, DNS and so on). */
import type { Fact } from "@quorate/health";
import type { Inspector } from "./read-only-command-runner.ts";

/** getent(1) exit code: name not found. */
const NOT_FOUND = 2;
const LOOKUP_MS = 5_000;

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
 * Returns the answers as a function. A name that does not resolve has no addresses. The answer is
 * null if the lookup has failed or timed out, or if no time was left for it.
 */
export async function resolveIpv4(
  inspector: Inspector,
  names: readonly string[],
  timeoutMs: number = LOOKUP_MS,
): Promise<(name: string) => readonly string[] | null> {
  const answers = await inspector.each(names, async (name) => {
    const args = ["--", "ahostsv4", name];
    const { code, stdout } = await inspector.call("getent", args, { timeoutMs });
    return code === 0 || code === NOT_FOUND ? { name, addresses: addressesIn(stdout) } : [];
  });
  const known = new Map(answers.map(({ name, addresses }) => [name, addresses]));
  return (name) => known.get(name) ?? null;
}

function addressesIn(output: string): readonly string[] {
  return [...new Set(output.match(/^\S+/gm))];
}
