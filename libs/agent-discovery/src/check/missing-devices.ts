/** Finds each changed `device` that this machine lacks, although it has the previous one. */
import { access } from "node:fs/promises";
import { type DocumentPair, attribute, changedResources, makeCib, resourcesOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { preflightNeeds } from "@quorate/health";
import { type AgentEnvironment, remoteAgentsOf } from "../remote-agents.ts";

/** A machine that does not have the earlier disk either cannot tell. */
export async function missingDevices(
  environment: AgentEnvironment,
  { before, after }: DocumentPair,
): Promise<readonly Issue[]> {
  const changed = changedResources(after, before);
  if (changed.length === 0 || (await remoteAgentsOf(environment)) !== null) return [];
  const [old, next] = [before, after].map((root) => preflightNeeds(makeCib(root), []).devices);
  const earlier = new Map(old!.map(({ resource, name }) => [resource, name]));
  const places = new Map(resourcesOf(after).map((one) => [attribute(one, "id"), one.place]));
  const issues: Issue[] = [];
  for (const { resource, name, isMade } of next!) {
    const was = earlier.get(resource);
    if (was === undefined || was === name || isMade === true || !name.startsWith("/")) continue;
    if (!(await exists(was)) || (await exists(name))) continue;
    const message =
      `${resource}: ${name} does not exist on this machine, which has ${was}. ` +
      "Correct the name, or attach the disk first";
    issues.push({ severity: "warning", path: "", place: places.get(resource) ?? null, message });
  }
  return issues;
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
