/** Checks the rows, the replication and the verdicts after each step. */
import type { SystemdMachine } from "../machines/machine.ts";
import { awaitCommits, awaitSameRows, expectNoLoss, expectReadable } from "./rows.ts";
import { type BusyDatabase, awaitReplication, waitFor } from "./site.ts";

const DATABASE_CONDITIONS = /^(replication|promotion-unproven|copy-diverged|unused-slot)/;

/** Returns the primary, once the client commits, all copies have all rows, and no alarm is left. */
export async function expectRecovery(database: BusyDatabase): Promise<SystemdMachine> {
  await awaitCommits(database);
  // A loss often breaks the replication too, and should not be reported as a timeout
  await expectNoLoss(database);
  await awaitReplication(database);
  const rows = database.writer.written();
  const primary = await expectNoLoss(database);
  for (const replica of replicasOf(database, primary))
    await awaitSameRows(database, { primary, replica });
  await expectReadable(database, rows);
  await expectNoAlarm(database, primary);
  return primary;
}

export function replicasOf(
  { cluster }: BusyDatabase,
  primary: SystemdMachine,
): readonly SystemdMachine[] {
  return [...cluster.machines.values()].filter((one) => one !== primary);
}

async function expectNoAlarm(database: BusyDatabase, { name }: SystemdMachine): Promise<void> {
  const client = database.cluster.client(name);
  await waitFor(database, "verdicts without an alarm", async () => {
    const { conditions, replicaLags = [] } = await client.status();
    const { nodes } = await client.readiness({ quick: true });
    const alarms = [
      ...conditions.filter(
        ({ kind, severity }) => severity === "critical" || DATABASE_CONDITIONS.test(kind),
      ),
      ...nodes.flatMap(({ obstacles }) => obstacles).filter(({ kind }) => kind === "replication"),
      ...replicaLags,
    ];
    if (alarms.length > 0) throw new Error(JSON.stringify(alarms));
    return true;
  });
}
