/** The part of a node's disk that shared files concern. Every field outlasts a power cut. */
import type { LogIndex } from "@quorate/core";
import type { FileRecords } from "@quorate/policy-engine";

export interface DiskFiles {
  readonly contents: Map<string, string>;
  readonly kept: Set<string>;
  records: FileRecords;
  /** Known only to the checks: the local edits that no node has seen as a shared version. */
  readonly edits: Set<string>;
  /** Known only to the checks: the overrides under which a file was replaced. */
  readonly obeyed: Set<string>;
  /** Known only to the checks: the version of each file's last write. */
  readonly versions: Map<string, LogIndex>;
}

export function emptyDiskFiles(): DiskFiles {
  const checked = { edits: new Set<string>(), obeyed: new Set<string>(), versions: new Map() };
  return { contents: new Map(), kept: new Set(), records: new Map(), ...checked };
}

export function copyDiskFiles(files: DiskFiles): DiskFiles {
  const { contents, kept, records, edits, obeyed, versions } = files;
  const checked = { edits: new Set(edits), obeyed: new Set(obeyed), versions: new Map(versions) };
  return { contents: new Map(contents), kept: new Set(kept), records, ...checked };
}
