/** Counts the mounts of each disk, whatever resources have made them. */

export interface Mounted {
  readonly node: string;
  readonly resource: string;
  /** The disk itself. A copy with the same UUID is another one. */
  readonly lun: string;
}

/** Returns the objection to a new mount, or null. */
export function judgeMount(
  { node, resource, lun }: Mounted,
  all: readonly Mounted[],
): string | null {
  const other = all.find((one) => one.lun === lun);
  if (other === undefined) return null;
  const first = `${other.resource} has it mounted on ${other.node}`;
  return `a disk is mounted twice: ${resource} mounts ${lun} on ${node}, while ${first}`;
}
