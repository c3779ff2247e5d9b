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
import type { AgentNeed, Fact } from "@quorate/health";
import { type Validate, agentValidator } from "./agent-validator.ts";
import {
  AGENT_FILE,
  type AgentPlaces,
  fenceEnvironment,
  findExecutable,
  isExecutable,
} from "./agents.ts";
import { type Inspector, failureOf } from "./read-only-command-runner.ts";

const FENCE_AGENT = /^(?:fence_[A-Za-z0-9_-]{1,64}|external\/[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63})$/;
/**
 * Maximum number of resources to check. Resources beyond this limit usually use agents that were
 * already checked.
 */
const RESOURCES_MAX = 64;
const VALIDATE_MS = 5_000;

/**
 * Returns one entry per agent, listing the programs that the agent needs for any of its resources
 * but that are not installed.
 */
export async function agentFacts(
  inspector: Inspector,
  needs: readonly AgentNeed[],
  places: AgentPlaces,
): Promise<readonly Fact<"agents">[]> {
  // Check one resource of every agent before a second resource of any agent.
  const first = new Map(needs.toReversed().map((need) => [need.name, need]));
  const once = needs.filter((need) => first.get(need.name) === need);
  const again = needs.filter((need) => first.get(need.name) !== need);
  if (once.length > RESOURCES_MAX) {
    inspector.note("programs", `only ${RESOURCES_MAX} of ${once.length} agents were checked`);
  }
  const asked = [...once, ...again].slice(0, RESOURCES_MAX);
  const validate = agentValidator(inspector, places, VALIDATE_MS);
  const answers = await inspector.each(asked, async (need) => {
    return { agent: need.name, missing: await missingFor(inspector, need, validate) };
  });
  return [...Map.groupBy(answers, ({ agent }) => agent)].map(([agent, own]) => {
    const programs = new Map(own.flatMap((one) => one.missing ?? []).map((one) => [one.name, one]));
    return { agent, isThere: own[0]!.missing !== null, missing: [...programs.values()] };
  });
}

/**
 * Returns the programs that the agent needs but that are not installed, or null if the agent itself
 * is not installed.
 */
async function missingFor(
  inspector: Inspector,
  need: AgentNeed,
  validate: Validate,
): Promise<readonly MissingProgram[] | null> {
  if (need.standard !== "ocf") return (await isInstalled(inspector, need)) ? [] : null;
  const validation = await validate(need);
  if (validation === null) return null;
  const noteTimeout = (task: string): void =>
    inspector.note("programs", `${need.name} (${need.resource}) did not finish ${task} in time`);
  if ("timedOut" in validation) {
    if (validation.timedOut) noteTimeout("meta-data");
    return [];
  }
  const { run, obstacle } = validation;
  if (run?.timedOut) noteTimeout("validate-all");
  const text = `the programs that agents need were not checked: ${obstacle}`;
  if (run === null && !inspector.problems.some((one) => one.text === text))
    inspector.note("programs", text);
  if (run?.code !== OCF_EXIT.notInstalled) return [];
  const missing = run.stderr
    .split("\n")
    .flatMap((line) => missingProgram(agentErrorText(line)) ?? [])
    .slice(0, 1);
  if (obstacle === null) return missing;
  // A program with a path may be on a shared disk, and the check of each start reports that
  if (missing.some(({ name }) => !name.includes("/")))
    inspector.note("programs", `${need.name} (${need.resource}) was not checked: ${obstacle}`);
  return [];
}

/** Also true if systemd does not answer, since the unit may then exist. */
async function isInstalled({ call }: Inspector, { standard, type }: AgentNeed): Promise<boolean> {
  const isScript = await isExecutable(`/etc/init.d/${type}`);
  if (standard === "lsb") return isScript;
  if (standard !== "systemd" && standard !== "service") return true;
  if (standard === "service" && AGENT_FILE.test(type) && isScript) return true;
  const args = ["show", "--property=LoadState", "--value", "--", type];
  const { code, stdout } = await call("systemctl", args);
  return code !== 0 || stdout.trim() !== "not-found";
}

export async function fenceAgentFacts(
  inspector: Inspector,
  agents: readonly string[],
  places: AgentPlaces,
): Promise<readonly Fact<"fenceAgents">[]> {
  const known = agents.filter((agent) => FENCE_AGENT.test(agent));
  return inspector.each(known, async (agent): Promise<Fact<"fenceAgents">> => {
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
}

/**
 * Inspects the files of alert agents without running them, because an alert agent's behaviour
 * without an event is undefined.
 */
export async function alertAgentFacts(
  paths: readonly string[],
): Promise<readonly Fact<"alertAgents">[]> {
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
