/** Resolves host names as other programs do, through nsswitch.conf (/etc/hosts, DNS and so on). */
import type { Fact } from "@quorate/health";
import type { Inspector } from "./read-only-command-runner.ts";

/** getent(1) exit code: name not found. */
const NOT_FOUND = 2;

export async function nameFacts(
  inspector: Inspector,
  names: readonly string[],
): Promise<readonly Fact<"names">[]> {
  return inspector.each(names, async (name): Promise<Fact<"names">> => {
    const { code, stdout, timedOut } = await inspector.call("getent", ["ahosts", name]);
    if (code !== 0 && code !== NOT_FOUND && !timedOut) return { name, addresses: [] };
    const addresses = stdout.split("\n").flatMap((line) => /^\S+/.exec(line)?.[0] ?? []);
    return { name, addresses: timedOut ? null : [...new Set(addresses)] };
  });
}
