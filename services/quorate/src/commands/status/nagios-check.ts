/** `quorate check`: a Nagios and Icinga plugin that always prints one line on standard output. */
import { type Cli, withTimeout } from "@quorate/cli";
import { isQuorateError, reasonOf } from "@quorate/core";
import { NAGIOS, nagiosText } from "../../compat/pacemaker/mon/simple-status.ts";
import type { Command } from "commander";
import { checkStatus } from "./nagios-result.ts";

/**
 * The default timeout. It is shorter than the default timeouts of Nagios (60 s) and NRPE (10 s).
 */
const TIMEOUT_SECONDS = 9;
const SECONDS_MAX = 3_600;

/**
 * The error codes that give the Nagios state UNKNOWN. Permission, configuration and usage errors
 * say nothing about the cluster's health.
 */
const UNKNOWN: ReadonlySet<string> = new Set([
  "QUORATE_FORBIDDEN",
  "QUORATE_CONFIG_INVALID",
  "QUORATE_USAGE",
]);

const HELP =
  "\nExit codes: 0 OK, 1 WARN, 2 CRIT or no answer, 3 UNKNOWN (usage, configuration\n" +
  "or permission error). The verdict is that of `quorate health`.";

export function addCheckCommand(program: Command, cli: Cli): void {
  program
    .command("check")
    .description("print a one-line status with performance data for Nagios and Icinga")
    .option("-t, --timeout [seconds]", `how long to wait (default: ${TIMEOUT_SECONDS})`)
    // Handle usage errors here, because Nagios would misread the usual exit code 64
    .allowUnknownOption()
    .allowExcessArguments()
    .addHelpText("after", HELP)
    .action(
      cli.action((options: { readonly timeout?: string | true }, { args }: Command) =>
        check(cli, options.timeout, args),
      ),
    );
}

async function check(
  cli: Cli,
  timeout: string | true | undefined,
  others: readonly string[],
): Promise<number> {
  const seconds = timeout === undefined ? TIMEOUT_SECONDS : Number(timeout);
  if (others.length > 0) return unknown(cli, `unknown arguments: ${others.join(" ")}`);
  if (timeout === true || !(seconds > 0 && seconds <= SECONDS_MAX)) {
    return unknown(cli, `--timeout: expected seconds up to ${SECONDS_MAX}`);
  }
  try {
    const asked = cli.client().then((client) => client.status());
    const status = await withTimeout(seconds * 1_000, asked);
    if (status === null) return failed(cli, `no answer within ${seconds} s`);
    const { line, exitCode } = checkStatus(status);
    cli.print(line);
    return exitCode;
  } catch (error) {
    const why = reasonOf(error);
    return isQuorateError(error) && UNKNOWN.has(error.code) ? unknown(cli, why) : failed(cli, why);
  }
}

function failed(cli: Cli, why: string): number {
  cli.print(`CLUSTER CRIT: Connection to cluster failed: ${nagiosText(why)}`);
  return NAGIOS.critical;
}

function unknown(cli: Cli, why: string): number {
  cli.print(`CLUSTER UNKNOWN: ${nagiosText(why)}. See quorate check --help`);
  return NAGIOS.unknown;
}
