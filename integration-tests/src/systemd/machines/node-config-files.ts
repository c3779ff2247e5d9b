/** Writes the files that an administrator would write on the nodes of a new cluster. */
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { NodeName } from "@quorate/core";
import { importedSecrets } from "@quorate/runtime";
import { type NodeSetup, plainFiles } from "@quorate/setup";
import type { Host } from "./disk.ts";
import type { SystemdMachine } from "./machine.ts";
import { TEST_ADDRESS } from "./network.ts";

/** The virtual IP address of the web server. */
export const ADDRESS = "10.77.0.100";
/**
 * The default configuration, in crmsh syntax. Stickiness is set, as pcs does for new clusters, so
 * that no resource moves needlessly.
 */
export const SITE = `property stonith-enabled=true
rsc_defaults resource-stickiness=1
primitive power stonith:fence_test_power params ip=${TEST_ADDRESS} op monitor interval=60s
primitive address IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=5s
primitive disk Filesystem \\
  params device=/dev/sdb directory=/var/www/html fstype=ext4 op monitor interval=10s
primitive server nginx op monitor interval=5s
group web address disk server
`;
const CIB = "/etc/quorate/cib.xml";

export type WriteFiles = (machine: SystemdMachine, hosts: readonly Host[]) => Promise<void>;

/**
 * Returns a function that writes a node's files, with the same secrets for all nodes. `site` is the
 * CIB in crmsh syntax.
 */
export function clusterFiles(
  site: string,
  oldSecret: string | Uint8Array = randomBytes(32),
): WriteFiles {
  const secret = importedSecrets(oldSecret, "year");
  return async (machine, hosts) => {
    for (const file of plainFiles(setupOf(machine, hosts), secret)) {
      write(machine, `etc/quorate/${file.path}`, file.text);
    }
    await makeCib(machine, site);
  };
}

/**
 * Returns a function that writes a node's minimal files for `secure: true`. The policy-engine
 * generates the remaining files.
 */
export function secureFiles(site: string): WriteFiles {
  const key = randomBytes(32).toString("hex");
  return async (machine, hosts) => {
    const { name: node } = machine;
    const config = { cluster: "year", node, secure: true, policyEngine: { initialCib: CIB } };
    const addresses = Object.fromEntries(hosts.map(({ name, address }) => [name, address]));
    const network = {
      nodes: hosts.map(({ name, address }) => ({ name, address, witness: false })),
      links: [{ name: "udp:lan", port: 7694, addresses }],
    };
    write(machine, "etc/quorate/quorate.yaml", JSON.stringify(config));
    write(machine, "etc/quorate/keys/cluster.key", `${key}\n`);
    write(machine, "var/lib/quorate/network.json", JSON.stringify(network));
    await makeCib(machine, site);
  };
}

/** Unless the site sets a tolerance, a silent node is lost at once on every platform. */
async function makeCib(machine: SystemdMachine, site: string): Promise<void> {
  write(machine, "root/site.crm", site);
  await machine.must(`quorate crm cibadmin --empty > ${CIB}
    quorate configure --file ${CIB} property pause-tolerance=0
    quorate configure --file ${CIB} load update /root/site.crm`);
}

function setupOf({ name }: Host, hosts: readonly Host[]): NodeSetup {
  const nodes = hosts.map((host) => ({ ...host, name: host.name as NodeName, witness: false }));
  const addresses = new Map(nodes.map((node) => [node.name, node.address]));
  return {
    cluster: "year",
    node: name as NodeName,
    nodes,
    links: [{ name: "udp:lan", port: 7694, multicast: null, addresses }],
    times: null,
    initialDeadTimeMs: null,
    watchdog: null,
    hasCib: true,
  };
}

/** Writes a file on the machine that only root may read. */
function write({ root }: SystemdMachine, path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o600 });
}
