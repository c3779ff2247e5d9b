/** DRBD's handlers, as Debian has them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "../../peers/debian-package.ts";
import { installation } from "./installation.ts";

export interface DrbdFiles {
  /** `crm-fence-peer.9.sh` and the others. */
  readonly handlers: string;
  /** The agent, and what the handlers share with it. */
  readonly agent: string;
}

/**
 * Null: they cannot be had. Before the tests' private network is entered, as that leads nowhere.
 */
export async function findDrbdFiles(): Promise<DrbdFiles | null> {
  const home = join(installation.cacheDir, "debian", "drbd-utils");
  const handlers = join(home, "usr/lib/drbd");
  if (!existsSync(handlers)) await unpackDebianPackage("drbd-utils", home).catch(() => undefined);
  return existsSync(handlers)
    ? { handlers, agent: join(home, "usr/lib/ocf/resource.d/linbit") }
    : null;
}
