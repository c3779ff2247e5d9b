/** Checks each machine's operating system: its firewall, SELinux, FIPS mode, Perl and nats-server. */
import {
  type DistributionFamily,
  NATS_SERVER_REMEDY,
  installCommand,
  isOutdatedNatsServer,
  outdatedNatsServerText,
} from "@quorate/core";
import { closedPortsText } from "./firewalld.ts";
import type { NodeFacts } from "./node-facts.ts";
import { type PreflightInput, listed, reportedFacts, workers } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

export function checkSystem(input: PreflightInput): readonly PreflightRow[] {
  return [...firewallRows(input), ...securityRows(input), ...perlRows(input), ...natsRows(input)];
}

/** Returns null if firewalld runs on no node. */
export function firewallText(input: PreflightInput): string | null {
  const nodes = nodesWith(input, ({ system }) => (system?.firewall ?? null) !== null);
  return nodes === null ? null : `firewalld admits the cluster's ports on ${nodes}`;
}

/** Releases up to 0.4.0, which do not report a family, were packaged only for Debian. */
export function familyOfNode(facts: NodeFacts | null): DistributionFamily {
  return facts?.family ?? "debian";
}

function firewallRows(input: PreflightInput): readonly PreflightRow[] {
  return reportedFacts(input).flatMap(({ node, facts }) =>
    (facts.system?.firewall ?? []).map((closed): PreflightRow => {
      const level = closed.isOpenNow ? "warning" : "error";
      const text = closedPortsText(closed);
      return { check: "firewall", node, level, text, remedy: closed.command };
    }),
  );
}

/** Neither mode is a fault, and an administrator could not make a warning about it go away. */
function securityRows(input: PreflightInput): readonly PreflightRow[] {
  const row = (nodes: string | null, text: string, remedy: string | null): PreflightRow[] =>
    nodes === null
      ? []
      : [
          {
            check: "security",
            node: null,
            level: "ok",
            text: text.replace("NODES", nodes),
            remedy,
          },
        ];
  return [
    ...row(
      nodesWith(input, ({ system }) => system?.selinux === "enforcing"),
      "SELinux is enforcing on NODES. Quorate has no policy module, and is untested with SELinux",
      "test a failover, then look for denials: ausearch -m avc -ts recent",
    ),
    ...row(
      nodesWith(input, (facts) => losesConfinement(input, facts)),
      "SELinux does not confine the daemons that OCF agents start on NODES, " +
        "unless the executor runs as cluster_t",
      "use systemd: resources, or see SELinux in docs/recipes/rhel-and-suse.md",
    ),
    ...row(
      nodesWith(input, ({ system }) => system?.selinux === "permissive"),
      "SELinux is permissive on NODES",
      null,
    ),
    ...row(
      nodesWith(input, ({ system }) => system?.isFips === true),
      "FIPS mode is on for NODES. Quorate uses its own cryptographic libraries, " +
        "which are not FIPS-validated",
      null,
    ),
  ];
}

/** The policy moves a daemon into its own domain only if init or a cluster manager starts it. */
function losesConfinement({ needs }: PreflightInput, { node, system }: NodeFacts): boolean {
  const isWitness = needs.nodes.some((one) => one.name === node && one.isWitness);
  return system?.selinux === "enforcing" && !isWitness && system.executorDomain !== "cluster_t";
}

function perlRows(input: PreflightInput): readonly PreflightRow[] {
  return workers(input)
    .filter(({ facts }) => facts.system?.hasPerl === false)
    .map(({ node, facts }) => ({
      check: "programs",
      node,
      level: "warning",
      text:
        "/usr/bin/perl or its module POSIX is missing: Quorate's IPaddr2 and Filesystem agents " +
        "need Perl, and so does every agent that calls a tool such as crm_attribute",
      remedy: installCommand(familyOfNode(facts), "perl-base"),
    }));
}

function natsRows(input: PreflightInput): readonly PreflightRow[] {
  return reportedFacts(input).flatMap(({ node, facts: { natsVersion = null } }): PreflightRow[] => {
    if (natsVersion === null || !isOutdatedNatsServer(natsVersion)) return [];
    const text = outdatedNatsServerText(natsVersion);
    return [{ check: "programs", node, level: "warning", text, remedy: NATS_SERVER_REMEDY }];
  });
}

function nodesWith(input: PreflightInput, has: (facts: NodeFacts) => boolean): string | null {
  const nodes = reportedFacts(input).filter(({ facts }) => has(facts));
  return nodes.length === 0 ? null : listed(nodes.map(({ node }) => node));
}
