/**
 * Reads the kernel's TCP connection tables. Each read walks the kernel's whole connection hash
 * table, which takes about 10 ms on a machine with 24 GB of memory even if there are few
 * connections. The result is therefore cached until the kernel's counters show that a connection
 * has opened or closed.
 */
import { closeSync, openSync, read, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { connectionCounts } from "./tcp-table.ts";

/**
 * The cached tables are reused at most this many times, because the counters can miss one
 * connection opening while another closes.
 */
const REUSES_MAX = 30;
const CHUNK_BYTES = 65_536;

const readChunk = promisify(read);

export function kernelTables(folder = "/proc/net"): () => Promise<string> {
  let last = { counts: null as string | null, tables: "", reuses: 0 };
  return async () => {
    const counts = countsIn(folder);
    if (counts !== null && counts === last.counts && last.reuses < REUSES_MAX) {
      last.reuses += 1;
      return last.tables;
    }
    let tables = "";
    for (const name of ["tcp", "tcp6"])
      tables += await readTable(join(folder, name)).catch(() => "");
    last = { counts, tables, reuses: 0 };
    return tables;
  };
}

/** Opens and closes the file synchronously, because each thread pool call wakes two threads. */
async function readTable(file: string): Promise<string> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const descriptor = openSync(file, "r");
  try {
    let table = "";
    for (;;) {
      const { bytesRead } = await readChunk(descriptor, buffer, 0, CHUNK_BYTES, null);
      if (bytesRead === 0) return table;
      table += buffer.toString("latin1", 0, bytesRead);
    }
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Reads the kernel's TCP connection counters. The read is synchronous, because it is cheaper than a
 * round trip through the thread pool.
 */
function countsIn(folder: string): string | null {
  try {
    return connectionCounts(readFileSync(join(folder, "snmp"), "latin1"));
  } catch {
    return null;
  }
}
