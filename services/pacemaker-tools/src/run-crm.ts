/**
 * The names of Pacemaker's tools as one program: `cibadmin -Q`, as a link to this program or as
 * `quorate crm cibadmin -Q`. Each tool turns its flags into what the commands of `quorate` do.
 */
import { basename } from "node:path";
import {
  type CliEnvironment,
  CommandFailure,
  EXIT,
  type Failed,
  createCli,
  explainError,
} from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import { isQuorateError } from "@quorate/core";
import { cibFileClient } from "./cib-file/cib-file-client.ts";
import { HELP_GROUP } from "./common-flags.ts";
import { MISSING_TOOLS } from "./missing-tools.ts";
import { FlagError, parseFlags } from "./parse-flags.ts";
import { cibFileOf } from "./cib-file/shadow-file.ts";
import type { CrmTool, GivenFlags, ToolContext } from "./tool.ts";
import { helpText } from "./tool-help.ts";
import { TOOLS, toolNamed } from "./tools.ts";

/**
 * The tool that a program is called as, by its path; null: it is called `quorate`, or otherwise.
 */
export function crmToolOf(program: string): string | null {
  const name = basename(program).replace(/\.cgi$/, "");
  return toolNamed(name) === null ? null : basename(program);
}

/** `args` behind `quorate crm`. Never throws. */
export async function runCrm(
  args: readonly string[],
  environment: CliEnvironment,
  options: RunOptions,
): Promise<number> {
  const [name = "--help", ...rest] = args;
  if (["--help", "-h", "-?"].includes(name)) {
    environment.write(listText());
    return args.length === 0 ? EXIT.usage : EXIT.ok;
  }
  const tool = toolNamed(name.replace(/\.cgi$/, ""));
  const instead = Object.hasOwn(MISSING_TOOLS, name) ? MISSING_TOOLS[name] : undefined;
  if (instead !== undefined) {
    environment.writeError(`quorate crm: ${name} is not supported: ${instead}\n`);
    return EXIT.usage;
  }
  if (tool === null) {
    const known = TOOLS.map((one) => one.name).join(", ");
    const words = "the words of crmsh: status, configure, resource, node";
    environment.writeError(
      visibleText(`quorate crm: no tool ${name}. There are ${known}, and ${words}\n`),
    );
    return EXIT.usage;
  }
  const given = name.endsWith(".cgi") ? ["--web-cgi", ...rest] : rest;
  return runTool(tool, given, environment, options);
}

export interface RunOptions {
  readonly version: string;
  /** Of `quorate --connect`. */
  readonly connect?: string;
}

async function runTool(
  tool: CrmTool,
  args: readonly string[],
  outside: CliEnvironment,
  { version, connect }: RunOptions,
): Promise<number> {
  const cibFile = tool.meansCluster === true ? outside.env["CIB_file"] || null : fileOf(outside);
  const environment: CliEnvironment = {
    ...outside,
    writeError: (text) => outside.writeError(visibleText(text)),
    ...(cibFile === null ? {} : { connect: async () => cibFileClient(cibFile, outside) }),
  };
  const cli = createCli(environment, () => connect);
  let command = "status";
  const context: ToolContext = {
    cli,
    cibFile,
    version,
    request: [tool.name, ...args].join(" "),
    localNode: async () => {
      if (cibFile !== null) return environment.user.split("@")[1] ?? "";
      return (await (await cli.client()).status()).node;
    },
    actsAs: (name) => {
      command = name;
    },
  };
  try {
    const { given, words } = parse(tool, args);
    if (given.has("help")) {
      environment.write(helpText(tool));
      return EXIT.ok;
    }
    if (given.has("version")) {
      environment.write(`Quorate ${version}\n`);
      return EXIT.ok;
    }
    refuseFlags(tool, given, words);
    refuseSources(environment.env);
    return await tool.run(given, context);
  } catch (error) {
    return explained(error, { program: tool.name, command, cli });
  } finally {
    await cli.close();
  }
}

/** A wrong name is told where an error can be. */
function fileOf({ env }: CliEnvironment): string | null {
  try {
    return cibFileOf(env);
  } catch {
    return env["CIB_shadow"] ?? null;
  }
}

/** Whoever set these means another CIB than that of this cluster, and must not change this one. */
export function refuseSources(env: CliEnvironment["env"]): void {
  cibFileOf(env);
  for (const name of ["CIB_server", "CIB_port"]) {
    if ((env[name] ?? "") === "") continue;
    const instead = "Name the node with QUORATE_SOCKET=HOST:PORT instead";
    throw new CommandFailure(EXIT.usage, `${name} is set, and not supported. ${instead}`);
  }
}

/** What is not supported is named, each flag of it; nothing is ignored. */
function refuseFlags(tool: CrmTool, given: GivenFlags, words: readonly string[]): void {
  const refusals = new Set(
    given.all.flatMap(({ name }) => {
      const flag = tool.flags[name];
      if (flag?.support.kind !== "refused") return [];
      return [`${flag.spelling} is not supported: ${flag.support.instead}`];
    }),
  );
  if (refusals.size > 0) throw new CommandFailure(EXIT.usage, [...refusals].join("\n"));
  if (words.length > 0) {
    throw new CommandFailure(EXIT.usage, `what is ${words.join(" ")}? No flag takes it`);
  }
}

function parse(tool: CrmTool, args: readonly string[]): ReturnType<typeof parseFlags> {
  try {
    return parseFlags(
      tool.flags,
      args.map((arg) => (HELP_GROUP.test(arg) ? "--help" : arg)),
    );
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    throw new CommandFailure(EXIT.usage, `${error.message} (see ${tool.name} --help)`);
  }
}

/** Where Pacemaker's tools have another code for it than the commands of `quorate`. */
async function explained(error: unknown, failed: Failed): Promise<number> {
  const exit = await explainError(error, failed);
  if (!isQuorateError(error)) return exit;
  if (error.code === "QUORATE_CIB_INVALID") return EXIT.configuration;
  return error.code === "QUORATE_CIB_STALE" ? EXIT.old : exit;
}

function listText(): string {
  const width = Math.max(...TOOLS.map(({ name }) => name.length));
  const lines = TOOLS.map(({ name, about }) => `  ${name.padEnd(width)}  ${about}`);
  return [
    "Usage: quorate crm TOOL [FLAG...]",
    "       quorate crm status|configure|resource|node [WORD...]",
    "",
    "Pacemaker's tools, for hands and scripts that know them:",
    "",
    ...lines,
    "",
    "The other form has the words of crmsh: quorate crm resource stop web.",
    "",
    "deploy/crm-tools/install.sh makes them commands of their own.",
    "",
  ].join("\n");
}
