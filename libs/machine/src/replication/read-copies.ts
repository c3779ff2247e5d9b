/** Reads the state of this machine's copies of replicated data. Changes nothing. */
import type { CopyReading, ReplicatingAgent } from "@quorate/health";
import { type Inspector, type Run, createInspector } from "../read-only-command-runner.ts";
import type { Parameters } from "./client-program.ts";
import { createDrbdReader } from "./drbd.ts";
import { readMariadb } from "./mariadb.ts";
import { installationOf, readPostgresql } from "./postgresql.ts";
import { readServerFacts, walGrowthBytes } from "./postgresql-setup.ts";
import { readRedis } from "./redis.ts";
import { type StorageMemory, emptyStorageMemory, readStorage } from "./storage.ts";

export interface LocalCopy {
  readonly primitive: string;
  readonly agent: ReplicatingAgent;
  /** As the agent gets them on this node, including secrets. */
  readonly parameters: Parameters;
  /** If true, only its storage is read. */
  readonly isStopped?: boolean;
}

export interface ReadOptions {
  /** Omits the facts about the set-up and the storage of databases. */
  readonly positionsOnly?: boolean;
  /** Carries results from one call to the next, by primitive. The caller only keeps it. */
  readonly memory?: Map<string, StorageMemory>;
}

const START_LIMIT_MS = 6_000;
const STOPPED: CopyReading = { kind: "failed", cause: "it is not running" };

/** Returns the readings by primitive. A copy for which no time was left is missing. */
export async function readCopies(
  run: Run,
  copies: readonly LocalCopy[],
  { positionsOnly = false, memory = new Map() }: ReadOptions = {},
): Promise<Readonly<Record<string, CopyReading>>> {
  const inspector = createInspector(run, START_LIMIT_MS);
  const readDrbd = createDrbdReader(inspector);

  async function readPosition({ agent, parameters, isStopped }: LocalCopy): Promise<CopyReading> {
    if (isStopped === true) return STOPPED;
    switch (agent) {
      case "drbd":
        return readDrbd(parameters);
      case "pgsql":
      case "pgsqlms":
        return (await readPostgresql(inspector, { agent, parameters }, false)).reading;
      case "mariadb":
      case "mysql":
        return readMariadb(inspector, agent, parameters);
      case "redis":
        return readRedis(inspector, parameters);
    }
  }

  async function read(copy: LocalCopy): Promise<CopyReading> {
    const { primitive, agent, parameters } = copy;
    if (positionsOnly || (agent !== "pgsqlms" && agent !== "mariadb")) return readPosition(copy);
    const known = memory.getOrInsertComputed(primitive, emptyStorageMemory);
    if (agent === "pgsqlms") return inspectPostgresql(inspector, copy, known);
    const stored = {
      user: parameters["user"] || "mysql",
      directory: parameters["datadir"] || "/var/lib/mysql",
      walGrowthBytes: null,
    };
    const [reading, storage] = await Promise.all([
      readPosition(copy),
      readStorage(inspector, stored, known),
    ]);
    return { ...reading, facts: { ...(storage && { storage }) } };
  }

  const results = await inspector.each(copies, async (copy) => {
    return { id: copy.primitive, reading: await read(copy) };
  });
  return Object.fromEntries(results.map(({ id, reading }) => [id, reading]));
}

async function inspectPostgresql(
  inspector: Inspector,
  { parameters, isStopped = false }: LocalCopy,
  memory: StorageMemory,
): Promise<CopyReading> {
  const { reading, catalog } = isStopped
    ? { reading: STOPPED, catalog: null }
    : await readPostgresql(inspector, { agent: "pgsqlms", parameters }, true);
  const installation = installationOf(parameters);
  const stored = {
    user: installation.user,
    directory: parameters["datadir"] || installation.pgdata,
    walGrowthBytes: catalog && walGrowthBytes(catalog),
  };
  const [server, storage] = await Promise.all([
    catalog && readServerFacts(inspector, installation, catalog),
    readStorage(inspector, stored, memory),
  ]);
  const facts = { ...(reading.kind === "read" && { server }), ...(storage && { storage }) };
  return { ...reading, facts };
}
