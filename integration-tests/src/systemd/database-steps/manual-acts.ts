/** The shell commands of an administrator who works on a server. */
import { LOCAL_PSQL } from "../../databases/sql-servers.ts";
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
  /** The file with the settings of all servers. */
  readonly sharedFile: string;
  readonly showMaxConnections: string;
  /** Leaves the data directory as the server's package creates it. */
  readonly reinstall: string;
  /** A pattern for the data from before a fresh copy. */
  readonly keptData: string;
  /** Begins to use a replication slot, or creates a scheduled event. */
  readonly useFeature: string;
}

const AS_POSTGRES = "env -C / runuser -u postgres --";
const PG_PROGRAMS = "/usr/lib/postgresql/*/bin";
const PG_DATA = "$(echo /var/lib/postgresql/*/main)";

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
  sharedFile: "$(echo /etc/postgresql/*/main/conf.d/cluster.conf)",
  showMaxConnections: `${LOCAL_PSQL} -c "show max_connections"`,
  reinstall: `data=${PG_DATA}; rm -r $data && ${AS_POSTGRES} ${PG_PROGRAMS}/initdb -N $data`,
  keptData: "/var/lib/postgresql/*/main.lost-*",
  useFeature: `echo primary_slot_name=$(hostname) >>$(echo /etc/postgresql/*/main/conf.d/local.conf)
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
  sharedFile: "/etc/mysql/mariadb.conf.d/60-cluster.cnf",
  showMaxConnections: `mariadb -Ne "select @@max_connections"`,
  reinstall: `find /var/lib/mysql -mindepth 1 -delete
    mariadb-install-db --user=mysql --skip-test-db --skip-log-bin`,
  keptData: "/var/lib/mysql/quorate-lost-*",
  useFeature: `mariadb -e "create event if not exists app.tick on schedule every 2 second
    do insert into app.ballast values (0)"`,
};

export function actsOf({ server }: Database): ManualActs {
  return server.section === "PostgreSQL" ? POSTGRESQL : MARIADB;
}
