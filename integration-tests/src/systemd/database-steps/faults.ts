/** The single faults that steps combine. */
import type { SystemdMachine } from "../machines/machine.ts";
import { setForwarding, setLastingLosses } from "../machines/network.ts";
import { awaitCommits, missingRows } from "./rows.ts";
import { type BusyDatabase, type Database, QUERY_MS, report, waitFor } from "./site.ts";

/** The commits that a disturbed replica misses. */
const BACKLOG_ROWS = 8;

/** Disconnects the machines first: the shared kernel would close their connections politely. */
export async function cutPower(...machines: readonly SystemdMachine[]): Promise<void> {
  report(`  power cut of ${namesOf(machines)}`);
  await Promise.all(machines.map(({ name }) => setForwarding(name, false)));
  await Promise.all(machines.map((machine) => machine.powerCut()));
}

export async function restorePower(...machines: readonly SystemdMachine[]): Promise<void> {
  report(`  boot of ${namesOf(machines)}`);
  await Promise.all(machines.map((machine) => machine.powerOn()));
}

/** Runs `cause`, and waits until the machine is fenced. An earlier boot would race the fencing. */
export function awaitFencing(
  database: Database,
  machine: SystemdMachine,
  cause: () => Promise<unknown> = () => cutPower(machine),
): Promise<void> {
  return awaitEvent(database, { type: "fencing.succeeded", node: machine.name }, cause);
}

export function killServer(database: Database, machine: SystemdMachine): Promise<void> {
  return awaitEvent(database, { type: "resource.failed", node: machine.name }, () =>
    machine.must(database.server.kill),
  );
}

/** Drops the machine's database traffic. The node stays a healthy member. */
export async function blockReplication(
  { server }: Database,
  { name }: SystemdMachine,
): Promise<void> {
  report(`  the server of ${name} is cut off`);
  const loss = { peer: null, percent: 100, only: { tcpPort: server.port } };
  const directions = ["in", "out"] as const;
  await setLastingLosses(
    name,
    directions.map((direction) => ({ ...loss, direction })),
  );
}

export function unblockReplication({ name }: SystemdMachine): Promise<void> {
  return setLastingLosses(name, []);
}

export async function delayApply({ server }: Database, machine: SystemdMachine): Promise<void> {
  report(`  ${machine.name} stops applying`);
  await machine.must(server.delay.begin, QUERY_MS);
}

export async function resumeApply({ server }: Database, machine: SystemdMachine): Promise<void> {
  report(`  ${machine.name} may apply again`);
  await machine.run(server.delay.end, QUERY_MS); // fails if a restart has ended the delay
}

/** Lets the client commit, and checks that the disturbed replicas really fall behind. */
export async function awaitBacklog(
  database: BusyDatabase,
  replicas: readonly SystemdMachine[],
): Promise<void> {
  await awaitCommits(database, BACKLOG_ROWS);
  for (const replica of replicas) {
    const { length } = await missingRows(database, replica);
    if (length < BACKLOG_ROWS / 2)
      throw new Error(`the fault had no effect: ${replica.name} lacks only ${length} rows`);
  }
}

export async function awaitEvent(
  database: Database,
  filter: { readonly type: string; readonly node: string },
  cause: () => Promise<unknown>,
): Promise<void> {
  const { events } = database.cluster;
  const after = events.mark();
  await cause();
  const hasHappened = (): boolean => events.find({ ...filter, after }).length > 0;
  await waitFor(database, `${filter.type} of ${filter.node}`, hasHappened, 50);
}

function namesOf(machines: readonly SystemdMachine[]): string {
  return machines.map(({ name }) => name).join(", ");
}
