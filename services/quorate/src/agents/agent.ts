/** `quorate agent ...`: which agents this machine has, and what they say of themselves. */
import {
  AGENT_CLASSES,
  type AgentClass,
  findAgent,
  installedAgents,
  metaDataOf,
} from "@quorate/agent-discovery";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  columnsOf,
  withOutputAs,
} from "@quorate/cli";
import { foldText, visibleLine, visibleText } from "@quorate/terminal";
import { managerParameters, ownDeviceParameters } from "@quorate/fencing-gateway";
import type { AgentMetaData } from "@quorate/ocf";
import type { Command } from "commander";
import { isRequired, oneLine, renderAgent } from "./render-agent.ts";

/** Agents that are asked at the same time: most are scripts that keep a processor busy. */
const ASKED_AT_ONCE = 4;
/** Prose is read in lines of this length, also in a pager. */
const PROSE_COLUMNS = 80;

const LIST_HELP = `
Classes: ocf (default), stonith (fence agents), systemd, lsb (init scripts).

  quorate agent list                  all resource agents, with what they are for
  quorate agent list ocf:heartbeat    those of one provider
  quorate agent list stonith          fence agents`;

export function addAgentCommands(program: Command, cli: Cli): void {
  const agent = program
    .command("agent")
    .description("the agents of this machine, and their parameters");
  withOutputAs(
    agent
      .command("list [class]")
      .description("agents, and what they are for")
      .usage("[options] [CLASS[:PROVIDER]]")
      .addHelpText("after", LIST_HELP),
  ).action(
    cli.action((given: string | undefined, { outputAs }: { readonly outputAs: OutputAs }) =>
      listAgents(cli, given ?? "ocf", outputAs),
    ),
  );
  withOutputAs(
    agent
      .command("describe <agent>")
      .description("parameters and operations of an agent, such as ocf:heartbeat:IPaddr2"),
  ).action(
    cli.action((given: string, { outputAs }: { readonly outputAs: OutputAs }) =>
      describeAgent(cli, given, outputAs),
    ),
  );
}

async function listAgents(cli: Cli, given: string, outputAs: OutputAs): Promise<number> {
  const [first = "", provider = "", ...more] = given.split(":");
  const standard = AGENT_CLASSES.find((one) => one === first.toLowerCase());
  if (standard === undefined || more.length > 0 || (provider !== "" && standard !== "ocf")) {
    const classes = AGENT_CLASSES.join(", ");
    const message = `there is no class of agents ${given}: give one of ${classes}, or ocf:PROVIDER`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const all = await installedAgents(cli.environment, standard);
  const names = all.filter((name) => name.startsWith(`${standard}:${provider && `${provider}:`}`));
  if (names.length === 0) throw new CommandFailure(EXIT.notFound, noneText(given, standard, all));
  const width = Math.max(...names.map((name) => name.length));
  const listed: { readonly name: string; readonly description: string }[] = [];
  for await (const [name, metaData] of answersOf(cli, names)) {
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
  const isOwn = ownDeviceParameters(name.replace(/^stonith:/, "")) !== null;
  return isOwn ? "Built into Quorate: see docs/fence-devices.md" : "";
}

function noneText(given: string, standard: AgentClass, all: readonly string[]): string {
  const providers = [...new Set(all.map((name) => name.split(":")[1]))].join(", ");
  const others = standard === "ocf" && all.length > 0 ? `; providers: ${providers}` : "";
  const install = standard === "ocf" ? "resource-agents" : "fence-agents";
  return others === "" && standard !== "systemd" && standard !== "lsb"
    ? `this machine has no agents of the class ${given}; on Debian: apt install ${install}`
    : `this machine has no agents ${given}${others}`;
}

/** In the order of the names, each as soon as it and those before it are there. */
async function* answersOf(
  { environment }: Cli,
  names: readonly string[],
): AsyncGenerator<readonly [name: string, metaData: AgentMetaData | null]> {
  const asked: Promise<AgentMetaData | null>[] = [];
  for (const [at, name] of names.entries()) {
    while (asked.length < Math.min(names.length, at + ASKED_AT_ONCE)) {
      asked.push(metaDataOf(environment, names[asked.length]!));
    }
    yield [name, await asked[at]!];
  }
}

async function describeAgent(cli: Cli, given: string, outputAs: OutputAs): Promise<number> {
  const name = await agentNamed(cli, given);
  const [standard = "", type = ""] = name.split(":");
  const metaData = await metaDataOf(cli.environment, name);
  const parameters = standard === "stonith" ? ownDeviceParameters(type) : null;
  const isAsked = standard === "ocf" || standard === "stonith";
  if (isAsked && metaData === null && parameters === null) {
    const message = `${name} does not say what it is: its meta-data cannot be read`;
    throw new CommandFailure(EXIT.badData, message);
  }
  if (outputAs === "json") {
    cli.printJson({ agent: name, ...(metaData ?? { parameters: parameters ?? [] }) });
    return EXIT.ok;
  }
  const own = (parameters ?? []).map((one) => `  ${one.name}${one.required ? " (required)" : ""}`);
  const parts = own.length === 0 ? ["It takes no parameters."] : ["Parameters:", ...own];
  const lines = metaData === null ? [name, "", ...parts] : renderAgent(name, metaData);
  const all = metaData?.parameters ?? parameters ?? [];
  const needed = all.filter((one) => !one.deprecated && isRequired(one));
  const text = [...lines, ...commonLines(standard), "", ...exampleLines(name, needed)].join("\n");
  const columns = Math.min(PROSE_COLUMNS, columnsOf(cli.environment));
  cli.environment.write(`${foldText(visibleText(text), columns, 0)}\n`);
  return EXIT.ok;
}

/** What every fence device may have. */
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

/** The whole name. @throws CommandFailure */
export async function agentNamed(
  { environment }: Cli,
  given: string,
  classes?: readonly AgentClass[],
): Promise<string> {
  const found = await findAgent(environment, given, classes);
  switch (found.kind) {
    case "found":
      return found.name;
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
      const list = `\`${command}\` shows those that are here`;
      const message = `this machine has no agent ${given}${guess === "" ? `. ${list}` : guess}`;
      throw new CommandFailure(EXIT.notFound, message);
    }
  }
}
