/** Warns of each `secret:` in a new or changed resource or fence device that leads nowhere. */
import { access } from "node:fs/promises";
import { join } from "node:path";
import {
  type DocumentPair,
  type XmlElement,
  attribute,
  changedResources,
  secretParameters,
} from "@quorate/cib";
import { type Issue, referredSecret } from "@quorate/core";
import { allFenceDevices } from "@quorate/fencing-gateway";
import { secretDirectories } from "@quorate/runtime/input";
import { agentDirectoriesOf } from "../agent-directories.ts";
import { type AgentEnvironment, remoteAgentsOf } from "../remote-agents.ts";

export interface SecretWarning extends Issue {
  /** True if the change gives a resource this missing secret, and so restarts it in vain. */
  readonly isNew?: boolean;
}

export async function secretWarnings(
  environment: AgentEnvironment,
  { before, after, isLive }: DocumentPair & { readonly isLive: boolean },
): Promise<readonly SecretWarning[]> {
  const changed = new Map(changedResources(before, after).map((one) => [idOf(one), one]));
  if (changed.size === 0) return [];
  const parameters = secretParameters(after).filter(
    ({ resource, isAllowed }) => isAllowed && changed.has(idOf(resource)),
  );
  const findings: SecretWarning[] = parameters
    .filter(({ name }) => name === null)
    .map(({ resource, parameter }) => warning(resource, `${parameter} ${NOT_A_NAME}`));
  const ofDevices = allFenceDevices(after).flatMap(({ id, parameters: own }) => {
    const resource = changed.get(id);
    if (resource === undefined) return [];
    return Object.values(own).map((value) => ({ resource, name: referredSecret(value) }));
  });
  const uses = [...parameters, ...ofDevices].filter(({ name }) => name !== null);
  if (uses.length === 0 || !isLive || (await remoteAgentsOf(environment)) !== null) return findings;
  const { data } = await agentDirectoriesOf(environment);
  // The node may be in a container, whose files this machine does not see
  if (await isMissing(data)) return findings;
  const directories = secretDirectories(data);
  for (const { resource, name } of uses) {
    const absences = await Promise.all(directories.map((one) => isMissing(join(one, name!))));
    const text = `this machine has no secret ${name}. Run: quorate secret set ${name}`;
    const isNew = has(parameters, resource, name) && !has(secretParameters(before), resource, name);
    if (absences.every(Boolean)) findings.push({ ...warning(resource, text), isNew });
  }
  return [...new Map(findings.map((one) => [one.message, one])).values()];
}

const NOT_A_NAME =
  "is passed as it is written, because a secret's name has only letters, digits and . _ -";

function warning(resource: XmlElement, text: string): Issue {
  const { place } = resource;
  return { severity: "warning", path: "", place, message: `${idOf(resource)}: ${text}` };
}

function has(
  all: ReturnType<typeof secretParameters>,
  resource: XmlElement,
  name: string | null,
): boolean {
  return all.some((one) => one.name === name && idOf(one.resource) === idOf(resource));
}

function idOf(resource: XmlElement): string {
  return attribute(resource, "id") ?? "";
}

/** False also if this user may not look. */
function isMissing(path: string): Promise<boolean> {
  return access(path).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === "ENOENT",
  );
}
