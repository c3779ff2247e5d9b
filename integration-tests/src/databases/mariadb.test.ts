/** Tests MariaDB failover with `ocf:quorate:mariadb`. */
import { testFailover } from "./failover.ts";
import { MARIADB } from "./sql-servers.ts";

testFailover({
  ...MARIADB,
  scores: 3,
});
