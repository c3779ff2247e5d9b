/**
 * Reads the kernel's tables of TCP connections. The kernel walks all buckets of its hash table for
 * that, which takes some 10 ms on a machine with 24 GB however few connections there are. So they
 * are read again only when its counters say that a connection has begun or ended.
 */
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { connectionCounts } from "./tcp-table.ts";

/** One connection may get established while another ends, which leaves the counters as they are. */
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

/** The kernel has them at hand: asking another thread would cost more. */
function countsIn(folder: string): string | null {
  try {
    return connectionCounts(readFileSync(join(folder, "snmp"), "latin1"));
  } catch {
    return null;
  }
}
