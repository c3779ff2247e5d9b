/**
 * Where the agents of this machine are, and what they are run with, as its node's configuration
 * says.
 */
import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import type { AgentPlaces } from "@quorate/machine/agents";
import type { CliEnvironment } from "@quorate/cli";

const OCF_ROOT = "/usr/lib/ocf";

const USUAL: AgentPlaces = {
  host: { node: hostname(), ocfRoot: OCF_ROOT, stateDirectory: "/run/quorate/agents" },
  resourceAgents: [join(OCF_ROOT, "resource.d")],
  fenceAgents: ["/usr/sbin"],
  environmentFile: "/etc/default/quorate",
};

/** Read once in each call of the command. */
const read = new WeakMap<CliEnvironment, Promise<AgentPlaces>>();

export function agentPlaces(environment: CliEnvironment): Promise<AgentPlaces> {
  const known = read.get(environment) ?? readPlaces(environment);
  read.set(environment, known);
  return known;
}

const CONFIG_FILE = "/etc/quorate/quorate.yaml";

/** Of the file that QUORATE_CONFIG names, else of the usual one, where there is one. */
async function readPlaces({ env, agentDirectories }: CliEnvironment): Promise<AgentPlaces> {
  const { QUORATE_CONFIG: named = "" } = env;
  const file = named === "" ? CONFIG_FILE : named;
  const text = await readFile(file, "utf8").catch(() => "");
  const isPlain = !text.includes("paths") && !text.includes("\0"); // not in UTF-16
  const places = isPlain ? usualPlaces(text) : await configuredPlaces(file, env);
  return agentDirectories === undefined ? places : { ...places, resourceAgents: agentDirectories };
}

/** What reads the whole file takes longer to load than a shell's completion may last. */
function usualPlaces(text: string): AgentPlaces {
  const [, node] = /^node: *["']?([\w.-]+)["']? *$/m.exec(text) ?? [];
  return node === undefined ? USUAL : { ...USUAL, host: { ...USUAL.host, node } };
}

async function configuredPlaces(file: string, env: CliEnvironment["env"]): Promise<AgentPlaces> {
  const { loadConfig } = await import("@quorate/runtime");
  // Nodes that share a file have their names and folders there. Others may be for this command
  const own = Object.entries(env).filter(([name]) => /^QUORATE_(NODE$|PATHS_)/.test(name));
  try {
    const { node, paths } = loadConfig({ file, env: Object.fromEntries(own) });
    return {
      host: { node, ocfRoot: paths.ocfRoot, stateDirectory: join(paths.run, "agents") },
      resourceAgents: paths.ocfAgents,
      fenceAgents: paths.fenceAgents,
      environmentFile: paths.agentEnvironment,
    };
  } catch {
    return USUAL; // who needs the file says what is wrong with it
  }
}
