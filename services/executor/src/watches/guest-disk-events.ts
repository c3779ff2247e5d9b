/**
 * Reports that a guest has changed its disks, as at a snapshot, for which libvirt has no hook. The
 * early monitor then records them before the host can be lost.
 */
import { existsSync, readFileSync, realpathSync, watch } from "node:fs";
import { basename, dirname } from "node:path";
import type { SourceContext, Subscriber } from "./watch-source.ts";

/** `link` leads to libvirt's status file. Both are on a tmpfs, so no call blocks. */
export function watchGuestDisks(
  link: string,
  { onEvent, signal }: Subscriber,
  context: Pick<SourceContext, "warn">,
): void {
  if (!existsSync(link)) return;
  const status = realpathSync(link);
  let known: string | null = null;
  // libvirt replaces the file, and mostly for other reasons
  watch(dirname(status), { persistent: false, signal }, (_, file) => {
    const disks = file === basename(status) ? disksIn(status) : null;
    if (disks === null || disks === known) return;
    known = disks;
    onEvent("the guest has changed its disks");
  }).on("error", (error) => context.warn("the disks of a guest are no longer watched", error));
  known = disksIn(status);
}

/** Returns the first source of each disk, or null if the guest has ended. */
function disksIn(status: string): string | null {
  try {
    const disks = readFileSync(status, "utf8").matchAll(/<disk .*?<\/disk>/gs);
    return [...disks].map(([disk]) => /<source [^>]*/.exec(disk)?.[0]).join("\n");
  } catch {
    return null;
  }
}
