/**
 * Prints the OCF meta-data of an agent. It is generated for the agents that have none: systemd
 * units, init scripts and built-in fence devices.
 */
import { askAgents, definitionOf, findAgent, runAgent } from "@quorate/agent-discovery";
import { CommandFailure, EXIT, type CliEnvironment, replaceOutputFile } from "@quorate/cli";
import { builtInDeviceParameters } from "@quorate/fencing-gateway";
import { SERVICE_TIMEOUT_MS, agentErrorText, parseMetaData } from "@quorate/ocf";
import { parseFullAgentName } from "@quorate/operations";
import { type AdvertisedAction, metadataLines } from "../options/metadata-xml.ts";
import { OPTION_LISTS } from "../options/option-lists.ts";
import { type OutputGiven, wantsXml, writeResult } from "../output.ts";
import { pacemakerRaw, textElement } from "../pacemaker-result.ts";
import type { ToolContext } from "../tool.ts";

const TIMEOUT_MS = 20_000;
/** pcs and crmsh ask this daemon for the parameters that all fence devices have. */
const FENCER = "pacemaker-fenced";

export async function printMetadata(
  spec: string,
  given: OutputGiven,
  context: ToolContext,
): Promise<number> {
  const { environment } = context.cli;
  const text = await metadataOf(spec, environment);
  const file = given.value("outputTo");
  if (wantsXml(given)) {
    const element = textElement({ name: "metadata", text });
    await writeResult(given, context, pacemakerRaw(context.request, [element]));
  } else if (file === null) {
    environment.write(text); // never wrapped, because it is XML
  } else {
    await replaceOutputFile(file, text, environment);
  }
  return EXIT.ok;
}

async function metadataOf(spec: string, environment: CliEnvironment): Promise<string> {
  if (spec === FENCER)
    return textOf(metadataLines({ ...OPTION_LISTS.fencing(), name: FENCER, actions: [] }));
  if (parseFullAgentName(spec) === null) {
    const expected = "expected ocf:PROVIDER:AGENT, or CLASS:AGENT such as systemd:nginx";
    throw new CommandFailure(EXIT.notFound, `${spec} is not the name of an agent: ${expected}`);
  }
  const definition = definitionOf(spec);
  const { class: standard = "", type = "" } = definition.attributes;
  if (standard !== "ocf" && standard !== "stonith") {
    if ((await findAgent(environment, spec)).kind !== "found") throw notInstalled(spec);
    const about = `Starts, stops and monitors ${type} through the init system`;
    const { advice } = await askAgents(environment, [definition]);
    const stopMs = advice(definition)?.find(({ name }) => name === "stop")?.timeoutMs;
    const actions = actionsOf(SERVICE_TIMEOUT_MS, stopMs ?? SERVICE_TIMEOUT_MS);
    return textOf(metadataLines({ name: type, about, parameters: [], actions }));
  }
  const device = { name: type, about: `The fence device ${type}`, actions: actionsOf(TIMEOUT_MS) };
  const builtIn = standard === "stonith" ? builtInDeviceParameters(type) : null;
  if (builtIn !== null) {
    const parameters = builtIn.map(({ name }) => ({ name, type: "string", about: SEE_DEVICES }));
    return textOf(metadataLines({ ...device, parameters }));
  }
  const question = { task: "meta-data", timeoutMs: TIMEOUT_MS, parameters: {} } as const;
  const run = await runAgent(environment, definition, question);
  if (run === null) throw notInstalled(spec);
  const text = type.startsWith("external/")
    ? textOf(metadataLines({ ...device, parameters: [] })).replace(
        /<parameters>\s*<\/parameters>/,
        () => run.stdout.trim(),
      )
    : run.stdout.trimStart();
  const parsed = parseMetaData(text);
  if (run.code !== 0 || !parsed.ok) {
    const why = run.timedOut ? "it timed out" : agentErrorText(run.stderr) || "it is not valid XML";
    throw new CommandFailure(EXIT.error, `${spec} did not return its meta-data: ${why}`);
  }
  const hasStart = parsed.value.actions.some(({ name }) => name === "start");
  return standard === "stonith" && !hasStart ? text.replace("</actions>", `${START_STOP}$&`) : text;
}

const SEE_DEVICES = "See reference/fence-devices.md in Quorate's documentation";
/** The cluster starts and stops a fence device without its agent, which therefore lists neither. */
const START_STOP = '<action name="start" timeout="20s"/><action name="stop" timeout="20s"/>';

function actionsOf(timeoutMs: number, stopMs = timeoutMs): readonly AdvertisedAction[] {
  const timeout = `${timeoutMs / 1_000}s`;
  return [
    { name: "start", timeout },
    { name: "stop", timeout: `${stopMs / 1_000}s` },
    { name: "monitor", timeout, interval: "60s" },
    { name: "meta-data", timeout: "5s" },
  ];
}

export function notInstalled(agent: string): CommandFailure {
  const message = `${agent} is not installed here. \`quorate agent list\` shows the agents`;
  return new CommandFailure(EXIT.notFound, message);
}

function textOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
