/**
 * Reads the kernel's TCP connection tables. Each read walks the whole hash table, which takes about
 * 10 ms on a 24 GB machine even with few connections. The result is therefore cached until the
 * kernel's counters show that a connection has opened or closed.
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

/** Reads synchronously: the counters are cheap, so using the thread pool would cost more. */
function countsIn(folder: string): string | null {
  try {
    return connectionCounts(readFileSync(join(folder, "snmp"), "latin1"));
  } catch {
    return null;
  }
}
