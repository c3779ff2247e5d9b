/** The shell commands of an administrator who works on a server. */
import { AS_POSTGRES } from "../../databases/created-database.ts";
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { Database } from "./site.ts";

export interface ManualActs {
  /** Stops the primary, or makes it read-only. */
  readonly endWrites: string;
  readonly promote: string;
  /** On a replica, writes without a confirmation. */
  readonly writeStrayRows: string;
  /** Leaves a transaction with 100 subtransactions open. */
  readonly beginBatch: string;
  readonly checkpoint: string;
  /** Fails unless the server then refuses a connection. */
  useAllConnections(seconds: number): string;
  readonly showMaxConnections: string;
  /** A pattern for the data from before a fresh copy. */
  readonly keptData: string;
  /** Begins to use a replication slot, or creates a scheduled event. */
  readonly useFeature: string;
}

export const PG_PROGRAMS = "/usr/lib/postgresql/*/bin";
export const PG_DATA = "$(echo /var/lib/postgresql/*/app)";
export const PG_CONFIG = "$(echo /etc/postgresql/*/app)";

/** The file with the settings of all servers. */
export const MARIADB_SHARED_FILE = "/etc/mysql/mariadb.conf.d/60-cluster.cnf";
/** Leaves the data directory as the server's package creates it. */
export const REINSTALL_MARIADB = `find /var/lib/mysql -mindepth 1 -delete
  mariadb-install-db --user=mysql --skip-test-db --skip-log-bin`;

const POSTGRESQL: ManualActs = {
  endWrites: `${AS_POSTGRES} ${PG_PROGRAMS}/pg_ctl -D ${PG_DATA} stop`,
  promote: `${LOCAL_PSQL} -c "select pg_promote()"`,
  writeStrayRows: `${LOCAL_PSQL} -c "select pg_promote() where pg_is_in_recovery()" \
    -c "set synchronous_commit = local" -c "insert into numbers select -generate_series(1, 500)"`,
  beginBatch: String.raw`cat >/tmp/batch.sql <<'END'
do $$ begin for i in 1..100 loop begin insert into numbers values (-i);
exception when unique_violation then null; end; end loop; perform pg_sleep(900); end $$
END
    chmod 644 /tmp/batch.sql; systemd-run --collect ${LOCAL_PSQL} -f /tmp/batch.sql`,
  checkpoint: `${LOCAL_PSQL} -c checkpoint`,
  useAllConnections: (seconds) => `end=$(($(date +%s) + ${seconds} + 10))
    hold() { ${LOCAL_PSQL} -c "select pg_sleep_until(to_timestamp($end))" >/dev/null 2>>/tmp/refused & }
    : >/tmp/refused
    for session in $(seq 100); do hold; done
    while [ $(date +%s) -lt $end ]; do hold; sleep 0.2; done; wait; grep -q 'too many' /tmp/refused`,
  showMaxConnections: `${LOCAL_PSQL} -c "show max_connections"`,
  keptData: "/var/lib/postgresql/*/app.lost-*",
  useFeature: `echo primary_slot_name=$(hostname) >>${PG_CONFIG}/conf.d/local.conf
    ${LOCAL_PSQL} -c "select pg_reload_conf()"`,
};

const MARIADB: ManualActs = {
  endWrites: `mariadb -e "set global read_only = 1"`,
  promote: `mariadb -e "stop slave; set global read_only = 0"`,
  writeStrayRows: `for row in $(seq 50); do echo "insert into app.numbers values (-$row);"; done | mariadb`,
  beginBatch: `systemd-run --collect mariadb -e "begin;
    $(seq -f 'savepoint s; insert into app.numbers values (-%g);' 100) do sleep(900)"`,
  checkpoint: `mariadb -e "flush local logs"`,
  useAllConnections: (seconds) => `limit=$(mariadb -Ne "select @@max_connections")
    mariadb -e "set global max_connections = 10"; end=$(($(date +%s) + ${seconds})); : >/tmp/refused
    while [ $(date +%s) -lt $end ]; do
      mariadb -e "do sleep($end - unix_timestamp())" 2>>/tmp/refused & sleep 0.1
    done
    wait; mariadb -e "set global max_connections = $limit" && grep -q 'Too many' /tmp/refused`,
  showMaxConnections: `mariadb -Ne "select @@max_connections"`,
  keptData: "/var/lib/mysql/quorate-lost-*",
  useFeature: `mariadb -e "create event if not exists app.tick on schedule every 2 second
    do insert into app.ballast values (0)"`,
};

export function actsOf({ server }: Database): ManualActs {
  return server.name === "PostgreSQL" ? POSTGRESQL : MARIADB;
}

/** Returns a function that lists the data which the machine has set aside since this call. */
export async function watchKeptData(
  database: Database,
  machine: SystemdMachine,
): Promise<() => Promise<readonly string[]>> {
  const list = async (): Promise<readonly string[]> => {
    const paths = await machine.must(`shopt -s nullglob; echo ${actsOf(database).keptData}`);
    return paths.match(/\S+/g) ?? [];
  };
  const before = await list();
  return async () => (await list()).filter((path) => !before.includes(path));
}
