/**
 * Lists and finds the agents installed on this machine, by full name such as
 * `ocf:heartbeat:IPaddr2`.
 */
import { access, constants, stat } from "node:fs/promises";
import { join } from "node:path";
import { makeElement, similarName } from "@quorate/cib";
import type { XmlElement } from "@quorate/cib";
import { STONITH_PLUGIN_DIRECTORIES } from "@quorate/core";
import { BUILT_IN_DEVICES } from "@quorate/fencing-gateway";
import type { AgentMetaData } from "@quorate/ocf";
import { parseAgentName } from "@quorate/operations";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";
import { FENCE_AGENT_NAME, askFenceAgents } from "./fence-agents.ts";
import {
  INIT_DIRECTORIES,
  SERVICE_CLASSES,
  filesIn,
  findServiceIn,
  serviceNames,
} from "./init-scripts.ts";
import { askOcfAgents, namesIn } from "./ocf-agents.ts";
import { agentDirectoriesOf } from "./agent-directories.ts";

export const AGENT_CLASSES = ["ocf", "stonith", "systemd", "lsb"] as const;
export type AgentClass = (typeof AGENT_CLASSES)[number];

/** The directories in which cluster-glue installs plugins such as `external/ipmi`. */
export const PLUGINS: readonly string[] = STONITH_PLUGIN_DIRECTORIES.map(
  (path) => `${path}/external`,
);
/** The agent classes to search, in this order, if an agent name is given without a class. */
const SHORT_CLASSES: readonly AgentClass[] = ["ocf", "stonith"];
/**
 * If several OCF providers offer the same agent type, these providers are preferred, as in
 * Pacemaker.
 */
const USUAL_PROVIDERS: readonly string[] = ["heartbeat", "pacemaker"];

/** Returns the full names of the installed agents of one class. */
export async function installedAgents(
  environment: AgentEnvironment,
  standard: AgentClass,
): Promise<readonly string[]> {
  const remote = await remoteAgentsOf(environment);
  if (remote !== null) return remote.list(standard);
  const { resourceAgents, fenceAgents } = await agentDirectoriesOf(environment);
  const types = async (): Promise<readonly string[]> => {
    switch (standard) {
      case "ocf":
        return ocfAgents(resourceAgents);
      case "stonith": {
        const agents = (await programsIn(fenceAgents)).filter((one) => FENCE_AGENT_NAME.test(one));
        const plugins = (await programsIn(PLUGINS)).map((name) => `external/${name}`);
        return [...new Set([...BUILT_IN_DEVICES, ...agents, ...plugins])];
      }
      case "systemd":
        return serviceNames(INIT_DIRECTORIES.units);
      case "lsb":
        return (await filesIn(INIT_DIRECTORIES.scripts)).toSorted();
    }
  };
  return (await types()).map((type) => `${standard}:${type}`);
}

async function ocfAgents(directories: readonly string[]): Promise<readonly string[]> {
  const providers = await namesIn(directories);
  const agents = await Promise.all(
    providers.map(async (provider) => {
      const types = await programsIn(directories.map((directory) => join(directory, provider)));
      return types.map((type) => `${provider}:${type}`);
    }),
  );
  return agents.flat();
}

/** Lists executable files only, skipping the directories and libraries next to the agents. */
async function programsIn(directories: readonly string[]): Promise<readonly string[]> {
  const names = await namesIn(directories);
  const are = await Promise.all(
    names.map(async (name) => {
      const found = await Promise.all(directories.map((one) => isProgram(join(one, name))));
      return found.includes(true);
    }),
  );
  return names.filter((_, at) => are[at]);
}

async function isProgram(path: string): Promise<boolean> {
  return access(path, constants.X_OK)
    .then(() => stat(path))
    .then(
      (found) => found.isFile(),
      () => false,
    );
}

export type FoundAgent =
  | { readonly kind: "found"; readonly name: string }
  | { readonly kind: "several"; readonly names: readonly string[] }
  /** The agent is not installed. `similar` names an installed agent to suggest instead. */
  | { readonly kind: "absent"; readonly similar: string | null };

/**
 * Resolves `given`, a full agent name or a short one such as `nginx`, `ocf:nginx` or
 * `fence_ipmilan`. A name without a class is searched for in `classes`.
 */
export async function findAgent(
  environment: AgentEnvironment,
  given: string,
  classes: readonly AgentClass[] = SHORT_CLASSES,
): Promise<FoundAgent> {
  const parsed = parseAgentName(given);
  if (parsed.ok && SERVICE_CLASSES.includes(parsed.value.class))
    return foundService(environment, parsed.value.class, parsed.value.type);
  const parts = given.split(":").filter((part) => part !== "");
  const [first = ""] = parts;
  const named = AGENT_CLASSES.find((standard) => standard === first.toLowerCase());
  const searched = parts.length > 1 && named !== undefined ? [named] : classes;
  const lists = await Promise.all(searched.map((one) => installedAgents(environment, one)));
  const rest = searched.length === 1 && named !== undefined ? parts.slice(1) : parts;
  for (const names of lists) {
    const same = fitting(names, rest, (text) => text);
    const fits = same.length > 0 ? same : fitting(names, rest, (text) => text.toLowerCase());
    const usual = fits.find((name) => USUAL_PROVIDERS.includes(name.split(":")[1]!));
    const [only = usual] = fits.length === 1 ? fits : [];
    if (only !== undefined) return { kind: "found", name: only };
    if (fits.length > 1) return { kind: "several", names: fits };
  }
  const all = lists.flat();
  const typeOf = (name: string): string => name.slice(name.lastIndexOf(":") + 1);
  const similar = similarName(parts.at(-1) ?? "", all.map(typeOf));
  return { kind: "absent", similar: all.find((name) => typeOf(name) === similar) ?? null };
}

async function foundService(
  environment: AgentEnvironment,
  standard: string,
  type: string,
): Promise<FoundAgent> {
  const { isHere, similar } = await findServiceIn(environment, standard, type);
  if (isHere) return { kind: "found", name: `${standard}:${type}` };
  return { kind: "absent", similar: similar === null ? null : `${standard}:${similar}` };
}

/** Returns the full agent names that end in `parts`, which is `[type]` or `[provider, type]`. */
function fitting(
  names: readonly string[],
  parts: readonly string[],
  plain: (text: string) => string,
): readonly string[] {
  const end = plain(`:${parts.join(":")}`);
  return parts.length === 0 ? [] : names.filter((name) => plain(name).endsWith(end));
}

/**
 * Returns the metadata of the agent whose full name is `name`. Returns null if the agent does not
 * respond, or has no metadata (a systemd unit, for example).
 */
export async function metaDataOf(
  environment: AgentEnvironment,
  name: string,
): Promise<AgentMetaData | null> {
  const definition = definitionOf(name);
  const { class: standard = "", type = "" } = definition.attributes;
  if (standard === "stonith") return (await askFenceAgents(environment, [type])).get(type) ?? null;
  return (await askOcfAgents(environment, [definition])).get(name)?.metaData ?? null;
}

/** Builds a `primitive` element without an id. It has no class if `name` is malformed. */
export function definitionOf(name: string): XmlElement {
  const parsed = parseAgentName(name);
  return makeElement("primitive", parsed.ok ? parsed.value : { type: name });
}
