/** Describes a disk that two resources would mount, and what to do about it. Pure. */
import type { PlacedMount } from "./rival-mounts.ts";

export interface Conflict {
  readonly kind: "both-enabled" | "handover" | "clone" | "possible";
  /** The resource that has changed, if only one has. */
  readonly mount: PlacedMount;
  /** The same as `mount` if the instances of a clone conflict. */
  readonly rival: PlacedMount;
}

const DANGER = "which can destroy the file system";

export function conflictText({ kind, mount, rival }: Conflict): string {
  const { id, device } = mount;
  if (mount === rival) return cloneText(mount);
  const disable = `\`quorate resource disable ${rival.id}\``;
  if (kind === "both-enabled")
    return (
      `${id} and ${rival.id} would both mount ${device}, ${DANGER}. ` +
      `Choose another device for ${id}, or first run ${disable}`
    );
  if (kind === "handover")
    return (
      `${id} could mount ${device} before ${rival.id} has unmounted it, ${DANGER}. ` +
      (rival.isEnabled ? `First run ${disable}, and wait` : "First wait") +
      ` until \`quorate status\` shows ${rival.id} as stopped`
    );
  const both = `${id} and ${rival.id} both have the device ${device}`;
  const areSubvolumes = mount.access === "subvolume" && rival.access === "subvolume";
  if (areSubvolumes && mount.subvolume !== rival.subvolume)
    return (
      `${both}, and may mount its subvolumes on different nodes, ${DANGER}. ` +
      "Put them into one group, or colocate them"
    );
  const advice =
    mount.isEnabled && rival.isEnabled
      ? `If that is one disk, choose another device for ${id}`
      : `Keep one of them disabled, or choose another device for ${id}`;
  return `${both}, and two mounts can destroy a file system. ${advice}`;
}

function cloneText({ id, device, disk, clone }: PlacedMount): string {
  const ownDisks =
    disk.kind === "wwid"
      ? ""
      : `. If each node has a disk of its own, give ${id} force_clones=true`;
  return (
    `every instance of ${clone} would mount ${device}, ${DANGER}. ` +
    `Run ${id} without a clone${ownDisks}`
  );
}
