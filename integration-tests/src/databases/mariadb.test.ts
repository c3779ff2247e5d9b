/** Tests MariaDB failover with `ocf:quorate:mariadb`. */
import { testFailover } from "./failover.ts";
import { MARIADB } from "./sql-servers.ts";

testFailover({
  ...MARIADB,
  scores: 3,
  // The primary admits the replication user only with TLS
  isEncrypted: `mariadb -Ee 'show slave status' |
      grep -cE '(Master_SSL_Allowed|Slave_IO_Running): Yes' | grep -qx 2 &&
    mariadb -Ne 'show create user replicator' | grep -q 'REQUIRE SSL'`,
});
