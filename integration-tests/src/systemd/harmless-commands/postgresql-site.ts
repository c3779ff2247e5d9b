/** The PostgreSQL recipe, and a group that depends on the primary. */
import { followSection } from "../../databases/guide.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const DEPENDENT_GROUP = `
primitive address IPaddr2 params ip=10.77.0.101 cidr_netmask=24 op monitor interval=10s
primitive disk Filesystem params device=/dev/sdb directory=/var/www/html fstype=ext4 \\
  op monitor interval=10s timeout=40s
primitive server nginx op start timeout=60s op monitor interval=10s timeout=40s
group web address disk server
colocation web-at-primary inf: web postgresql-ha:Promoted
order web-after-primary Mandatory: postgresql-ha:promote web:start
order web-after-address Mandatory: postgresql-address web
monitor power 60s
`;

export async function configureSite(cluster: ObservedCluster): Promise<void> {
  await followSection("PostgreSQL by hand", cluster.machines);
  await cluster.machine("node1").must(`quorate configure <<'END'${DEPENDENT_GROUP}END`);
}
