/** Tests PostgreSQL failover with `ocf:quorate:postgresql`. */
import { testFailover } from "./failover.ts";
import { POSTGRESQL } from "./sql-servers.ts";

testFailover({
  ...POSTGRESQL,
  scores: 3,
  lag: {
    begin: "runuser -u postgres -- psql -c 'select pg_wal_replay_pause()'",
    end: "runuser -u postgres -- psql -c 'select pg_wal_replay_resume()'",
  },
});
