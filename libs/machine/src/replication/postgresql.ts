/** Reads the role and the WAL position of a local PostgreSQL, with the login of its agent. */
import { join } from "node:path";
import type { CopyReading } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import { CLIENT_ENV, NO_LINK, type Parameters, asUser, unanswered } from "./client-program.ts";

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

export async function readPostgresql(
  { call }: Inspector,
  agent: "pgsql" | "pgsqlms",
  parameters: Parameters,
): Promise<CopyReading> {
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
  const args = ["-XqAtw", "-c", QUERY];
  const result = await call(...asUser(user, psql, args), { env });
  if (REFUSED.test(result.stderr))
    return { kind: "unchecked", cause: `PostgreSQL refuses ${user} without a password` };
  if (/(?:function|relation) "?pg_\w+\S* does not exist/.test(result.stderr))
    return { kind: "unchecked", cause: "PostgreSQL is older than version 10" };
  const [, role, amount = "0", timeline, blocked] = ANSWER.exec(result.stdout.trim()) ?? [];
  if (result.code !== 0 || role === undefined) return unanswered("psql", result);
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

/** Without a host, psql uses the socket directory of its distribution. */
function loginOf(
  agent: "pgsql" | "pgsqlms",
  parameters: Parameters,
): Readonly<Record<"user" | "psql" | "host" | "database", string>> {
  const { system_user: user, bindir, pghost = "", pgdba, psql, socketdir = "", pgdb } = parameters;
  if (agent === "pgsqlms") {
    const program = join(bindir || "/usr/bin", "psql");
    return { user: user || "postgres", psql: program, host: pghost, database: "postgres" };
  }
  return {
    user: pgdba || "postgres",
    psql: psql || "/usr/bin/psql",
    host: pghost || socketdir,
    database: pgdb || "template1",
  };
}
