/**
 * Finds the node for each host of ldev.conf. Lustre compares a host with `uname -n`, which may have
 * a domain, while `quorate init` drops the domain. A constraint on an unknown node is ignored.
 */
import { type Issue, isSameNode } from "@quorate/core";
import { lineIssue } from "../imported-cluster-model.ts";
import { type LustreTarget, hostsOf } from "./ldev-line.ts";

export interface HostNodes {
  /** The node's name for each host. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly warnings: readonly Issue[];
}

export function hasHostWithDomain(targets: readonly LustreTarget[]): boolean {
  return targets.flatMap(hostsOf).some((host) => host.includes("."));
}

/** `known` holds the cluster's nodes, or is null if no cluster has answered. */
export function hostNodes(
  targets: readonly LustreTarget[],
  known: readonly string[] | null,
): HostNodes {
  const hosts = [...new Set(targets.flatMap(hostsOf))];
  const nodes = new Map(hosts.map((host) => [host, host]));
  const warnings: Issue[] = [];
  const nodeNamed = (name: string): string | undefined =>
    known?.find((one) => isSameNode(one, name));
  for (const host of hosts.filter((one) => one.includes("."))) {
    const short = shortName(host);
    const isAmbiguous = hosts.some((one) => one !== host && isSameNode(shortName(one), short));
    const assumed = isAmbiguous ? host : short;
    const node = nodeNamed(host) ?? nodeNamed(assumed);
    nodes.set(host, node ?? assumed);
    if (node !== undefined) continue;
    const { line } = targets.find((one) => hostsOf(one).includes(host))!;
    const reason = known === null ? "no cluster answered" : "the cluster has no such node yet";
    const message = `assuming that ${host} is the node ${assumed} (${reason}): if the node has another name, its constraints are ignored`;
    warnings.push({ ...lineIssue(line, "", message), severity: "warning" });
  }
  return { nodes, warnings };
}

function shortName(host: string): string {
  return /^[\d.]+$/.test(host) ? host : host.replace(/\..*/, "");
}
