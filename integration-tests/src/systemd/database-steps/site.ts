/** Three installed machines with a database recipe, and a client that commits all the time. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import type { ResourceStatus } from "@quorate/wire";
import type { Workstation, Writer } from "../../databases/client-machine.ts";
import type { Site } from "../../databases/database-cluster.ts";
import { followSection } from "../../databases/guide.ts";
import type { SqlServer } from "../../databases/sql-servers.ts";
import { until } from "../../testbed/until.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

export interface Database {
  readonly cluster: ObservedCluster;
  readonly server: SqlServer;
}

export interface BusyDatabase extends Database {
  readonly workstation: Workstation;
  /** It does not list the rows in `givenUp`. */
  readonly writer: Pick<Writer, "written">;
  /** The acknowledged rows that a restore to an earlier time has dropped on purpose. */
  readonly givenUp: Set<string>;
}

/** Has room for the previous data and WAL that each rejoin keeps. */
export const DISK_MB = 6_144;
export const QUERY_MS = 20_000;
const WAIT_MS = 150_000;
const POLL_MS = 500;
/** From the next boot on, a cold start waits 15 s instead of 60 s for a missing node. */
export const SHORTEN_COLD_START =
  "echo 'policyEngine: { initialDeadTimeMs: 15000 }' >>/etc/quorate/quorate.yaml";

/**
 * Runs the server's command, or follows the manual or `recipe`. `deployDir` replaces the installed
 * agents and recipes first.
 */
export async function setUpDatabase(
  { cluster, workstation }: Site,
  server: SqlServer,
  { deployDir, recipe }: { readonly deployDir?: string | undefined; readonly recipe?: string } = {},
): Promise<BusyDatabase> {
  const database = { cluster, server };
  for (const machine of cluster.machines.values()) {
    await machine.must(SHORTEN_COLD_START);
    if (deployDir !== undefined) await replaceAgents(machine, deployDir);
  }
  await cluster.machine("node1").must("quorate configure rsc_defaults resource-stickiness=100");
  if (server.create === undefined)
    await followSection(server.section, cluster.machines, { edit: (text) => recipe ?? text });
  else await cluster.machine("node1").must(server.create);
  const primary = await awaitReplication(database);
  if (server.createUser !== undefined) await primary.must(server.createUser, QUERY_MS);
  await waitFor(database, "the table", () => primary.must(server.client.prepare, QUERY_MS));
  const writer = workstation.startWriter(`sleep 0.2; ${server.client.write}`);
  const givenUp = new Set<string>();
  const written = () => writer.written().filter(({ row }) => !givenUp.has(row));
  return { ...database, workstation, writer: { written }, givenUp };
}

async function replaceAgents(machine: SystemdMachine, deployDir: string): Promise<void> {
  const options = { recursive: true, verbatimSymlinks: true };
  // The installation is behind an absolute link, which only the machine resolves correctly
  for (const name of ["ocf", "examples", "hooks"])
    cpSync(join(deployDir, name), join(machine.root, "root/deploy", name), options);
  await machine.must("cp -a --remove-destination /root/deploy/* /usr/lib/quorate/deploy/");
}

/** Polls like `until` and retries after errors, but fails as soon as a running node is fenced. */
export async function waitFor<T>(
  { cluster }: Database,
  what: string,
  condition: () => Promise<T | null | false> | T | null | false,
  pollMs: number = POLL_MS,
): Promise<T> {
  const isFenced = (): boolean => cluster.fencings().length > 0;
  const options = { timeoutMs: WAIT_MS, pollMs, retryOnError: true };
  const value = await until<T | true>(what, () => isFenced() || condition(), options);
  if (isFenced()) throw new Error(`a running node was fenced: ${cluster.fencings().join("; ")}`);
  return value as T;
}

export async function instancesOf({
  cluster,
  server,
}: Database): Promise<readonly ResourceStatus[]> {
  const { resources } = await cluster.status();
  return resources.find(({ id }) => id === server.clone)?.children ?? [];
}

/** Returns the running machine that has the promoted instance, or null. */
export async function findPrimary(database: Database): Promise<SystemdMachine | null> {
  const promoted = (await instancesOf(database)).filter(({ role }) => role === "Promoted");
  const names = promoted.flatMap(({ nodes }) => nodes);
  return names.map((name) => database.cluster.machine(name)).find((one) => one.isOn()) ?? null;
}

/** Returns the primary, once both replicas follow it and the cluster is idle. */
export function awaitReplication(database: Database): Promise<SystemdMachine> {
  const { cluster, server } = database;
  return waitFor(database, "a primary with two replicas", async () => {
    const instances = await instancesOf(database);
    const roles = instances.map(({ role, failed }) => (failed ? "failed" : role)).toSorted();
    if (roles.join() !== "Promoted,Unpromoted,Unpromoted")
      throw new Error(`the instances are ${roles.join(", ")}`);
    const primary = await findPrimary(database);
    if (primary === null) return null;
    const client = cluster.client(primary.name);
    if ((await client.dcWork())?.isIdle !== true) throw new Error("the cluster is not idle");
    const count = Number(await primary.must(server.countReplicas, QUERY_MS));
    if (count !== 2) throw new Error(`${primary.name} has ${count} replicas`);
    const behind = (await client.replication()).find(({ state }) => state !== "current");
    if (behind !== undefined) throw new Error(`a copy is not current: ${JSON.stringify(behind)}`);
    return primary;
  });
}

export async function awaitStop(database: Database, { name }: SystemdMachine): Promise<void> {
  await waitFor(database, `the server of ${name} to stop`, async () =>
    (await instancesOf(database)).every(({ nodes }) => nodes[0] !== name),
  );
}

/** A move is refused until a monitor has given the replica a promotion score. */
export async function awaitPromotable(database: Database, replica: SystemdMachine): Promise<void> {
  const { cluster, server } = database;
  await waitFor(database, `a promotion score for ${replica.name}`, async () => {
    const { nodes } = await cluster.client(replica.name).status();
    const attributes = nodes.find(({ name }) => name === replica.name)?.attributes;
    return Number(attributes?.[`master-${server.primitive}`]) >= 0;
  });
}

/** Prints a line of progress, with the time as the journals show it. */
export function report(text: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 21)} ${text}\n`);
}
