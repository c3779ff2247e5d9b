/**
 * Tests Redis failover with Debian's agent `redis`. A write counts as acknowledged once all
 * replicas have received it.
 */
import { testFailover } from "./failover.ts";

const REDIS = "REDISCLI_AUTH=secret redis-cli";
const CLIENT = `${REDIS} -h 10.77.0.100`;

testFailover({
  section: "Redis",
  primitive: "redis",
  clone: "redis-ha",
  scores: 3,
  client: {
    prepare: `${CLIENT} ping`,
    write: `replicas=$(${CLIENT} info replication | tr -d '\\r' | sed -n s/^connected_slaves://p)
      [ "$replicas" -ge 1 ] || exit 1
      printf 'sadd rows %s\\nwait %s 1000\\n' $row $replicas | ${CLIENT} | tail -n 1 | grep -qx $replicas`,
    read: `${CLIENT} smembers rows`,
  },
  readCopy: `${REDIS} smembers rows`,
});
