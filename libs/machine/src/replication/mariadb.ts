/** Reads the role and the position of a local MariaDB, with the local login of its agent. */
import type { CopyReading } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import {
  CLIENT_ENV,
  NO_LINK,
  type Parameters,
  existingOr,
  isNumber,
  unanswered,
} from "./client-program.ts";

const STATUS = "select variable_value from information_schema.global_status where variable_name";
/**
 * A replica without power counts as a client for minutes. After a shorter timeout than an hour, the
 * server stops waiting by itself.
 */
const IS_BLOCKED = `(${STATUS} = 'rpl_semi_sync_master_status') = 'ON'
  and ((${STATUS} = 'rpl_semi_sync_master_clients') = 0 or exists (select 1
    from information_schema.processlist where state like 'Waiting for semi-sync ACK%' and time >= 5))
  and @@rpl_semi_sync_master_wait_no_slave and @@rpl_semi_sync_master_timeout >= 3600000`;
/** The agent `mariadb` replicates by GTID, and `mysql` by positions in the binary log. */
const QUERIES = {
  mariadb: `show slave status; select @@read_only, @@gtid_current_pos, ${IS_BLOCKED} as is_blocked`,
  mysql: "show slave status; show master status; select @@read_only, @@server_id",
};
/** In the other formats, an error that quotes an application's statement could pass for fields. */
const CLIENT_FLAGS = ["--xml", "--local-infile=0"];
const FIELD = /<field name="([@\w]+)">([^<]*)<\/field>/g;
const ACCESS_DENIED = /^ERROR (?:1045|1227|1698) /m;
const UNKNOWN_STATEMENT = /^ERROR (?:1064|1193) /m;
const LOG_BYTES_MAX = 2n ** 64n;

export async function readMariadb(
  { call }: Inspector,
  agent: "mariadb" | "mysql",
  parameters: Parameters,
): Promise<CopyReading> {
  // Newer packages of MariaDB need not have the name `mysql`
  const client = parameters["client_binary"] || (await existingOr("/usr/bin/mariadb", "mysql"));
  const account = parameters["admin_user"] ? "admin" : "replication";
  const user = parameters[`${account}_user`] || "root";
  const socket =
    parameters["socket"] ||
    (await existingOr("/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock"));
  // A password in an option file would override the one in the environment
  const login = ["--no-defaults", `--socket=${socket}`, `--user=${user}`];
  const env = { ...CLIENT_ENV, MYSQL_PWD: parameters[`${account}_passwd`] ?? "" };
  const result = await call(client, [...login, ...CLIENT_FLAGS, "-e", QUERIES[agent]], { env });
  if (ACCESS_DENIED.test(result.stderr))
    return { kind: "unchecked", cause: `the server denies access to ${account}_user` };
  if (UNKNOWN_STATEMENT.test(result.stderr))
    return { kind: "unchecked", cause: "the server does not know MariaDB's statements" };
  const fields = Object.fromEntries(
    [...result.stdout.matchAll(FIELD)].map(([, name, value]) => [name!, value!]),
  );
  const readOnly = fields["@@read_only"];
  if (result.code !== 0 || readOnly === undefined) return unanswered(client, result);
  // Both agents make every server read-only, except the primary
  const isPrimary = readOnly === "0" || readOnly === "OFF";
  const linkFault = linkFaultOf(fields);
  const position = agent === "mariadb" ? gtidPosition(fields) : logPosition(fields, isPrimary);
  if (position === null && isPrimary) return { kind: "failed", cause: "it has no binary log" };
  return {
    kind: "read",
    isPrimary,
    position: position ?? {},
    ...(agent === "mariadb" && {
      progress: { unit: "transactions", amount: sumOf(position ?? {}) },
    }),
    ...(linkFault && { linkFault }),
    ...(isPrimary && fields["is_blocked"] === "1" && { isBlocked: true }),
  };
}

function sumOf(position: Parameters): string {
  return String(Object.values(position).reduce((sum, one) => sum + BigInt(one), 0n));
}

function linkFaultOf(fields: Parameters): string | null {
  if (fields["Slave_IO_Running"] !== "Yes") return NO_LINK;
  return fields["Slave_SQL_Running"] === "Yes" ? null : "its SQL thread has stopped";
}

/** Returns the sequence number in each domain. */
function gtidPosition(fields: Parameters): Parameters {
  const gtids = [...(fields["@@gtid_current_pos"] ?? "").matchAll(/(\d+)-\d+-(\d+)/g)];
  return Object.fromEntries(gtids.map(([, domain, sequence]) => [domain!, sequence!]));
}

function logPosition(fields: Parameters, isPrimary: boolean): Parameters | null {
  const names = isPrimary
    ? ["@@server_id", "File", "Position"]
    : ["Master_Server_Id", "Relay_Master_Log_File", "Exec_Master_Log_Pos"];
  const [server = "", file = "", offset] = names.map((name) => fields[name]);
  const sequence = file.split(".").at(-1);
  if (!isNumber(sequence) || !isNumber(offset)) return null;
  return { [server]: String(BigInt(sequence) * LOG_BYTES_MAX + BigInt(offset)) };
}
