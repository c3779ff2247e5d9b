/** Finds Debian's copies of DRBD's handlers. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { installation } from "@quorate/fixtures/installation";

export interface DrbdFiles {
  /** The directory with `crm-fence-peer.9.sh` and the other handlers. */
  readonly handlers: string;
  /**
   * The directory with DRBD's resource agent and the shell library that it shares with the
   * handlers.
   */
  readonly agent: string;
}

/**
 * Returns null if DRBD's files are unavailable. Call this function before entering the private
 * network, where nothing can be downloaded.
 */
export async function findDrbdFiles(): Promise<DrbdFiles | null> {
  const home = join(installation.cacheDir, "debian", "drbd-utils");
  const handlers = join(home, "usr/lib/drbd");
  if (!existsSync(handlers)) await unpackDebianPackage("drbd-utils", home).catch(() => undefined);
  if (existsSync(handlers)) return { handlers, agent: join(home, "usr/lib/ocf/resource.d/linbit") };
  process.stderr.write("Skipping tests: no Debian package drbd-utils\n");
  return null;
}
