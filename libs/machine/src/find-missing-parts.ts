/** Finds the agents, programs and devices that resources need and this machine does not have. */
import type { AgentFacts, DefinitionFacts, MissingParts, TargetNeeds } from "@quorate/preflight";
import { type AgentPlaces, findOcfAgent } from "./agents.ts";
import { agentFacts } from "./check-installed-agents.ts";
import { deviceExists, drbdFacts, volumeGroupFacts } from "./inspect-block-devices.ts";
import { type Run, createInspector } from "./read-only-command-runner.ts";

/** The time limit for starting checks. */
const START_LIMIT_MS = 4_000;

/**
 * With `run`, also asks the agents for their programs, and the LVM and DRBD tools for their
 * definitions; resolves with null if that did not finish. Otherwise only looks for files.
 */
export async function findMissingParts(
  needs: TargetNeeds,
  places: AgentPlaces,
  run: Run | null,
): Promise<MissingParts | null> {
  const present = await Promise.all(needs.devices.map(deviceExists));
  const devices = needs.devices.filter((_, at) => !present[at]);
  if (run === null)
    return { agents: await absentAgents(needs, places), devices, volumeGroups: [], drbd: [] };
  const inspector = createInspector(run, START_LIMIT_MS);
  const [agents, volumeGroups, drbd] = await Promise.all([
    agentFacts(inspector, needs.agents, places),
    volumeGroupFacts(inspector, needs.volumeGroups).then(undefinedNames),
    drbdFacts(inspector, needs.drbd).then(undefinedNames),
  ]);
  return inspector.isLate() ? null : { agents, devices, volumeGroups, drbd };
}

async function absentAgents({ agents }: TargetNeeds, places: AgentPlaces): Promise<AgentFacts[]> {
  const absent: AgentFacts[] = [];
  for (const need of agents.filter(({ standard }) => standard === "ocf")) {
    if ((await findOcfAgent(need, places.resourceAgents)) === null)
      absent.push({ agent: need.name, isThere: false, missing: [] });
  }
  return absent;
}

function undefinedNames(definitions: readonly DefinitionFacts[]): string[] {
  return definitions.filter(({ id }) => id === null).map(({ name }) => name);
}
