/** Checks each machine's operating system: its firewall, SELinux and FIPS mode. */
import { type Fault, error, note, warning } from "./fault.ts";
import { closedPortsText } from "./firewalld.ts";
import { nodesText } from "./lists.ts";
import type { Fact, NodeFacts } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";

export function* checkFirewall({ reported }: Site): Iterable<Fault> {
  for (const { node, system } of reported)
    for (const closed of system?.firewall ?? [])
      yield (closed.isOpenNow ? warning : error)(node, closedPortsText(closed), closed.command);
}

export function firewallText({ reported }: Site): string | null {
  const nodes = nodesWith(reported, ({ firewall }) => firewall !== null);
  return nodes === "" ? null : `firewalld admits the cluster's ports on ${nodes}`;
}

/** Neither mode is a fault, and an administrator could not make a warning about it go away. */
export function* checkSecurity({ reported, workers }: Site): Iterable<Fault> {
  const enforcing = nodesWith(reported, ({ selinux }) => selinux === "enforcing");
  if (enforcing !== "") {
    const caveat = "Quorate has no policy module, and is untested with SELinux";
    const remedy = "test a failover, then look for denials: ausearch -m avc -ts recent";
    yield note(null, `SELinux is enforcing on ${enforcing}. ${caveat}`, remedy);
  }
  const unconfined = nodesWith(workers, losesConfinement);
  if (unconfined !== "") {
    const text = `SELinux does not confine the daemons that OCF agents start on ${unconfined}`;
    const remedy = "use systemd: resources, or see SELinux in docs/recipes/rhel-and-suse.md";
    yield note(null, `${text}, unless the executor runs as cluster_t`, remedy);
  }
  const permissive = nodesWith(reported, ({ selinux }) => selinux === "permissive");
  if (permissive !== "") yield note(null, `SELinux is permissive on ${permissive}`, null);
  const fips = nodesWith(reported, ({ isFips }) => isFips);
  const libraries = "Quorate uses its own cryptographic libraries, which are not FIPS-validated";
  if (fips !== "") yield note(null, `FIPS mode is on for ${fips}. ${libraries}`, null);
}

/** The policy moves a daemon into its own domain only if init or a cluster manager starts it. */
function losesConfinement({ selinux, executorDomain }: Fact<"system">): boolean {
  return selinux === "enforcing" && executorDomain !== "cluster_t";
}

function nodesWith(nodes: readonly NodeFacts[], has: (system: Fact<"system">) => boolean): string {
  return nodesText(nodes.filter(({ system }) => system !== null && has(system)));
}
