/** Runs one command line and returns its exit code. All errors are caught and printed here. */
import { type CliEnvironment, createCli, explainError } from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import { toolCallOf } from "@quorate/service-crmsh";
import { Command } from "commander";
import { commandsFor } from "./load-commands.ts";

const EXIT_HELP =
  "\nExit codes match Pacemaker's tools: 0 done, 1 error, 64 usage, 65 bad data,\n" +
  "66 no input, 73 file cannot be written, 78 configuration, 102 disconnected,\n" +
  "105 no such object, 106 no quorum, 107 unsafe, 108 exists, 112 indeterminate,\n" +
  "124 timeout, 130 interrupted.";

/**
 * Runs one command line and returns its exit code. `args` excludes the program name. Never throws
 * and never exits the process.
 */
export async function runCli(
  args: readonly string[],
  given: CliEnvironment,
  version: string,
): Promise<number> {
  const pcs = toolCallOf("pcs", args);
  if (pcs !== null) {
    const { runPcs } = await import("@quorate/service-crmsh");
    return runPcs(pcs, given, (words, own) => runCli(words, own, version));
  }
  const crm = toolCallOf("crm", args);
  if (crm !== null) {
    const { runCrmsh, translate } = await import("@quorate/service-crmsh");
    const meant = translate(crm.args);
    if (meant === null) {
      const { runCrm } = await import("@quorate/service-pacemaker-tools");
      return runCrm(crm.args, given, { ...crm, version });
    }
    const place = crm.connect === undefined ? [] : ["--connect", crm.connect];
    return runCrmsh(meant, given, (words) => runCli([...place, ...words], given, version));
  }
  // Always escape control characters on standard error, because that output is meant for people and
  // not for scripts
  const writeError = (text: string): void => given.writeError(visibleText(text));
  const remoteClient: CliEnvironment["remoteClient"] = async () =>
    (await cli.address()).startsWith("unix:") ? null : cli.client();
  const environment: CliEnvironment = {
    ...given,
    ...connectionOf(args, given),
    writeError,
    remoteClient,
  };
  const program = new Command("quorate");
  const cli = createCli(environment, () => program.opts<{ connect?: string }>().connect);
  program
    .description("Control and observe a Quorate cluster.")
    .version(version, "--version")
    .option(
      "--connect <address>",
      "cluster to connect to: a context from `quorate login`, one of " +
        "its nodes, unix:PATH or HOST:PORT " +
        "(default: QUORATE_SOCKET, then the current context, then this node)",
    )
    .addHelpText("after", EXIT_HELP)
    // By default, commander does not wrap a description that has fewer than 40 columns, as happens
    // next to long command names
    .configureHelp({ minWidthToWrap: 30 })
    .showHelpAfterError("(see --help)")
    .exitOverride()
    .configureOutput({
      writeOut: (text) => environment.write(text),
      writeErr: (text) => environment.writeError(text),
    });
  // Subcommands copy the output and error handling configured above, so add them afterwards
  (await commandsFor(args))(program, cli);
  let command = "";
  program.hook("preAction", (_, acting) => {
    command = pathOf(acting);
  });
  try {
    await program.parseAsync([...args], { from: "user" });
    return cli.exitCode();
  } catch (error) {
    return await explainError(error, { program: "quorate", command, cli });
  } finally {
    await cli.close();
  }
}

/**
 * Selects a CIB file instead of the cluster if `CIB_file` or `CIB_shadow` is set, as Pacemaker's
 * tools do. `--connect` overrides both variables.
 */
function connectionOf(
  args: readonly string[],
  given: CliEnvironment,
): Partial<Pick<CliEnvironment, "connect">> {
  const isSet = [given.env["CIB_file"], given.env["CIB_shadow"]].some((value) => value);
  const isNamed = args.some((arg) => arg === "--connect" || arg.startsWith("--connect="));
  if (!isSet || isNamed) return {};
  return {
    async connect() {
      const { cibFileClient, cibFileOf } = await import("@quorate/service-pacemaker-tools");
      return cibFileClient(cibFileOf(given.env) ?? "", given);
    },
  };
}

/** Returns the subcommand path, such as `cib query` for `quorate cib query`. */
function pathOf(command: Command): string {
  return command.parent === null ? "" : `${pathOf(command.parent)} ${command.name()}`.trimStart();
}
