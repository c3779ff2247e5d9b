/** Servers as each supported Debian release ships them, unpacked into the checkout's `.cache`. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";

export const SUITES: readonly string[] = ["bookworm", "trixie"];
const PACKAGES = ["nats-server", "prometheus-alertmanager"] as const;
const CACHE = join(import.meta.dirname, "..", "..", "..", ".cache", "debian");

/**
 * Returns the root directory of the unpacked package. Rejects if the package is not cached and the
 * download fails.
 */
export async function debianServer(
  name: (typeof PACKAGES)[number],
  suite: string,
): Promise<string> {
  const home = join(CACHE, suite, name);
  if (!existsSync(home)) await unpackDebianPackage(name, home, { suite });
  return home;
}

/** Call this before entering a network namespace, where no mirror is reachable. */
export async function fetchDebianServers(): Promise<void> {
  for (const suite of SUITES) {
    for (const name of PACKAGES) await debianServer(name, suite);
  }
}

/** Brings up the loopback interface, which is down in a new network namespace. */
export function enableLoopback(): void {
  if (process.env["QUORATE_TEST_KIND"] !== "namespaces") return;
  execFileSync("ip", ["link", "set", "lo", "up"], { timeout: 60_000 });
}
