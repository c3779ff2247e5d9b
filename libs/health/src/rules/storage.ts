/** Can each node use its data disk and its SBD devices? */
import type { NodeName } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface StorageFacts {
  /** The data directory. `freeBytes` is null if it is unknown. */
  readonly disk?: { readonly path: string; readonly freeBytes: number | null };
  /** The watchdog service's last report on the SBD devices that it cannot use. */
  readonly sbdProblem?: string | null;
}

const MIB = 1_048_576;
const LOW_MIB = 128;
/** With less than this, services can write only into the space that their stores have reserved. */
const FULL_MIB = 16;

/** A node with a stalled disk cannot write to the log, so its peers report that too. */
export function* storageFindings(
  node: NodeName,
  { disk, sbdProblem = null }: StorageFacts,
  stalls: readonly { readonly node: NodeName; readonly age: string }[] = [],
): Iterable<Finding> {
  const { path = "", freeBytes = null } = disk ?? {};
  for (const stall of stalls) {
    const effect =
      stall.node === node
        ? ` (${path}). This status comes from memory and may be out of date`
        : ". Its resources stay where they are";
    yield finding("disk/stalled", { ...stall, effect });
  }
  const freeMib = Math.floor((freeBytes ?? Infinity) / MIB);
  const space = { node, path, free: String(freeMib) };
  if (freeMib < FULL_MIB) yield finding("disk/full", { ...space, limit: String(FULL_MIB) });
  else if (freeMib < LOW_MIB) yield finding("disk/low", { ...space, limit: String(LOW_MIB) });
  if (sbdProblem !== null) yield finding("sbd", { node, cause: sbdProblem });
}
