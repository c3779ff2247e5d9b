/**
 * Reads the kernel's TCP connection tables. Each read walks the kernel's whole connection hash
 * table, which takes about 10 ms on a machine with 24 GB of memory even if there are few
 * connections. The result is therefore cached until the kernel's counters show that a connection
 * has opened or closed.
 */
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { connectionCounts } from "./tcp-table.ts";

/**
 * The cached tables are reused at most this many times, because the counters can miss one
 * connection opening while another closes.
 */
const REUSES_MAX = 30;

export function kernelTables(folder = "/proc/net"): () => Promise<string> {
  let last = { counts: null as string | null, tables: "", reuses: 0 };
  return async () => {
    const counts = countsIn(folder);
    if (counts !== null && counts === last.counts && last.reuses < REUSES_MAX) {
      last.reuses += 1;
      return last.tables;
    }
    const read = (name: string): Promise<string> =>
      readFile(join(folder, name), "latin1").catch(() => "");
    const tables = (await Promise.all([read("tcp"), read("tcp6")])).join("");
    last = { counts, tables, reuses: 0 };
    return tables;
  };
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
