/** Runs the action of an agent that the user has asked for, and returns its unparsed output. */
import { type XmlElement, attribute } from "@quorate/cib";
import { AGENT_FILE, fenceEnvironment, findExecutable } from "@quorate/machine/agents";
import { QuorateError, SECRET_MASK } from "@quorate/core";
import { readResourceSecrets, secretDirectories } from "@quorate/runtime/input";
import { type RunResult, runProcess } from "@quorate/runtime/agents";
import { agentDirectoriesOf } from "./agent-directories.ts";
import { FENCE_AGENT_NAME } from "./fence-agents.ts";
import { PLUGINS } from "./installed-agents.ts";
import { type AgentInput, runOcfMetaData, runOcfValidation } from "./ocf-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

export interface AgentQuestion extends AgentInput {
  readonly task: "meta-data" | "validate-all";
}

/**
 * Returns null if this machine has no program that answers the question. A cluster-glue plugin has
 * no `validate-all`, and its meta-data is only the `parameters` element.
 */
export async function runAgent(
  environment: AgentEnvironment,
  definition: XmlElement,
  question: AgentQuestion,
): Promise<RunResult | null> {
  const standard = attribute(definition, "class");
  if (standard === "ocf") {
    if (question.task === "meta-data") return runOcfMetaData(environment, definition, question);
    return validateWithSecrets(environment, definition, question);
  }
  if (standard !== "stonith") return null;
  const { task, timeoutMs, parameters } = question;
  const type = attribute(definition, "type") ?? "";
  const places = await agentDirectoriesOf(environment);
  const usual = { env: fenceEnvironment(places), timeoutMs };
  const [, plugin = ""] = /^external\/(.*)$/.exec(type) ?? [];
  if (AGENT_FILE.test(plugin) && task === "meta-data") {
    const command = await findExecutable(plugin, PLUGINS);
    return command === null
      ? null
      : runProcess({ command, args: ["getinfo-xml"], ...usual }).result;
  }
  if (!FENCE_AGENT_NAME.test(type)) return null;
  const command = await findExecutable(type, places.fenceAgents);
  if (command === null) return null;
  const lines = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  // Never let a parameter choose the action: `action=off` would switch a node off.
  const safe = lines.filter((line) => !/[\r\n]|^\s*(?:action|option|operation)\s*=/i.test(line));
  const stdin = [...safe, `action=${task === "meta-data" ? "metadata" : task}`, ""].join("\n");
  return runProcess({ command, args: [], stdin, ...usual }).result;
}

/** The files' permissions decide whether this user can read the secrets. */
async function validateWithSecrets(
  environment: AgentEnvironment,
  definition: XmlElement,
  question: AgentQuestion,
): Promise<RunResult | null> {
  const { provider = null, type = "" } = definition.attributes;
  const { values, faults } = await readResourceSecrets(
    { agent: { class: "ocf", provider, type }, parameters: question.parameters },
    secretDirectories((await agentDirectoriesOf(environment)).data),
  );
  if (faults.length > 0) throw new QuorateError("QUORATE_NOT_FOUND", faults.join("\n"));
  const input = { ...question, parameters: { ...question.parameters, ...values }, mayWrite: true };
  const run = (await runOcfValidation(environment, definition, input))?.run ?? null;
  const secrets = Object.values(values).filter((value) => value !== "");
  const masked = (text: string): string =>
    secrets
      .toSorted((a, b) => b.length - a.length)
      .reduce((rest, secret) => rest.replaceAll(secret, SECRET_MASK), text);
  return run && { ...run, stdout: masked(run.stdout), stderr: masked(run.stderr) };
}
