/** Checks whether a cluster has full redundancy: all nodes vote and all resources run. */
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import type { SystemdMachine } from "./machine.ts";

/**
 * Returns null if every machine reports that all nodes vote and that each resource runs on exactly
 * one node. Otherwise returns a description of the first problem.
 */
export async function missingRedundancy(
  machines: readonly SystemdMachine[],
  status: (node: string) => Promise<ClusterStatus>,
): Promise<string | null> {
  const all = await Promise.all(
    machines.map(async (machine) => {
      const { name } = machine;
      return machine.isOn() ? { name, reported: await status(name) } : name;
    }),
  );
  for (const one of all) {
    if (typeof one === "string") return `${one} is off`;
    const lack = deficiencyOf(one.reported, machines.length);
    if (lack !== null) return `${one.name} says: ${lack}`;
  }
  return null;
}

function deficiencyOf(status: ClusterStatus, count: number): string | null {
  const { votes, nodes, resources, haveQuorum, twoNodes } = status;
  if (!haveQuorum) return "no quorum";
  if (votes.present !== count || votes.expected !== count) {
    return `${votes.present} of ${votes.expected} votes`;
  }
  // Just after the first election there is quorum, but no node or resource to check yet
  if (nodes.length === 0) return "no node is configured yet";
  if (twoNodes !== undefined && twoNodes.phase !== "off" && twoNodes.phase !== "ready")
    return twoNodes.message;
  const away = nodes.find((one) => !one.online || one.pending || one.unclean || one.standby);
  if (away !== undefined) return `${away.name} is not fully online`;
  const runs = ({ role, failed, nodes: places }: ResourceStatus): boolean =>
    role === "Started" && !failed && places.length === 1;
  const idle = resources.flatMap(primitives).find((one) => !runs(one));
  if (idle === undefined) return null;
  return `${idle.id} is ${idle.role}${idle.failed ? ", failed" : ""} on ${idle.nodes.join()}`;
}

function primitives(resource: ResourceStatus): readonly ResourceStatus[] {
  return resource.children.length === 0 ? [resource] : resource.children.flatMap(primitives);
}
