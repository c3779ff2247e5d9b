/**
 * Warns if a resource's daemon is also enabled in systemd on this machine. Such a daemon starts at
 * boot, outside the cluster's control.
 */
import { type XmlElement, attribute, definitionsOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { enabledUnits } from "@quorate/machine/agents";
import type { CliEnvironment } from "@quorate/cli";
import { remoteAgentsOf } from "./remote-agents.ts";

/** Returns the warnings for `resources`, which are primitives and templates of the CIB `root`. */
export async function enabledUnitWarnings(
  environment: CliEnvironment,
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
    for (const unit of await enabledUnits({ standard, type }, etcDirectory)) {
      const message =
        `${attribute(resource, "id")}: ${unit} is enabled on this machine. A node that boots ` +
        "starts a second copy, and the cluster then restarts the resource. " +
        `Run on every node: systemctl disable --now ${unit}`;
      issues.push({ severity: "warning", path: "", place: resource.place, message });
    }
  }
  return issues;
}
