/** Removes the hook of ocf:quorate:VirtualDomain, which would refuse the starts of Pacemaker. */
import { rm } from "node:fs/promises";
import { join } from "node:path";

/** deploy/ocf/lib/guest writes these: the hook, and its records of the guests. */
const PATHS = ["etc/libvirt/hooks/qemu.d/quorate", "var/lib/quorate-guests", "run/quorate-guests"];

export async function removeGuestHook(root = "/"): Promise<void> {
  for (const path of PATHS) await rm(join(root, path), { recursive: true, force: true });
}
