/**
 * Checks whether a PVFS2 file system survives a failover of its servers. Source: "PVFS2
 * High-Availability Clustering using Heartbeat 2.0" (2007), section 3. Pure.
 */
import type { Cib } from "@quorate/cib";
import { checkBinding } from "./check-bind-address.ts";
import { type ServerProgram, checkDatabase } from "./check-database.ts";
import { type AddressesOf, type NameCheck, checkHostNames } from "./check-host-names.ts";
import { type ResourceCheck, checkResources } from "./check-resources.ts";
import { type FailoverTime, checkRetries } from "./check-retries.ts";
import { checkServers } from "./check-servers.ts";
import { checkSharedPaths, checkSync } from "./check-storage.ts";
import { clusterParts } from "./cib-resources.ts";
import type { Finding } from "./finding.ts";
import type { Pvfs2Config } from "./pvfs2-config.ts";

export interface ClusterFacts {
  /** If null, the checks that need the CIB are skipped. */
  readonly cib: Pick<Cib, "root"> | null;
  /** The longest failover time, or null if it is unknown. */
  readonly budget: FailoverTime | null;
  /** Resolves the names of `hostNamesOf`. Default: all are unknown. */
  readonly addressesOf?: AddressesOf;
  /** The ids of the PVFS2 resources that read this configuration. Default: all. */
  readonly users?: readonly string[];
  /** The server programs to check; null for one that is not installed. */
  readonly programs?: readonly (ServerProgram | null)[];
}

export interface Pvfs2Check {
  /** Sorted by file and line. Findings about the CIB come last. */
  readonly findings: readonly Finding[];
  readonly unchecked: readonly string[];
  /** The details of the findings about host names. */
  readonly names: NameCheck;
}

const NAMED_MAX = 4;

export function checkPvfs2(config: Pvfs2Config, facts: ClusterFacts): Pvfs2Check {
  const { cib, budget, addressesOf = () => null, programs = [] } = facts;
  // If parsing reported problems and found no server, skip the remaining checks
  if (config.servers.length === 0 && config.findings.length > 0) {
    return {
      findings: inOrder(config.findings),
      unchecked: [],
      names: { faults: [], unknown: [] },
    };
  }
  const parts = cib === null ? null : clusterParts(cib);
  const users = parts?.daemons.filter(({ id }) => facts.users?.includes(id) ?? true) ?? [];
  const cluster =
    parts === null ? NO_CLUSTER : checkResources(config, parts, { addressesOf, users });
  const names = checkHostNames(config, cluster.managed, addressesOf);
  const databases = programs.map(checkDatabase);
  const findings = [
    ...config.findings,
    ...(config.servers.length === 0 ? [noServers(config)] : []),
    ...checkSync(config),
    ...checkBinding(config),
    ...checkSharedPaths(config),
    ...checkRetries(config, budget),
    ...databases.flatMap((one) => one.findings),
    ...names.faults.map(({ finding }) => finding),
    ...cluster.findings,
    ...(parts === null ? [] : checkServers(parts)),
  ];
  const lacking = config.servers.filter(({ lacksFile }) => lacksFile).map(({ alias }) => alias);
  const unchecked = [
    ...config.includes.map(({ value, file, line }) => `${value}, which ${file}:${line} includes`),
    ...(lacking.length === 0
      ? []
      : [`the storage of ${lacking.join(", ")}: also pass each server's server.conf`]),
    ...unknownNames(names.unknown),
    ...cluster.unchecked,
    ...new Set(databases.flatMap((one) => one.unchecked)),
    ...(cib !== null && budget === null
      ? ["whether clients outlast a failover: quorate budget finds no failover time in this CIB"]
      : []),
  ];
  return { findings: inOrder(findings), unchecked, names };
}

function unknownNames(hosts: readonly string[]): readonly string[] {
  if (hosts.length === 0) return [];
  const more = hosts.length > NAMED_MAX ? ` and ${hosts.length - NAMED_MAX} more` : "";
  const named = `${hosts.slice(0, NAMED_MAX).join(", ")}${more}`;
  return [`whether host names resolve to the virtual addresses: no answer for ${named}`];
}

const NO_CLUSTER: ResourceCheck = {
  findings: [],
  managed: new Map(),
  unchecked: [
    "whether the servers use virtual addresses",
    "whether their storage moves with them",
    "whether clients outlast a failover",
  ],
};

function noServers({ fileSystems }: Pvfs2Config): Finding {
  const message = "there are no servers: add <Aliases> with an Alias for each server";
  const instead = ["<Aliases>", "  Alias virtualnode1 tcp://virtualnode1:3334", "</Aliases>"];
  return { severity: "error", file: fileSystems[0]?.file ?? "", line: null, message, instead };
}

/** Sorts by file, in order of first appearance, and then by line. */
function inOrder(findings: readonly Finding[]): readonly Finding[] {
  const files = [
    ...new Set(findings.map(({ file }) => file).filter((file) => file !== null)),
    null,
  ];
  return findings.toSorted(
    (a, b) => files.indexOf(a.file) - files.indexOf(b.file) || (a.line ?? 0) - (b.line ?? 0),
  );
}
