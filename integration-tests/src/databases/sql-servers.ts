/** The shell commands with which tests use, inspect and disturb PostgreSQL and MariaDB. */
import type { ReplicatedServer } from "./failover.ts";

export interface SqlServer extends Omit<ReplicatedServer, "scores" | "lag"> {
  readonly name: "PostgreSQL" | "MariaDB";
  /** A command for one node, which sets the server up instead of the manual's section. */
  readonly create?: string;
  /** On the client, prints all rows as the read address serves them. */
  readonly readAtReadAddress?: string;
  readonly port: number;
  /** On the primary, prints the number of replicas that can acknowledge a commit. */
  readonly countReplicas: string;
  readonly kill: string;
  /** Between these commands, a replica receives and acknowledges commits, but applies none. */
  readonly delay: { readonly begin: string; readonly end: string };
  /** Longer than the recipe's timeouts of a promotion and of a notification. */
  readonly longDelayMs: number;
  /** On a primary, logs more than the client does in a step. May wait for a replica. */
  readonly writeBallast: string;
}

// Debian's wrapper in /usr/bin costs more CPU time than the query
const PSQL = "/usr/lib/postgresql/*/bin/psql -qAt";
const APP_PSQL = `env PGPASSWORD=secret PGCONNECT_TIMEOUT=1 ${PSQL} -U app`;
const REMOTE_PSQL = `${APP_PSQL} -h 10.77.0.100`;
const READ_ADDRESS = "10.77.0.101";
export const READER_PSQL: string = `${APP_PSQL} -h ${READ_ADDRESS}`;
export const LOCAL_PSQL: string = `env -C / runuser -u postgres -- ${PSQL} -d app`;
const POSTMASTER = "$(head -n 1 /run/postgresql/.s.PGSQL.5432.lock)";
const REPLAYER = `$(pgrep --parent "${POSTMASTER}" --full startup)`;

/** Set up by hand. */
export const POSTGRESQL: SqlServer = {
  name: "PostgreSQL",
  section: "PostgreSQL by hand",
  primitive: "postgresql",
  clone: "postgresql-ha",
  port: 5432,
  client: {
    prepare: `${REMOTE_PSQL} -c "create table if not exists numbers (number int)"`,
    write: `${REMOTE_PSQL} -c "insert into numbers values ($row)"`,
    read: `${REMOTE_PSQL} -c "table numbers"`,
  },
  readCopy: `${LOCAL_PSQL} -c "table numbers"`,
  countReplicas: `${LOCAL_PSQL} -c "select count(*) from pg_stat_replication
    where state = 'streaming' and sync_state = 'quorum'"`,
  kill: `kill -KILL ${POSTMASTER}`,
  delay: {
    // A promotion would end a mere pause. The pause ensures that the stopped process has no lock
    begin: `${LOCAL_PSQL} -c "select pg_wal_replay_pause()"
      until ${LOCAL_PSQL} -c "select pg_get_wal_replay_pause_state()" | grep -x paused
      do sleep 0.1; done
      kill -STOP ${REPLAYER} && ${LOCAL_PSQL} -c "select pg_wal_replay_resume()"`,
    end: `kill -CONT ${REPLAYER}`,
  },
  longDelayMs: 75_000,
  writeBallast: `${LOCAL_PSQL} -c "select pg_logical_emit_message(true, '', repeat('x', 4000000))"`,
};

export const CREATE_POSTGRESQL =
  "echo secret | quorate database create app --address 10.77.0.100/24 --password-stdin";

/** Set up by `quorate database create`. */
export const CREATED_POSTGRESQL: SqlServer = {
  ...POSTGRESQL,
  primitive: "app",
  clone: "app-ha",
  create: `${CREATE_POSTGRESQL} --read-address ${READ_ADDRESS}`,
  readAtReadAddress: `timeout 5 ${READER_PSQL} -c "table numbers"`,
};

const REMOTE_MARIADB = "mariadb -h 10.77.0.100 --skip-ssl --connect-timeout=1 -N -u app -psecret";

export const MARIADB: SqlServer = {
  name: "MariaDB",
  section: "MariaDB",
  primitive: "mariadb",
  clone: "mariadb-ha",
  port: 3306,
  createUser: `mariadb -e "create database app; create user app identified by 'secret';
    grant all on app.* to app; create table app.ballast (number int)"`,
  client: {
    prepare: `${REMOTE_MARIADB} -e "create table if not exists app.numbers (number int)"`,
    write: `${REMOTE_MARIADB} -e "insert into app.numbers values ($row)"`,
    read: `${REMOTE_MARIADB} -e "select number from app.numbers"`,
  },
  readCopy: `mariadb -Ne "select number from app.numbers"`,
  countReplicas: `mariadb -Ne "select count(distinct substring_index(host, ':', 1))
    from information_schema.processlist where command = 'Binlog Dump'"`,
  kill: "kill -KILL $(pgrep --exact 'mariadbd|mysqld')",
  delay: {
    // A dump takes such a lock
    begin: `systemd-run --collect --unit table-lock -p Type=notify -p NotifyAccess=all \
      bash -c '{ echo "lock tables app.numbers read; select 1;"; sleep infinity; } |
        mariadb --unbuffered | { read && systemd-notify --ready; cat; }'`,
    end: "systemctl stop table-lock",
  },
  longDelayMs: 130_000,
  writeBallast: `for row in $(seq 50); do mariadb -e "insert into app.ballast values ($row)" & done
    wait`,
};
