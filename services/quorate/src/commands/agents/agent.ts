/** `quorate agent`: lists the agents of the node that the command talks to, with their metadata. */
import {
  AGENT_CLASSES,
  type AgentClass,
  type AgentUse,
  findAgent,
  ownAgentFor,
  installedAgents,
  metaDataOf,
  remoteAgentsOf,
} from "@quorate/agent-discovery";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addQueryAction,
  columnsOf,
} from "@quorate/cli";
import { installHint } from "@quorate/core";
import { localFamily } from "@quorate/machine/agents";
import { foldText, visibleLine, visibleText } from "@quorate/terminal";
import { managerParameters, builtInDeviceParameters } from "@quorate/fencing-gateway";
import type { AgentMetaData } from "@quorate/ocf";
import type { Command } from "commander";
import { isRequired, oneLine, renderAgent } from "../../output/render-agent.ts";

/** The maximum number of agents to query concurrently. Most agents are CPU-bound scripts. */
const CONCURRENT_QUERIES = 4;
/** The width at which agent descriptions are wrapped, even if the output is piped to a pager. */
const PROSE_COLUMNS = 80;

const LIST_HELP = "\nClasses: ocf (default), stonith (fence agents), systemd, lsb (init scripts).";

export function addAgentCommands(program: Command, cli: Cli): void {
  const agent = program.command("agent").description("show installed agents and their parameters");
  const list = agent
    .command("list [class]")
    .description("list agents with a short description")
    .usage("[options] [CLASS[:PROVIDER]]")
    .addHelpText("after", LIST_HELP);
  addQueryAction(cli, list, listAgents);
  const describe = agent
    .command("describe <agent>")
    .description("show the parameters and operations of an agent, such as ocf:quorate:IPaddr2");
  addQueryAction(cli, describe, describeAgent);
}

async function listAgents(cli: Cli, given = "ocf", { outputAs }: OutputOption): Promise<number> {
  const [first = "", provider = "", ...more] = given.split(":");
  const standard = AGENT_CLASSES.find((one) => one === first.toLowerCase());
  if (standard === undefined || more.length > 0 || (provider !== "" && standard !== "ocf")) {
    const classes = AGENT_CLASSES.join(", ");
    const message = `unknown agent class ${given}: use one of ${classes}, or ocf:PROVIDER`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const all = await installedAgents(cli.environment, standard);
  const names = all.filter((name) => name.startsWith(`${standard}:${provider && `${provider}:`}`));
  if (names.length === 0)
    throw new CommandFailure(EXIT.notFound, noneText(given, standard, all, await machineName(cli)));
  const width = Math.max(...names.map((name) => name.length));
  const listed: { readonly name: string; readonly description: string }[] = [];
  for await (const [name, metaData] of fetchMetaData(cli, names)) {
    const description = oneLine(metaData?.shortDescription ?? ownText(name));
    listed.push({ name, description });
    if (outputAs === "json") continue;
    const line = visibleLine(`${name.padEnd(width)}  ${description}`.trimEnd());
    cli.environment.write(`${foldText(line, columnsOf(cli.environment), width + 2)}\n`);
  }
  if (outputAs === "json") cli.printJson(listed);
  return EXIT.ok;
}

function ownText(name: string): string {
  const isOwn = builtInDeviceParameters(name.replace(/^stonith:/, "")) !== null;
  return isOwn ? "Built into Quorate: see docs/fencing.md" : "";
}

function noneText(
  given: string,
  standard: AgentClass,
  all: readonly string[],
  machine: string,
): string {
  const providers = [...new Set(all.map((name) => name.split(":")[1]))].join(", ");
  const others = standard === "ocf" && all.length > 0 ? `; providers: ${providers}` : "";
  const install = standard === "ocf" ? "resource-agents" : "fence-agents";
  return others === "" && standard !== "systemd" && standard !== "lsb"
    ? `no ${given} agents are installed on ${machine}; ${installHint(localFamily(), install)}`
    : `no ${given} agents are installed on ${machine}${others}`;
}

/** Fetches the agents' metadata concurrently, and yields the results in the order of `names`. */
async function* fetchMetaData(
  { environment }: Cli,
  names: readonly string[],
): AsyncGenerator<readonly [name: string, metaData: AgentMetaData | null]> {
  const asked: Promise<AgentMetaData | null>[] = [];
  for (const [at, name] of names.entries()) {
    while (asked.length < Math.min(names.length, at + CONCURRENT_QUERIES)) {
      asked.push(metaDataOf(environment, names[asked.length]!));
    }
    yield [name, await asked[at]!];
  }
}

async function describeAgent(cli: Cli, given: string, { outputAs }: OutputOption): Promise<number> {
  const name = await agentNamed(cli, given);
  const [standard = "", type = ""] = name.split(":");
  const metaData = await metaDataOf(cli.environment, name);
  const parameters = standard === "stonith" ? builtInDeviceParameters(type) : null;
  const isAsked = standard === "ocf" || standard === "stonith";
  if (isAsked && metaData === null && parameters === null) {
    const message = `cannot read the metadata of ${name}`;
    throw new CommandFailure(EXIT.badData, message);
  }
  if (outputAs === "json") {
    cli.printJson({ agent: name, ...(metaData ?? { parameters: parameters ?? [] }) });
    return EXIT.ok;
  }
  const own = (parameters ?? []).map((one) => `  ${one.name}${one.required ? " (required)" : ""}`);
  const parts = own.length === 0 ? ["This agent has no parameters."] : ["Parameters:", ...own];
  const lines = metaData === null ? [name, "", ...parts] : renderAgent(name, metaData);
  const all = metaData?.parameters ?? parameters ?? [];
  const needed = all.filter((one) => !one.deprecated && isRequired(one));
  const text = [...lines, ...commonLines(standard), "", ...exampleLines(name, needed)].join("\n");
  const columns = Math.min(PROSE_COLUMNS, columnsOf(cli.environment));
  cli.environment.write(`${foldText(visibleText(text), columns, 0)}\n`);
  return EXIT.ok;
}

/** Lists the `pcmk_*` parameters that every fence device accepts. */
function commonLines(standard: string): readonly string[] {
  if (standard !== "stonith") return [];
  const names = managerParameters().flatMap(({ name }) => (name.startsWith("pcmk_") ? [name] : []));
  return ["", "Every fence device also takes:", `  ${names.join(" ")}`];
}

function exampleLines(
  name: string,
  needed: readonly { readonly name: string }[],
): readonly string[] {
  const command = name.startsWith("stonith:") ? "fence create" : "resource create";
  const agent = name.replace(/^stonith:/, "");
  const words = needed.map((parameter) => `${parameter.name}=VALUE`);
  return ["To use it:", `  quorate ${[command, "ID", agent, ...words].join(" ")}`];
}

/**
 * Resolves a possibly abbreviated agent name to its full name. Without a provider, Quorate's agent
 * is preferred to Debian's if it fits `use`, and the choice is printed.
 * @throws CommandFailure if no agent or several agents match.
 */
export async function agentNamed(
  cli: Cli,
  given: string,
  { classes, use }: { readonly classes?: readonly AgentClass[]; readonly use?: AgentUse } = {},
): Promise<string> {
  const found = await findAgent(cli.environment, given, classes);
  switch (found.kind) {
    case "found":
      return /^(?:ocf:+)?[^:]+$/i.test(given) ? preferred(cli, found.name, use) : found.name;
    case "several":
      throw new CommandFailure(
        EXIT.multiple,
        `several agents are called ${given}: ${found.names.join(", ")}`,
      );
    case "absent": {
      const guess = found.similar === null ? "" : `; did you mean ${found.similar}?`;
      const standard =
        /^(?:systemd|lsb):/.exec(given)?.[0].slice(0, -1) ?? classes?.join(" ") ?? "";
      const command = `quorate agent list ${standard === "ocf" ? "" : standard}`.trimEnd();
      const list = `See \`${command}\``;
      const message = `${await machineName(cli)} has no agent ${given}${guess === "" ? `. ${list}` : guess}`;
      throw new CommandFailure(EXIT.notFound, message);
    }
  }
}

async function preferred(cli: Cli, found: string, use?: AgentUse): Promise<string> {
  const [, provider, type = ""] = found.split(":");
  if (provider !== "heartbeat" && provider !== "quorate") return found;
  const own = await ownAgentFor(cli.environment, type, use ?? { parameters: [], isCloned: false });
  if (own === null) return found;
  const name = own.objection === null ? own.name : found;
  const reason = name === own.name ? "" : `, because ${own.name} ${own.objection}`;
  // A description begins with the name anyway
  if (use !== undefined) cli.environment.writeError(`Using ${name}${visibleText(reason)}\n`);
  return name;
}

async function machineName({ environment }: Cli): Promise<string> {
  return (await remoteAgentsOf(environment))?.node ?? "this machine";
}
