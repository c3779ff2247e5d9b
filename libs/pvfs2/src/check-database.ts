/** Checks the database backend, which is chosen when OrangeFS is built. */
import type { Finding } from "./finding.ts";

export interface ServerProgram {
  readonly path: string;
  /** True if the program's file contains this text. */
  readonly contains: (text: string) => boolean;
}

/** An error message of each backend. Unlike symbols, they remain in a stripped program. */
const OF_LMDB = "Error creating environment";
const OF_BERKELEY_DB = "TROVE:DBPF:Berkeley DB %s failed to open";

export function checkDatabase(program: ServerProgram | null): {
  readonly findings: readonly Finding[];
  readonly unchecked: readonly string[];
} {
  if (program?.contains(OF_BERKELEY_DB) === true) return { findings: [], unchecked: [] };
  if (program?.contains(OF_LMDB) !== true) {
    const why = program === null ? "it is not installed here" : "its backend is unknown";
    return { findings: [], unchecked: [`whether pvfs2-server uses Berkeley DB: ${why}`] };
  }
  const message =
    "this server uses LMDB, and loses acknowledged files in a power cut despite TroveSyncMeta. " +
    "Use a server built for Berkeley DB (docs/recipes/pvfs2.md)";
  const finding = { file: program.path, line: null, message, instead: [] };
  return { findings: [{ severity: "error", ...finding }], unchecked: [] };
}
