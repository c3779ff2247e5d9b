/** Tests MariaDB failover with Debian's agent `mariadb`. */
import { testFailover } from "./failover.ts";

const CLIENT = "mariadb -h 10.77.0.100 -u replicator -psecret --connect-timeout=1 -N";

testFailover({
  section: "MariaDB",
  primitive: "mariadb",
  clone: "mariadb-ha",
  scores: 1,
  client: {
    prepare: `${CLIENT} -e "create database app; create table app.numbers (number int)"`,
    write: `${CLIENT} -e "insert into app.numbers values ($row)"`,
    read: `${CLIENT} -e "select number from app.numbers"`,
  },
  readCopy: `mariadb -N -e "select number from app.numbers"`,
});
