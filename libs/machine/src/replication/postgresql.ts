/** Reads the role and the WAL position of a local PostgreSQL, with the login of its agent. */
import { join } from "node:path";
import type { CopyReading } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import { CLIENT_ENV, NO_LINK, type Parameters, asUser, unanswered } from "./client-program.ts";

/** Prints the role, then the timeline and the position, unless a standby does not stream. */
const QUERY = `select case when pg_is_in_recovery()
  then concat('standby', (select concat(' ', to_hex(received_tli), ' ',
    pg_last_wal_replay_lsn() - '0/0') from pg_stat_wal_receiver where status = 'streaming'))
  else concat('primary ', left(pg_walfile_name(pg_current_wal_flush_lsn()), 8), ' ',
    pg_current_wal_flush_lsn() - '0/0') end`;
const ANSWER = /^(primary|standby)(?: ([\dA-Fa-f]+) (\d+))?$/;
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
  const [, role, timeline, offset] = ANSWER.exec(result.stdout.trim()) ?? [];
  if (result.code !== 0 || role === undefined) return unanswered("psql", result);
  const isPrimary = role === "primary";
  if (timeline === undefined || offset === undefined)
    return { kind: "read", isPrimary, linkFault: NO_LINK, position: {} };
  const position = { [Number.parseInt(timeline, 16)]: offset };
  return { kind: "read", isPrimary, position, ...(isPrimary && { linkFault: NO_LINK }) };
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
