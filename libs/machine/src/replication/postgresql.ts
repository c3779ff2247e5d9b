/** Reads the role, position and set-up of a local PostgreSQL, with the login of its agent. */
import { join } from "node:path";
import type { CopyReading } from "@quorate/health";
import type { RunResult } from "@quorate/runtime";
import type { Inspector } from "../read-only-command-runner.ts";
import { CLIENT_ENV, NO_LINK, type Parameters, asUser, unanswered } from "./client-program.ts";
import { CATALOG_STATEMENTS, type Catalog, parseCatalog } from "./postgresql-catalog.ts";
import type { Installation } from "./postgresql-setup.ts";

export interface PostgresqlAnswer {
  readonly reading: CopyReading;
  /** Null if it was not asked for, or the server has not reported it. */
  readonly catalog: Catalog | null;
}

/**
 * Prints the role and the position, then the timeline, unless a standby does not stream. A primary
 * adds whether it has fewer synchronous standbys than its commits wait for.
 */
const QUERY = String.raw`select case when pg_is_in_recovery()
  then concat('standby ', pg_last_wal_replay_lsn() - '0/0',
    (select ' ' || to_hex(received_tli) from pg_stat_wal_receiver where status = 'streaming'))
  else concat('primary ', pg_current_wal_flush_lsn() - '0/0', ' ',
    left(pg_walfile_name(pg_current_wal_flush_lsn()), 8),
    (select ' blocked' from current_setting('synchronous_standby_names') names
      where names <> '' and current_setting('synchronous_commit') not in ('off', 'local')
      and coalesce(substring(names from '(?i)^\s*(?:any|first)?\s*(\d{1,9})\s*\(')::int, 1) >
        (select count(*) from pg_stat_replication
          where coalesce(sync_priority > 0 and state = 'streaming', true)))) end`;
const ANSWER = /^(primary|standby) (\d+)(?: ([\dA-Fa-f]+))?( blocked)?$/;
const REFUSED =
  /no password supplied|authentication failed|pg_hba\.conf|permission denied for|FATAL: +role /;
const OUTPUT_MAX = 2_000_000;

export async function readPostgresql(
  { call }: Inspector,
  { agent, parameters }: { readonly agent: "pgsql" | "pgsqlms"; readonly parameters: Parameters },
  withCatalog: boolean,
): Promise<PostgresqlAnswer> {
  const { user, psql, host, database } = loginOf(agent, parameters);
  const env = {
    ...CLIENT_ENV,
    ...(host && { PGHOST: host }),
    PGPORT: parameters["pgport"] || "5432",
    PGDATABASE: database,
    PGUSER: user,
    // The superuser must not call a function that the database's owner has defined
    PGOPTIONS: "-c search_path=pg_catalog",
  };
  const statements = [...(withCatalog ? CATALOG_STATEMENTS : []), QUERY];
  const args = ["-XqAtw", ...statements.flatMap((statement) => ["-c", statement])];
  const result = await call(...asUser(user, psql, args), { env, outputLimit: OUTPUT_MAX });
  return { reading: readingOf(result, user), catalog: parseCatalog(result.stdout) };
}

/** Reads the parameters of `pgsqlms`, which our agent shares. */
export function installationOf(parameters: Parameters): Installation {
  return {
    user: parameters["system_user"] || "postgres",
    bindir: parameters["bindir"] || "/usr/bin",
    pgdata: parameters["pgdata"] || "/var/lib/pgsql/data",
    startOptions: parameters["start_opts"] ?? "",
  };
}

function readingOf(result: RunResult, user: string): CopyReading {
  const last = result.stdout.trim().split("\n").at(-1)!;
  const [, role, amount = "0", timeline, blocked] = ANSWER.exec(last) ?? [];
  if (result.code !== 0 || role === undefined) return failureOf(result, user);
  const isPrimary = role === "primary";
  return {
    kind: "read",
    isPrimary,
    position: timeline === undefined ? {} : { [Number.parseInt(timeline, 16)]: amount },
    progress: { unit: "bytes", amount },
    ...((isPrimary || timeline === undefined) && { linkFault: NO_LINK }),
    ...(blocked !== undefined && { isBlocked: true }),
  };
}

function failureOf(result: RunResult, user: string): CopyReading {
  if (REFUSED.test(result.stderr))
    return { kind: "unchecked", cause: `PostgreSQL refuses ${user} without a password` };
  if (/(?:function|relation) "?pg_\w+\S* does not exist/.test(result.stderr))
    return { kind: "unchecked", cause: "PostgreSQL is older than version 10" };
  return unanswered("psql", result);
}

/** Without a host, psql uses the socket directory of its distribution. */
function loginOf(
  agent: "pgsql" | "pgsqlms",
  parameters: Parameters,
): Readonly<Record<"user" | "psql" | "host" | "database", string>> {
  const { pghost = "", pgdba, psql, socketdir = "", pgdb } = parameters;
  if (agent === "pgsqlms") {
    const { user, bindir } = installationOf(parameters);
    return { user, psql: join(bindir, "psql"), host: pghost, database: "postgres" };
  }
  return {
    user: pgdba || "postgres",
    psql: psql || "/usr/bin/psql",
    host: pghost || socketdir,
    database: pgdb || "template1",
  };
}
