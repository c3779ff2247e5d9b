/** Warns if a resource's unit on this machine is unfit for a cluster. */
import { readFile } from "node:fs/promises";
import { type XmlElement, agentName, attribute, definitionsOf, resourcesOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { inspectUnits } from "@quorate/machine/agents";
import { SERVICE_TIMEOUT_MS, launcherWarning, slowStopWarning } from "@quorate/ocf";
import { runProcess } from "@quorate/runtime/agents";
import { remoteAgentsOf } from "./remote-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";
import { type ServiceUnit, askServiceUnits } from "./service-units.ts";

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

/**
 * Returns the warnings for those of `resources` that are new, or have a new agent. They may not
 * apply, so neither a later change nor `quorate preflight` repeats them.
 */
export async function newUnitWarnings(
  environment: AgentEnvironment,
  before: XmlElement,
  resources: readonly XmlElement[],
): Promise<readonly Issue[]> {
  const keyOf = (one: XmlElement): string => `${attribute(one, "id")} ${agentName(one)}`;
  const old = new Set(resourcesOf(before).map(keyOf));
  const added = resources.filter((one) => !old.has(keyOf(one)));
  const services = await askServiceUnits(environment, added);
  const issues: Issue[] = [];
  for (const resource of added) {
    const service = services.get(agentName(resource));
    if (service === undefined) continue;
    for (const text of await creationWarnings(service, agentName(resource))) {
      const message = `${attribute(resource, "id")}: ${text}`;
      issues.push({ severity: "warning", path: "", place: resource.place, message });
    }
  }
  return issues;
}

async function creationWarnings(
  { unit, related, script }: ServiceUnit,
  agent: string,
): Promise<readonly string[]> {
  if (unit === null || (unit.loadState !== "loaded" && script === null)) {
    return [
      `cannot read the unit of ${agent} on this machine. If its stop may take more than ` +
        `${SERVICE_TIMEOUT_MS / 1_000} s, it needs \`op stop timeout=TIME\`, or the node is fenced`,
    ];
  }
  const text = script === null ? null : await readFile(script, "latin1").catch(() => "");
  return [launcherWarning(unit, text), slowStopWarning([unit, ...related])]
    .filter((warning) => warning !== null)
    .map((warning) => `${warning}. See docs/reference/systemd-units.md`);
}
