/** Gives the imported CIB the time zone in which the old cluster read its rules. */
import { type Cib, TIME_ZONE, clusterOption } from "@quorate/cib";
import type { ImportNote, OldCluster } from "@quorate/setup";
import { inMachineTimeZone } from "@quorate/machine/agents";
import { importTolerance } from "./deadtime-to-pause-tolerance.ts";
import { isAlreadyWritten } from "./initial-cib.ts";

export interface ImportedTimeZone {
  readonly cib: Cib | null;
  readonly notes: readonly ImportNote[];
}

/** `directory` may hold the files of an earlier import, which are then left as they are. */
export async function importTimeZone(
  old: OldCluster,
  cib: Cib | null,
  directory: string,
): Promise<ImportedTimeZone> {
  const changed = cib === null ? null : inMachineTimeZone(cib);
  if (changed === null || changed === cib) return { cib, notes: [] };
  const { file } = await importTolerance(old, cib, directory);
  if (file !== null && (await isAlreadyWritten(directory, file))) return { cib, notes: [] };
  const text = `set in cib.xml to ${clusterOption(changed, TIME_ZONE)}, the zone of this machine`;
  return { cib: changed, notes: [{ kind: "taken", subject: TIME_ZONE, line: null, text }] };
}
