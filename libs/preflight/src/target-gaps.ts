/** Says which resources cannot start on a node, given what is missing there. Pure. */
import type { AgentFacts } from "./node-facts.ts";
import type { AgentNeed, PreflightNeeds, ResourceNeed } from "./resource-needs.ts";

/** The agents and devices to check on each node, without duplicates. */
export interface TargetNeeds {
  readonly agents: readonly AgentNeed[];
  readonly devices: readonly string[];
  readonly volumeGroups: readonly string[];
  readonly drbd: readonly string[];
}

/** The part of `TargetNeeds` that a node does not have. */
export interface MissingParts extends Omit<TargetNeeds, "agents"> {
  readonly agents: readonly AgentFacts[];
}

export interface TargetGap {
  readonly node: string;
  /** Ids of primitives. */
  readonly resources: readonly string[];
  readonly cause: string;
  readonly remedy: string;
}

export function targetNeeds(needs: PreflightNeeds): TargetNeeds {
  const namesOf = (list: readonly ResourceNeed[]): string[] => [
    ...new Set(list.map(({ name }) => name)),
  ];
  return {
    agents: [...new Map(needs.agents.map((need) => [need.name, need])).values()],
    // Other resources create such devices, so they exist only where those resources run
    devices: namesOf(needs.devices.filter(({ isMade }) => !isMade)),
    volumeGroups: namesOf(needs.volumeGroups),
    drbd: namesOf(needs.drbd),
  };
}

export function targetGaps(
  needs: PreflightNeeds,
  node: string,
  missing: MissingParts,
): TargetGap[] {
  const gap = (
    list: readonly ResourceNeed[],
    name: string,
    lacks: string,
    remedy: string,
  ): TargetGap => {
    const resources = list.filter((need) => need.name === name).map(({ resource }) => resource);
    return { node, resources, cause: `${node} lacks ${lacks}`, remedy };
  };
  return [
    ...missing.agents.flatMap(({ agent, isThere, missing: programs }) => {
      if (!isThere)
        return gap(needs.agents, agent, `the agent ${agent}`, `Install ${agent} on ${node}`);
      return programs.map(({ name, package: debian }) => {
        const remedy = `Install ${name} on ${node}${debian === null ? "" : `: apt install ${debian}`}`;
        return gap(needs.agents, agent, `the program ${name}, which ${agent} needs`, remedy);
      });
    }),
    ...missing.devices.map((name) =>
      gap(needs.devices, name, `the device ${name}`, `Attach ${name} to ${node}`),
    ),
    ...missing.volumeGroups.map((name) =>
      gap(
        needs.volumeGroups,
        name,
        `the volume group ${name}`,
        `Attach the disks of ${name} to ${node}`,
      ),
    ),
    ...missing.drbd.map((name) =>
      gap(needs.drbd, name, `the DRBD resource ${name}`, `Copy its file in /etc/drbd.d to ${node}`),
    ),
  ];
}
