/**
 * Converts the old cluster's effective dead time (how long a node may be silent before it is
 * declared dead) to the cluster property `pause-tolerance`.
 */
import { type Cib, PAUSE_TOLERANCE_MS_MAX, clusterOption, pauseToleranceText } from "@quorate/cib";
import type { ImportNote, OldCluster, SetupFile } from "@quorate/setup";
import { cibFile, isAlreadyWritten, withProperty } from "./initial-cib.ts";

export interface ImportedTolerance {
  readonly value: string;
  /**
   * True if the initial CIB sets `pause-tolerance`. If false, the administrator still has to set
   * that property.
   */
  readonly isInCib: boolean;
  /** The new cluster's initial CIB, or null if `--cib` was not given. */
  readonly file: SetupFile | null;
  readonly note: ImportNote;
}

const NAME = "pause-tolerance";

/**
 * Chooses the `pause-tolerance` for the imported cluster. `directory` is the output directory,
 * which may hold the files of an earlier import.
 */
export async function importTolerance(
  { times }: OldCluster,
  cib: Cib | null,
  directory: string,
): Promise<ImportedTolerance> {
  const { ms, origin } = times.effectiveDeadTime;
  const note = (kind: ImportNote["kind"], text: string): ImportNote => {
    return { kind, subject: NAME, line: null, text };
  };
  const before = `the old cluster's dead time of ${pauseToleranceText(ms)} (${origin})`;
  const existing = cib === null ? null : clusterOption(cib, NAME);
  if (cib !== null && existing !== null) {
    const kept = note("taken", `stays ${existing} as in the CIB, regardless of ${before}`);
    return { value: existing, isInCib: true, file: cibFile(cib), note: kept };
  }
  const value = pauseToleranceText(Math.min(ms, PAUSE_TOLERANCE_MS_MAX));
  const reason = ms > PAUSE_TOLERANCE_MS_MAX ? `${value}, the maximum, for ${before}` : before;
  if (cib === null || (await isAlreadyWritten(directory, cibFile(cib)))) {
    const file = cib === null ? null : cibFile(cib);
    const missing = note("changed", `not set yet; the command below sets it to ${reason}`);
    return { value, isInCib: false, file, note: missing };
  }
  const file = cibFile(withProperty(cib, { name: NAME, value }));
  const kind = ms > PAUSE_TOLERANCE_MS_MAX ? "changed" : "taken";
  return { value, isInCib: true, file, note: note(kind, `set in cib.xml to ${reason}`) };
}
