/** Resolves the host names of a PVFS2 configuration on this machine. */
import type { CliEnvironment } from "@quorate/cli";
import { type AddressesOf, type Pvfs2Config, hostNamesOf } from "@quorate/pvfs2";

const RESOLVE_MS = 5_000;

export async function resolveServerNames(
  { resolveHosts }: Pick<CliEnvironment, "resolveHosts">,
  config: Pvfs2Config,
): Promise<AddressesOf> {
  if (resolveHosts !== undefined) return resolveHosts;
  const { createInspector, resolveIpv4 } = await import("@quorate/machine");
  const { runProcess } = await import("@quorate/runtime");
  return resolveIpv4(createInspector(runProcess, RESOLVE_MS), hostNamesOf(config), RESOLVE_MS);
}
