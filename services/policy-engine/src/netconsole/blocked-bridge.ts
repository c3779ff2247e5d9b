/**
 * While netconsole uses a bridge, the kernel refuses new ports that do not support netpoll. From
 * Linux 6.12 on that includes veth, through which containers attach (commit 45160cebd6ac).
 */
import { readdir } from "node:fs/promises";
import { release } from "node:os";
import { join } from "node:path";

/** Returns the bridge that netconsole on `device` would close to containers, or null. */
export async function blockedBridge(
  device: string,
  kernel: string = release(),
  interfaces = "/sys/class/net",
): Promise<string | null> {
  const [major = 0, minor = 0] = kernel.split(/\D/).map(Number);
  if (major < 6 || (major === 6 && minor < 12)) return null;
  // A VLAN passes netpoll on to the interface below it
  const stack = new Set([device]);
  for (const name of stack) {
    const files = await readdir(join(interfaces, name));
    if (files.includes("bridge")) return name;
    for (const file of files) if (file.startsWith("lower_")) stack.add(file.slice("lower_".length));
  }
  return null;
}
