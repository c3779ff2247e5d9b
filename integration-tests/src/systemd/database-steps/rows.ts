/** Compares the rows that the client had acknowledged with the rows of each copy. */
import type { WrittenRow } from "../../databases/client-machine.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { type BusyDatabase, QUERY_MS, findPrimary, waitFor } from "./site.ts";

/** Waits for further commits. The first one may have been acknowledged before the call. */
export async function awaitCommits(database: BusyDatabase, count = 2): Promise<void> {
  const goal = database.writer.written().length + count;
  const isReached = (): boolean => database.writer.written().length >= goal;
  await waitFor(database, "the client to commit", isReached, 100);
}

/** Returns the acknowledged rows that the machine's copy has not applied. */
export async function missingRows(
  database: BusyDatabase,
  machine: SystemdMachine,
): Promise<readonly string[]> {
  // List the acknowledged rows first, because the client keeps writing
  const acknowledged = database.writer.written().map(({ row }) => row);
  const kept = await rowsOf(database, machine);
  return acknowledged.filter((row) => !kept.has(row));
}

/** Waits for a primary, which must have every acknowledged row at the first reading. */
export async function expectNoLoss(database: BusyDatabase): Promise<SystemdMachine> {
  const { primary, lost } = await waitFor(database, "a primary that answers", async () => {
    const found = await findPrimary(database);
    return found && { primary: found, lost: await missingRows(database, found) };
  });
  if (lost.length === 0) return primary;
  throw new Error(
    `the primary ${primary.name} lacks ${lost.length} acknowledged rows: ${lost.join(" ")}`,
  );
}

/** Waits until the replica has the primary's rows, acknowledged or not, and no others. */
export async function awaitSameRows(
  database: BusyDatabase,
  { primary, replica }: { readonly primary: SystemdMachine; readonly replica: SystemdMachine },
): Promise<void> {
  const earlier = await rowsOf(database, primary);
  await waitFor(database, `${replica.name} to have the rows of ${primary.name}`, async () => {
    const copy = await rowsOf(database, replica);
    const later = await rowsOf(database, primary);
    const missing = [...earlier].filter((row) => !copy.has(row));
    const surplus = [...copy].filter((row) => !later.has(row));
    if (missing.length + surplus.length === 0) return true;
    throw new Error(`missing rows: [${missing.join(" ")}], surplus rows: [${surplus.join(" ")}]`);
  });
}

/** Waits for an answer at the read address, if there is one. The first must have these rows. */
export async function expectReadable(
  database: BusyDatabase,
  rows: readonly WrittenRow[],
): Promise<void> {
  const { readAtReadAddress: read } = database.server;
  if (read === undefined) return;
  const answer = await waitFor(database, "the read address", () => database.workstation.must(read));
  const served = new Set(answer.split("\n"));
  const missing = rows.map(({ row }) => row).filter((row) => !served.has(row));
  if (missing.length > 0)
    throw new Error(`the read address lacks ${missing.length} rows: ${missing.join(" ")}`);
}

export async function rowsOf(
  { server }: BusyDatabase,
  machine: SystemdMachine,
): Promise<ReadonlySet<string>> {
  return new Set((await machine.must(server.readCopy, QUERY_MS)).split("\n"));
}
