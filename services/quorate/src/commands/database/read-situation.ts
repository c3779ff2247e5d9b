/** Finds the database that a command names, and the state of its copies. */
import { effectiveMeta, isTrue } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { type NodeName, spellNode } from "@quorate/core";
import {
  type Database,
  type Situation,
  copyStatuses,
  findDatabases,
  recordedNodes,
} from "@quorate/database";
import { type ClusterStatus, isWitness } from "@quorate/wire";
import { newJobId, refuse } from "./start-work.ts";

export interface Found extends Situation {
  readonly status: ClusterStatus;
  /** The causes that keep the cluster from starting or stopping its copies. */
  readonly holds: readonly string[];
}

export async function readSituation(cli: Cli, name: string): Promise<Found> {
  const client = await cli.client();
  const [cib, status] = await Promise.all([fetchCib(client, { latest: true }), client.status()]);
  const databases = findDatabases(cib);
  const database = databases.find((one) => one.name === name || one.clone === name);
  if (database === undefined) {
    const known = databases.map((one) => one.name).join(", ");
    const advice = known === "" ? "Make one with `quorate database create`" : `There is ${known}`;
    throw new CommandFailure(EXIT.notFound, `there is no PostgreSQL database ${name}. ${advice}`);
  }
  if (database.hasRules) refuse([`the parameters of ${database.name} have rules. Work by hand`]);
  const all = copyStatuses(status, database.name);
  const recorded = recordedNodes(database.record);
  const hasCopy = (node: NodeName): boolean =>
    database.managed?.nodes.includes(node) ??
    (recorded.includes(node) || all.some((one) => one.node === node && one.role !== "stopped"));
  const nodes = [...new Set([...memberNames(status), ...(database.managed?.nodes ?? [])])].filter(
    hasCopy,
  );
  const isUnmanaged =
    status.options.maintenanceMode ||
    database.isInMaintenance ||
    !isTrue(effectiveMeta(cib, database.name, "is-managed") ?? "true");
  const holds = [
    ...(isUnmanaged ? [`${database.clone} is unmanaged or in maintenance. End that first`] : []),
    ...status.nodes
      .filter((one) => one.maintenance && nodes.includes(one.name))
      .map((one) => `${one.name} is in maintenance. End that first`),
  ];
  const copies = all.filter(({ node }) => nodes.includes(node));
  return { id: newJobId(), database, nodes, copies, status, holds };
}

export function requireManaged({ name, managed }: Database): NonNullable<Database["managed"]> {
  const page = "docs/reference/postgresql.md";
  return (
    managed ?? refuse([`${name} was set up by hand, so this is done by hand too: see ${page}`])
  );
}

/** The nodes that can run resources. */
export function memberNames({ nodes }: ClusterStatus): readonly NodeName[] {
  return nodes.filter((one) => !isWitness(one)).map(({ name }) => name);
}

export function isInService({
  online,
  standby,
  maintenance,
}: ClusterStatus["nodes"][number]): boolean {
  return online && !standby && !maintenance;
}

export function knownNode(typed: string, known: readonly NodeName[]): NodeName {
  const spelled = spellNode(typed, known);
  if (spelled.ok && known.includes(spelled.value)) return spelled.value;
  const message = `there is no node ${typed}. The nodes are ${known.join(", ")}`;
  throw new CommandFailure(EXIT.notFound, spelled.ok ? message : spelled.error);
}
