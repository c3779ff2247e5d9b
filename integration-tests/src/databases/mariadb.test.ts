/** Tests MariaDB failover with Debian's agent `mariadb`. */
import { testFailover } from "./failover.ts";
import { MARIADB } from "./sql-servers.ts";

testFailover({
  ...MARIADB,
  scores: 1,
});
