/**
 * Entry point of the Pacemaker-compatible tools, called through a symlink (`cibadmin -Q`) or as
 * `quorate crm cibadmin -Q`. Each tool translates its flags into the same cluster requests that the
 * `quorate` commands send.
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
import { checkUsage } from "./check-usage.ts";
import { cibFileClient } from "../../targets/cib-file/cib-file-client.ts";
import { HELP_GROUP, OUTPUT_FLAGS } from "./common-flags.ts";
import { MISSING_TOOLS } from "./missing-tools.ts";
import { wantsXml } from "./output.ts";
import { FlagError, parseFlags } from "./parse-flags.ts";
import { cibFileOf, refuseSources } from "../../targets/cib-file/shadow-file.ts";
import type { CrmTool, GivenFlags, ToolContext } from "./tool.ts";
import { helpText } from "./tool-help.ts";
import { TOOLS, toolNamed } from "./tools.ts";
import { withSpelledNodes } from "./node-flags.ts";

/**
 * Returns the tool's name if the program was invoked under the name of a Pacemaker tool, such as
 * `cibadmin`. Otherwise returns null.
 */
export function crmToolOf(program: string): string | null {
  const name = basename(program).replace(/\.cgi$/, "");
  return toolNamed(name) === null ? null : basename(program);
}

/**
 * Runs a tool and returns its exit code. `args` are the arguments after `quorate crm`. Never
 * throws.
 */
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
    const words = "the crmsh commands status, configure, resource and node";
    environment.writeError(
      visibleText(`quorate crm: no tool ${name}. Available: ${known}, and ${words}\n`),
    );
    return EXIT.usage;
  }
  const given = name.endsWith(".cgi") ? ["--web-cgi", ...rest] : rest;
  return runTool(tool, given, environment, options);
}

export interface RunOptions {
  readonly version: string;
  /** The value of `quorate --connect`. */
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
    const line = args.map((arg) => (HELP_GROUP.test(arg) ? "--help" : arg));
    const { given, words } = asUsageError(tool, () => parseFlags(tool.flags, line));
    if (given.has("help")) {
      environment.write(helpText(tool));
      return EXIT.ok;
    }
    if (given.has("version")) {
      environment.write(`Quorate ${version}\n`);
      return EXIT.ok;
    }
    refuseFlags(tool, given, words);
    const selected = asUsageError(tool, () => checkUsage(tool, given));
    // Refuse an unknown format now, and not after a change has been made
    if (tool.flags["outputAs"] === OUTPUT_FLAGS.outputAs) wantsXml(given);
    refuseSources(environment.env);
    return await tool.run(await withSpelledNodes(cli, tool, given), context, selected);
  } catch (error) {
    return explained(error, { program: tool.name, command, cli });
  } finally {
    await cli.close();
  }
}

/** Like `cibFileOf`, but never throws. `refuseSources` reports an invalid shadow name later. */
function fileOf({ env }: CliEnvironment): string | null {
  try {
    return cibFileOf(env);
  } catch {
    return env["CIB_shadow"] ?? null;
  }
}

/**
 * Throws a usage error if the command line has unsupported flags or positional arguments, so that
 * nothing is silently ignored. The error lists all unsupported flags.
 */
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
    throw new CommandFailure(EXIT.usage, `unexpected argument: ${words.join(" ")}`);
  }
}

function asUsageError<Value>(tool: CrmTool, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    throw new CommandFailure(EXIT.usage, `${error.message} (see ${tool.name} --help)`);
  }
}

/**
 * Prints the error and returns the exit code. If Pacemaker's tool and `quorate` use different exit
 * codes for the error, returns Pacemaker's code.
 */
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
    "Pacemaker-compatible tools:",
    "",
    ...lines,
    "",
    "The second form takes crmsh commands: quorate crm resource stop web.",
    "",
    "deploy/crm-tools/install.sh installs the tools as standalone commands.",
    "",
  ].join("\n");
}
