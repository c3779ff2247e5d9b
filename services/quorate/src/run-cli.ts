/** Runs one command line and returns its exit code. All errors are caught and printed here. */
import { type CliEnvironment, createCli, explainError } from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import { toolCallOf } from "./compat/detect-crm-or-pcs-call.ts";
import { pathOf } from "./commands/help/command-tree.ts";
import { EXAMPLES } from "./commands/help/examples.ts";
import { commandsFor } from "./load-commands.ts";
import { createProgram } from "./program.ts";
import { spellNodeArguments } from "./node-arguments.ts";

/**
 * Runs one command line and returns its exit code. `args` excludes the program name. Never throws
 * and never exits the process.
 */
export async function runCli(
  args: readonly string[],
  given: CliEnvironment,
  version: string,
): Promise<number> {
  // commander's `help` command reads only one word, and `help resource move` has two
  const topic = args.slice(1);
  if (args[0] === "help" && Object.hasOwn(EXAMPLES, topic.join(" ")))
    return runCli([...topic, "--help"], given, version);
  const pcs = toolCallOf("pcs", args);
  if (pcs !== null) {
    const { runPcs } = await import("./compat/pcs/run-pcs.ts");
    return runPcs(pcs, given, (words, own) => runCli(words, own, version));
  }
  const crm = toolCallOf("crm", args);
  if (crm !== null) {
    const { translate } = await import("./compat/crm/translate.ts");
    const meant = translate(crm.args);
    if (meant === null) {
      const { runCrm } = await import("./compat/pacemaker/run-crm.ts");
      return runCrm(crm.args, given, { ...crm, version });
    }
    const { runCrmsh } = await import("./compat/crm/run-crmsh.ts");
    const place = crm.connect === undefined ? [] : ["--connect", crm.connect];
    return runCrmsh(
      meant,
      given,
      (words) => runCli([...place, ...words], given, version),
      crm.connect,
    );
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
  const program = createProgram(environment, version);
  const cli = createCli(environment, () => program.opts<{ connect?: string }>().connect);
  (await commandsFor(args))(program, cli);
  let command = "";
  program.hook("preAction", async (_, acting) => {
    command = pathOf(acting);
    await spellNodeArguments(cli, acting);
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
      const { cibFileClient } = await import("./targets/cib-file/cib-file-client.ts");
      const { cibFileOf } = await import("./targets/cib-file/shadow-file.ts");
      return cibFileClient(cibFileOf(given.env) ?? "", given);
    },
  };
}
