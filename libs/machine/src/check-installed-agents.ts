/**
 * Checks that agents and the programs they need are installed. Resource agents are run with
 * `validate-all` in a sandbox, and fence agents with `metadata`, which contacts no device.
 */
import { existsSync } from "node:fs";
import { STONITH_PLUGIN_DIRECTORIES } from "@quorate/core";
import {
  type MissingProgram,
  OCF_EXIT,
  agentErrorText,
  missingProgram,
  parseMetaData,
} from "@quorate/ocf";
import type {
  AgentFacts,
  AgentNeed,
  AlertAgentFacts,
  FenceAgentFacts,
  NodeFacts,
} from "@quorate/health";
import {
  AGENT_FILE,
  type AgentPlaces,
  fenceEnvironment,
  findExecutable,
  findOcfAgent,
  isExecutable,
  ocfEnvironment,
} from "./agents.ts";
import { inspectUnits } from "./inspect-units.ts";
import { type Inspector, type Run, failureOf } from "./read-only-command-runner.ts";
import { validateInSandbox } from "./validation/validate-in-sandbox.ts";

const FENCE_AGENT = /^(?:fence_[A-Za-z0-9_-]{1,64}|external\/[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63})$/;
/**
 * Maximum number of resources to check. Resources beyond this limit usually use agents that were
 * already checked.
 */
const RESOURCES_MAX = 64;
/** The directory in which cluster-glue installs `external/`. */

/**
 * Returns one entry per agent, listing the programs that the agent needs for any of its resources
 * but that are not installed.
 */
export async function agentFacts(
  inspector: Inspector,
  needs: readonly AgentNeed[],
  places: AgentPlaces,
): Promise<readonly AgentFacts[]> {
  // Check one resource of every agent before a second resource of any agent.
  const first = new Map(needs.toReversed().map((need) => [need.name, need]));
  const once = needs.filter((need) => first.get(need.name) === need);
  const again = needs.filter((need) => first.get(need.name) !== need);
  if (once.length > RESOURCES_MAX) {
    inspector.note("programs", `only ${RESOURCES_MAX} of ${once.length} agents were checked`);
  }
  const asked = [...once, ...again].slice(0, RESOURCES_MAX);
  const answers = await inspector.each(asked, async (need) => {
    return { agent: need.name, missing: await missingFor(inspector, need, places) };
  });
  const found = new Map<string, AgentFacts>();
  for (const answer of answers) {
    if (answer === null) continue;
    const { agent, missing } = answer;
    const before = found.get(agent)?.missing ?? [];
    const names = new Set(before.map(({ name }) => name));
    const others = (missing ?? []).filter(({ name }) => !names.has(name));
    found.set(agent, { agent, isThere: missing !== null, missing: [...before, ...others] });
  }
  return [...found.values()];
}

/**
 * Returns the programs that the agent needs but that are not installed, or null if the agent itself
 * is not installed.
 */
async function missingFor(
  inspector: Inspector,
  need: AgentNeed,
  places: AgentPlaces,
): Promise<readonly MissingProgram[] | null> {
  const { standard, type } = need;
  switch (standard) {
    case "ocf":
      return missingOfOcf(inspector, need, places);
    case "lsb":
      return (await isExecutable(`/etc/init.d/${type}`)) ? [] : null;
    case "systemd":
    case "service":
      return (await hasUnit(inspector, type)) || (await isScript(standard, type)) ? [] : null;
    default:
      return [];
  }
}

async function isScript(standard: string, type: string): Promise<boolean> {
  return standard === "service" && AGENT_FILE.test(type) && isExecutable(`/etc/init.d/${type}`);
}

/**
 * True if systemd knows the unit. Also true if systemd does not answer, since the unit may then
 * exist.
 */
async function hasUnit(inspector: Inspector, type: string): Promise<boolean> {
  const args = ["show", "--property=LoadState", "--value", "--", type];
  const { code, stdout } = await inspector.call("systemctl", args);
  return code !== 0 || stdout.trim() !== "not-found";
}

async function missingOfOcf(
  inspector: Inspector,
  need: AgentNeed,
  places: AgentPlaces,
): Promise<readonly MissingProgram[] | null> {
  const { provider, type, resource, parameters } = need;
  const command = await findOcfAgent({ provider, type }, places.resourceAgents);
  if (command === null) return null;
  const agent = { provider: provider ?? "heartbeat", type };
  const envOf = (task: string): Record<string, string> => {
    const call = { resource, agent, task, intervalMs: 0, timeoutMs: 5_000, parameters, meta: {} };
    return ocfEnvironment(call, places);
  };
  const ask: Parameters<typeof validateInSandbox>[2] = async (program, args, env) => {
    const result = await inspector.call(program, args, { env });
    if (result.timedOut)
      inspector.note(
        "programs",
        `${need.name} (${resource}) did not finish ${args.at(-1)} in time`,
      );
    return result;
  };
  const metaData = parseMetaData((await ask(command, ["meta-data"], envOf("meta-data"))).stdout);
  // Do not run an action that the agent does not advertise: it could do anything.
  if (!metaData.ok || !metaData.value.actions.some(({ name }) => name === "validate-all"))
    return [];
  const { run, obstacle } = await validateInSandbox(command, envOf("validate-all"), ask);
  const text = `the programs that agents need were not checked: ${obstacle}`;
  if (run === null && !inspector.problems.some((one) => one.text === text))
    inspector.note("programs", text);
  if (run?.code !== OCF_EXIT.notInstalled) return [];
  return run.stderr
    .split("\n")
    .flatMap((line) => missingProgram(agentErrorText(line)) ?? [])
    .filter(({ name }) => obstacle === null || !name.includes("/"))
    .slice(0, 1);
}

export async function fenceAgentFacts(
  inspector: Inspector,
  agents: readonly string[],
  places: AgentPlaces,
): Promise<readonly FenceAgentFacts[]> {
  const known = agents.filter((agent) => FENCE_AGENT.test(agent));
  const found = await inspector.each(known, async (agent): Promise<FenceAgentFacts> => {
    const command = await findExecutable(agent, [
      ...places.fenceAgents,
      ...STONITH_PLUGIN_DIRECTORIES,
    ]);
    if (command === null) return { agent, isThere: false, failure: null, missing: [] };
    const is = { agent, isThere: true, failure: null, missing: [] };
    if (agent.startsWith("external/")) return is;
    const env = fenceEnvironment(places);
    const result = await inspector.call(command, ["-o", "metadata"], { env });
    const metaData = result.code === 0 ? parseMetaData(result.stdout) : null;
    if (metaData?.ok !== true) return { ...is, failure: failureOf(result) };
    const programs = metaData.value.parameters.filter(({ name }) => ALWAYS.test(name));
    const missing = await Promise.all(
      programs.map(async ({ name, default: path }) => {
        const isMissing = path?.startsWith("/") === true && !(await isExecutable(path));
        return isMissing ? [{ parameter: name, path }] : [];
      }),
    );
    return { ...is, missing: missing.flat() };
  });
  return found.filter((one) => one !== null);
}

export async function unitFacts(
  inspector: Inspector,
  needs: readonly AgentNeed[],
  { run, etcDirectory }: { readonly run: Run; readonly etcDirectory?: string },
): Promise<Pick<NodeFacts, "enabledUnits" | "unitHazards">> {
  const agents = [...new Map(needs.map((one) => [one.name, one])).values()];
  const answers = await inspector.each(agents, async (need) => {
    return { agent: need.name, ...(await inspectUnits(need, run, etcDirectory)) };
  });
  const found = answers.filter((one) => one !== null);
  return {
    enabledUnits: found.flatMap(({ agent, enabled }) => enabled.map((unit) => ({ agent, unit }))),
    unitHazards: found.flatMap(({ agent, hazards }) =>
      hazards.map(({ text, remedy }) => ({ agent, text, remedy })),
    ),
  };
}

/**
 * Inspects the files of alert agents without running them, because an alert agent's behaviour
 * without an event is undefined.
 */
export async function alertAgentFacts(
  paths: readonly string[],
): Promise<readonly AlertAgentFacts[]> {
  const absolute = paths.filter((path) => path.startsWith("/"));
  return Promise.all(
    absolute.map(async (path) => {
      return { path, isThere: existsSync(path), isExecutable: await isExecutable(path) };
    }),
  );
}

/**
 * Matches the names of fence agent parameters that give the path of a required program. ssh, telnet
 * and sudo are left out, because agents need them only in some configurations.
 */
const ALWAYS = /^(?:ipmitool|snmpget|snmpset|snmpwalk|amttool|virsh|vmrun)_path$/;
