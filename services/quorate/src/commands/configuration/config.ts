/** `quorate config verify`: reports every problem in quorate.yaml. Needs no running services. */
import { resolve } from "node:path";
import { type Cli, type CliEnvironment, EXIT, type OutputAs, addQueryAction } from "@quorate/cli";
import { countText, visibleLine } from "@quorate/terminal";
import type { ConfigProblem } from "@quorate/runtime";
import type { Command } from "commander";
import { environmentBeside } from "./environment-file.ts";
import { machineProblems } from "./check-config-against-host.ts";
import { addConfigPrepareCommand } from "./write-initial-nats-config.ts";

interface VerifyOptions {
  readonly outputAs: OutputAs;
  readonly quiet?: boolean;
  readonly strict?: boolean;
}

export function addConfigCommands(program: Command, cli: Cli): void {
  const config = program.command("config").description("check or prepare a node's configuration");
  addConfigPrepareCommand(config, cli);
  const command = config
    .command("verify [file]")
    .description(
      "check quorate.yaml and the files it refers to before a restart or reload; " +
        "exit 78 if the services cannot use it",
    )
    .option("--strict", "exit 78 on warnings too")
    .option("-q, --quiet", "print only problems");
  addQueryAction(cli, command, verify);
}

async function verify(
  cli: Cli,
  given: string | undefined,
  { outputAs, quiet = false, strict = false }: VerifyOptions,
): Promise<number> {
  const { configFileOf, differenceNote, findNetwork, unencryptedBusWarning, verifyConfig } =
    await import("@quorate/runtime"); // imported lazily: slow to load
  const { environment } = cli;
  const { env } = environment;
  const place = environment.env["INIT_CWD"] ?? environment.cwd;
  const file = given === undefined ? configFileOf(env) : resolve(place, given);
  const checked = verifyConfig({
    file,
    env: { ...env, ...(await environmentBeside(file)) },
    service: "node",
  });
  const { reading } = checked;
  const ofMachine =
    reading?.isYaml !== true ? [] : await machineProblems(reading, asNode(environment, file));
  const problems = [...checked.problems, ...ofMachine].toSorted(byLine);
  const errors = problems.filter(({ severity }) => severity === "error");
  const isValid = errors.length === 0;
  const { config } = checked;
  const { network } = config === null ? { network: null } : findNetwork(config.paths);
  const notes = [
    config === null ? null : unencryptedBusWarning(config),
    config === null || network === null ? null : differenceNote(config, network),
  ].filter((note) => note !== null);
  if (outputAs === "json") cli.printJson({ file, isValid, problems, notes });
  else printProblems(cli, problems, checked.isDenied === true);
  const summary = `${file}: ${isValid ? "valid" : "NOT valid"} (${countText(problems)})`;
  if (outputAs === "text" && !quiet) cli.printText([summary, ...notes].join("\n"));
  if (reading === null) return EXIT.noInput;
  return isValid && !(strict && problems.length > 0) ? EXIT.ok : EXIT.configuration;
}

/**
 * Returns an environment in which agents are looked up in the directories configured in `file`, the
 * quorate.yaml being verified.
 */
function asNode(environment: CliEnvironment, file: string): CliEnvironment {
  return { ...environment, env: { ...environment.env, QUORATE_CONFIG: file } };
}

function printProblems(
  { environment }: Cli,
  problems: readonly ConfigProblem[],
  isForRoot: boolean,
): void {
  for (const { severity, source, line, field, message } of problems) {
    const where = line === null ? source : `${source}:${line}`;
    const what = field === "" ? message : `${field}: ${message}`;
    environment.writeError(`${visibleLine(`${where}: ${severity}: ${what}`)}\n`);
  }
  if (isForRoot && process.getuid?.() !== 0) {
    environment.writeError("Run this as root: services can read files that you cannot.\n");
  }
}

/** Orders problems by line number. Problems without a line number come last. */
function byLine(a: ConfigProblem, b: ConfigProblem): number {
  return (a.line ?? Infinity) - (b.line ?? Infinity) || 0;
}
