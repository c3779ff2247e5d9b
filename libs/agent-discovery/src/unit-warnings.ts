/** Warns if a resource's unit on this machine is unfit for a cluster. */
import { type XmlElement, attribute, definitionsOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { inspectUnits } from "@quorate/machine/agents";
import { runProcess } from "@quorate/runtime/agents";
import { remoteAgentsOf } from "./remote-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

/** Returns the warnings for `resources`, which are primitives and templates of the CIB `root`. */
export async function unitWarnings(
  environment: AgentEnvironment,
  root: XmlElement,
  resources: readonly XmlElement[],
): Promise<readonly Issue[]> {
  const { agentDirectories, etcDirectory } = environment;
  if (agentDirectories?.length === 0 || (await remoteAgentsOf(environment)) !== null) return [];
  const issues: Issue[] = [];
  for (const resource of resources.filter(({ name }) => name === "primitive")) {
    const [definition = resource] = definitionsOf(root, [resource]);
    const standard = attribute(definition, "class") ?? "";
    const type = attribute(definition, "type") ?? "";
    if (standard === "ocf") continue;
    const [found] = await inspectUnits([{ standard, type }], runProcess, etcDirectory);
    const texts = found!.hazards.map(
      ({ text, remedy, isForEveryNode }) =>
        `${text}. ${isForEveryNode ? "On every node" : "To fix this"}: ${remedy}`,
    );
    for (const text of texts) {
      const message = `${attribute(resource, "id")}: ${text}`;
      issues.push({ severity: "warning", path: "", place: resource.place, message });
    }
  }
  return issues;
}
