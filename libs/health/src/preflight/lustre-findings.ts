/** Judges the setup of Lustre's targets. See docs/recipes/lustre.md. Pure. */
import { isSameNode } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { nodesText } from "./lists.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { AgentNeed } from "./resource-needs.ts";

type Machine = Pick<NodeFacts, "node" | "lustreTargets">;

/** Returns the worst fault of each target. */
export function lustreFindings(
  needs: readonly AgentNeed[],
  machines: readonly Machine[],
): readonly Finding[] {
  const targets = needs.filter(({ name }) => name === "ocf:lustre:Lustre");
  if (targets.length === 0) return [];
  const faults = Map.groupBy(
    machines.flatMap(({ node, lustreTargets }) => lustreTargets.map((one) => ({ ...one, node }))),
    ({ resource }) => resource,
  );
  const meant = misnamedNodes(targets, machines);
  return targets.flatMap((need) => {
    const { resource, onlyOn } = need;
    const own = faults.get(resource)?.filter(({ node }) => mayRunOn(need, node)) ?? [];
    const mapped = own.filter(({ mountedAs }) => mountedAs !== null);
    const device = mapped[0]?.mountedAs;
    if (device)
      return finding("lustre-setup/device", { resource, nodes: nodesText(mapped), device });
    if (own.some(({ hasWrongShell }) => hasWrongShell))
      return finding("lustre-setup/shell", { resource, nodes: nodesText(own) });
    const host = onlyOn?.find((one) => meant.has(one) && !mayRunOn(need, meant.get(one)!));
    if (host === undefined) return [];
    return finding("lustre-setup/host-name", { resource, host, name: meant.get(host)! });
  });
}

/** Maps each name in the constraints that differs from a node's only by a domain to that node. */
function misnamedNodes(
  targets: readonly AgentNeed[],
  machines: readonly Machine[],
): ReadonlyMap<string, string> {
  const meant = new Map<string, string>();
  for (const host of new Set(targets.flatMap(({ onlyOn }) => onlyOn ?? []))) {
    if (machines.some(({ node }) => isSameNode(node, host))) continue;
    const match = machines.find(({ node }) => isShortFor(node, host) || isShortFor(host, node));
    if (match !== undefined) meant.set(host, match.node);
  }
  return meant;
}

function isShortFor(short: string, full: string): boolean {
  return isSameNode(short, full.replace(/\..*/, ""));
}
