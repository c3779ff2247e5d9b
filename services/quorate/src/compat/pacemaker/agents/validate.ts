/** Implements `--validate` of `crm_resource` and `stonith_admin`: an agent checks parameters. */
import {
  cloneMetaFor,
  definitionOf,
  findAgent,
  metaDataOf,
  runAgent,
} from "@quorate/agent-discovery";
import {
  type XmlElement,
  agentName,
  attribute,
  definitionsOf,
  parseTimeMs,
  plainParameters,
  withAttribute,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { builtInDeviceParameters, managerParameters } from "@quorate/fencing-gateway";
import { OCF_EXIT, ocfExitName } from "@quorate/ocf";
import { visibleText } from "@quorate/terminal";
import { wantsXml, writeResult } from "../output.ts";
import { pacemakerRaw, startTag, textElement } from "../pacemaker-result.ts";
import { resourcePath } from "../resource/resolve-resource-and-node.ts";
import type { GivenFlags, ToolContext } from "../tool.ts";
import { notInstalled } from "./print-metadata.ts";

const TIMEOUT_MS = 20_000;

type Parameters = Readonly<Record<string, string>>;

interface Subject {
  readonly definition: XmlElement;
  readonly parameters: Parameters;
  readonly meta?: Parameters;
}

interface Verdict {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Exits with the agent's exit code. */
export async function validateResource(given: GivenFlags, context: ToolContext): Promise<number> {
  const level = given.value("validate");
  if (level !== null && !/^\d+$/.test(level)) {
    throw new CommandFailure(EXIT.usage, `--validate=${level}: expected a check level such as 10`);
  }
  const own = { ...optionsOf(given), ...(level === null ? {} : { OCF_CHECK_LEVEL: level }) };
  const subject = await subjectOf(given, context);
  const { definition, parameters } = subject;
  const { class: standard = "", provider = "", type = "" } = definition.attributes;
  const name = agentName(definition);
  if (standard !== "ocf") {
    const instead = standard === "stonith" ? ": use stonith_admin --validate" : "";
    throw new CommandFailure(OCF_EXIT.unimplemented, `${name} is not an OCF agent${instead}`);
  }
  const verdict = await ask({ ...subject, parameters: { ...parameters, ...own } }, given, context);
  const { code } = verdict;
  const message = ocfExitName(code);
  const xml = [
    startTag("resource-agent-action", { action: "validate", class: standard, type, provider }),
    "  <overrides/>",
    `  ${startTag("agent-status", { code: String(code), message })}</agent-status>`,
    ...commandLines(verdict),
    "</resource-agent-action>",
  ];
  const text = `Operation validate (${name}) returned ${code} (${message})`;
  return report({ ...verdict, xml, text }, given, context);
}

export async function validateDevice(
  agent: string,
  given: GivenFlags,
  context: ToolContext,
): Promise<number> {
  const all = Object.entries(optionsOf(given));
  const [broken] = all.find((pair) => /[\r\n]/.test(pair.join(""))) ?? [];
  if (broken !== undefined) {
    throw new CommandFailure(EXIT.usage, `--option ${broken}: a fence agent takes no line breaks`);
  }
  const parameters = Object.fromEntries(all.filter(([name]) => !name.startsWith("pcmk_")));
  // The cluster adds the plug when it fences a node, and most agents insist on one.
  const plug = "plug" in parameters || "port" in parameters ? {} : { port: "node" };
  const subject = {
    definition: definitionOf(`stonith:${agent}`),
    parameters: { ...parameters, ...plug },
  };
  const verdict = checkBuiltIn(agent, parameters) ?? (await ask(subject, given, context));
  const isValid = verdict.code === 0;
  const xml = [
    startTag("validate", { agent, valid: String(isValid) }),
    ...commandLines(verdict),
    "</validate>",
  ];
  const text = `Validation of ${agent} ${isValid ? "succeeded" : "failed"}`;
  return report({ ...verdict, code: isValid ? EXIT.ok : EXIT.error, xml, text }, given, context);
}

/** Returns null if the device is not built in. */
function checkBuiltIn(agent: string, parameters: Parameters): Verdict | null {
  const own = builtInDeviceParameters(agent);
  if (own === null) return null;
  const known = new Set([...own, ...managerParameters()].map(({ name }) => name));
  const unknown = Object.keys(parameters).filter((name) => !known.has(name));
  const missing = own.filter(
    ({ name, required, obsoletes }) =>
      required && !(name in parameters || (obsoletes ?? name) in parameters),
  );
  const stderr = [
    ...unknown.map((name) => `${agent} has no parameter ${name}\n`),
    ...missing.map(({ name }) => `${agent} needs the parameter ${name}\n`),
  ].join("");
  return { code: stderr === "" ? 0 : 1, stdout: "", stderr };
}

function optionsOf(given: GivenFlags): Parameters {
  const options = given.all.filter(({ name }) => name === "option");
  return Object.fromEntries(
    options.map(({ value: option }) => {
      const [, name, value = ""] = /^([^=]+)=(.*)$/s.exec(option ?? "") ?? [];
      if (name !== undefined) return [name, value];
      throw new CommandFailure(EXIT.usage, `--option=${option}: expected NAME=VALUE`);
    }),
  );
}

async function subjectOf(given: GivenFlags, { cli }: ToolContext): Promise<Subject> {
  const id = given.value("resource");
  if (id === null) {
    const parts = ["agentClass", "provider", "agent"].flatMap((name) => given.value(name) ?? []);
    if (parts.length !== (parts[0] === "ocf" ? 3 : 2) || !given.has("agent")) {
      const message = "name a resource with -r, or an agent with --class, --provider and --agent";
      throw new CommandFailure(EXIT.usage, message);
    }
    return {
      definition: withAttribute(definitionOf(parts.join(":")), "id", "test"),
      parameters: {},
    };
  }
  const { root } = await fetchCib(await cli.client());
  const resource = resourcePath(root, id).at(-1)!;
  if (resource.name !== "primitive") {
    throw new CommandFailure(EXIT.usage, `${id} is a ${resource.name}: name one of its primitives`);
  }
  const [definition = resource] = definitionsOf(root, [resource]);
  return {
    definition: withAttribute(definition, "id", attribute(resource, "id")),
    meta: cloneMetaFor(root, resource),
    parameters: plainParameters(
      root,
      definition === resource ? [resource] : [definition, resource],
    ),
  };
}

async function ask(
  { definition, ...input }: Subject,
  given: GivenFlags,
  { cli }: ToolContext,
): Promise<Verdict> {
  const text = given.value("timeout");
  const timeoutMs = text === null ? TIMEOUT_MS : parseTimeMs(text);
  if (timeoutMs === null || timeoutMs <= 0) {
    throw new CommandFailure(EXIT.usage, `--timeout=${text}: expected a time such as 60s`);
  }
  const name = agentName(definition);
  // A script could do anything when given an action that it does not know.
  const metaData = await metaDataOf(cli.environment, name);
  if (metaData?.actions.some((action) => action.name === "validate-all") !== true) {
    const isThere = metaData !== null || (await findAgent(cli.environment, name)).kind === "found";
    if (!isThere) throw notInstalled(name);
    const stderr = `${name} has no action validate-all, so nothing was checked\n`;
    return { code: OCF_EXIT.unimplemented, stdout: "", stderr };
  }
  const run = await runAgent(cli.environment, definition, {
    task: "validate-all",
    timeoutMs,
    ...input,
  });
  if (run === null) throw notInstalled(name);
  if (run.timedOut)
    throw new CommandFailure(EXIT.timeout, `${name} did not answer in ${timeoutMs} ms`);
  return {
    code: run.code ?? OCF_EXIT.error,
    stdout: visibleText(run.stdout),
    stderr: visibleText(run.stderr),
  };
}

function commandLines(verdict: Verdict): readonly string[] {
  const outputs = (["stdout", "stderr"] as const)
    .filter((source) => verdict[source] !== "")
    .map((source) =>
      textElement({ name: "output", attributes: { source }, text: verdict[source] }),
    );
  return [
    `  <command code="${verdict.code}">`,
    ...outputs.map((line) => `    ${line}`),
    "  </command>",
  ];
}

interface Report extends Verdict {
  readonly xml: readonly string[];
  readonly text: string;
}

async function report(
  { code, stdout, stderr, xml, text }: Report,
  given: GivenFlags,
  context: ToolContext,
): Promise<number> {
  const output = wantsXml(given)
    ? pacemakerRaw(context.request, xml, code)
    : `${text}\n${stdout}${stderr}`;
  await writeResult(given, context, output);
  return code;
}
