/** Finds Debian's resource agents, installed or unpacked from their package into the cache. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";

/** Returns the OCF root that contains `resource.d/heartbeat/IPaddr2`, or null if unavailable. */
export async function findResourceAgents(cacheDir: string): Promise<string | null> {
  const home = join(cacheDir, "resource-agents");
  const roots = ["/usr/lib/ocf", join(home, "usr", "lib", "ocf")];
  const found = (): string | undefined =>
    roots.find((root) => existsSync(join(root, "resource.d", "heartbeat", "IPaddr2")));
  if (found() === undefined)
    await unpackDebianPackage("resource-agents", home).catch(() => undefined);
  return found() ?? null;
}

/** Returns the OCF root of Debian 13's agents, or null if unavailable. */
export async function findTrixieAgents(cacheDir: string): Promise<string | null> {
  const home = join(cacheDir, "debian", "trixie", "resource-agents");
  const packages = "?source-package(^resource-agents$)";
  if (!existsSync(home))
    await unpackDebianPackage(packages, home, { suite: "trixie" }).catch(() => undefined);
  return existsSync(home) ? join(home, "usr", "lib", "ocf") : null;
}
