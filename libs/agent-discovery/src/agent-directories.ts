/**
 * Reads the agent directories and agent environment of this machine from the node's configuration.
 */
import { hostname } from "node:os";
import { join } from "node:path";
import { type AgentPlaces, agentPlacesOf } from "@quorate/machine/agents";
import { readBytes } from "@quorate/runtime/input";
import type { AgentEnvironment } from "./remote-agents.ts";

const OCF_ROOT = "/usr/lib/ocf";

const DEFAULTS: AgentPlaces = {
  host: { node: hostname(), ocfRoot: OCF_ROOT, stateDirectory: "/run/quorate/agents" },
  resourceAgents: [join(OCF_ROOT, "resource.d")],
  fenceAgents: ["/usr/sbin"],
  environmentFile: "/etc/default/quorate",
  data: "/var/lib/quorate",
};

/** Caches the agent directories, so that the node's configuration is read only once per command. */
const read = new WeakMap<AgentEnvironment, Promise<AgentPlaces>>();

export function agentDirectoriesOf(environment: AgentEnvironment): Promise<AgentPlaces> {
  if (environment.agentPlaces !== undefined) return Promise.resolve(environment.agentPlaces);
  const known = read.get(environment) ?? readPlaces(environment);
  read.set(environment, known);
  return known;
}

const CONFIG_FILE = "/etc/quorate/quorate.yaml";

/**
 * Reads the agent directories from the configuration file that QUORATE_CONFIG names, or else from
 * the default file. Returns the default directories if the file is missing.
 */
async function readPlaces({ env, agentDirectories }: AgentEnvironment): Promise<AgentPlaces> {
  const { QUORATE_CONFIG: named = "" } = env;
  const file = named === "" ? CONFIG_FILE : named;
  const text = await readBytes(file).then(String, () => "");
  const isPlain = !text.includes("paths") && !text.includes("\0"); // a NUL byte suggests UTF-16
  const places = isPlain ? usualPlaces(text) : await configuredPlaces(file, env);
  return agentDirectories === undefined ? places : { ...places, resourceAgents: agentDirectories };
}

/**
 * Returns the default directories, plus the node name found in the configuration `text`. Uses a
 * regular expression, because the full configuration parser loads too slowly for shell completion.
 */
function usualPlaces(text: string): AgentPlaces {
  const [, node] = /^node: *["']?([\w.-]+)["']? *$/m.exec(text) ?? [];
  return node === undefined ? DEFAULTS : { ...DEFAULTS, host: { ...DEFAULTS.host, node } };
}

async function configuredPlaces(file: string, env: AgentEnvironment["env"]): Promise<AgentPlaces> {
  const { loadConfig } = await import("@quorate/runtime");
  // Nodes that share a configuration file set their name and paths in QUORATE_NODE and
  // QUORATE_PATHS_*. Other QUORATE_ variables may be meant for the CLI, so the configuration parser
  // does not get them. In an agent's environment, QUORATE_NODE is the path of Node.js instead.
  const own = Object.entries(env).filter(
    ([name, value = ""]) =>
      name.startsWith("QUORATE_PATHS_") || (name === "QUORATE_NODE" && !value.startsWith("/")),
  );
  try {
    return agentPlacesOf(loadConfig({ file, env: Object.fromEntries(own) }));
  } catch {
    return DEFAULTS; // commands that need the file report the error
  }
}
