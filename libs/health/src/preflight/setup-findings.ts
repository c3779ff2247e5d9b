/** Judges the faults of a machine's setup with which a resource starts, but fails later. Pure. */
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { listed, nodesText } from "./lists.ts";
import { lustreFindings } from "./lustre-findings.ts";
import type { Fact, NodeFacts } from "./node-facts.ts";
import type { AgentNeed } from "./resource-needs.ts";

type SetupFacts = Pick<NodeFacts, "node" | "wrongTools" | "nfsServers" | "lustreTargets">;
type NeededTool = Fact<"wrongTools"> & { readonly resource: string; readonly node: string };

/** Returns one finding for each resource and fault, which names all nodes that have it. */
export function setupFindings(
  needs: readonly AgentNeed[],
  machines: readonly SetupFacts[],
): readonly Finding[] {
  const tools = Map.groupBy(neededTools(needs, machines), ({ resource }) => resource);
  return [
    ...[...tools.values()].map(toolFinding),
    ...nfsFindings(needs, machines),
    ...lustreFindings(needs, machines),
  ];
}

/** A tool without `handlerOf` is called by the agent itself, for any of its resources. */
export function neededTools(
  needs: readonly AgentNeed[],
  machines: readonly SetupFacts[],
): readonly NeededTool[] {
  return machines.flatMap(({ node, wrongTools }) =>
    wrongTools.flatMap((tool) => {
      const user = needs
        .filter(({ resource }) => resource === (tool.handlerOf ?? resource))
        .find((one) => one.name === tool.agent && mayRunOn(one, node));
      return user === undefined ? [] : { ...tool, node, resource: user.resource };
    }),
  );
}

export function toolText({ path, isThere }: Fact<"wrongTools">): string {
  const fault = isThere ? "is Pacemaker's and does not reach Quorate" : "is not installed";
  return `${path}, which ${fault}`;
}

export function toolRemedy({ isThere }: Fact<"wrongTools">): string {
  return `/usr/lib/quorate/deploy/crm-tools/install.sh${isThere ? " --divert" : ""}`;
}

export function nfsFindings(
  needs: readonly AgentNeed[],
  machines: readonly SetupFacts[],
): readonly Finding[] {
  const servers = machines.flatMap(({ node, nfsServers }) =>
    nfsServers
      .filter((one) => needs.some((need) => need.resource === one.resource && mayRunOn(need, node)))
      .map((one) => ({ ...one, node })),
  );
  return [...Map.groupBy(servers, ({ resource }) => resource)].map(([resource, same]) => {
    const scripted = same.filter((one) => one.usesInitScript);
    if (scripted.length > 0)
      return finding("nfs-setup/init-script", { resource, nodes: nodesText(scripted) });
    if (same.some((one) => one.lacksScope)) return finding("nfs-setup/scope", { resource });
    return finding("nfs-setup/statd", { resource, nodes: nodesText(same) });
  });
}

function toolFinding(tools: readonly NeededTool[]): Finding {
  const worst = tools.find(({ isThere }) => isThere) ?? tools[0]!;
  const isHandler = tools.some(({ handlerOf }) => handlerOf !== null);
  return finding(isHandler ? "crm-tools-missing/drbd" : "crm-tools-missing/agent", {
    resource: worst.resource,
    nodes: listed([...new Set(tools.map(({ node }) => node))]),
    tool: toolText(worst),
    script: toolRemedy(worst),
  });
}
