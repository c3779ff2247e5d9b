/**
 * `quorate check`: a plug-in for Nagios and Icinga. One line on standard output, whatever happens.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Cli } from "@quorate/cli";
import { isQuorateError, reasonOf } from "@quorate/core";
import { NAGIOS, nagiosText } from "@quorate/service-pacemaker-tools";
import type { Command } from "commander";
import { checkStatus } from "./check-status.ts";

/** Nagios itself gives up after 60 s, and NRPE after 10. */
const TIMEOUT_SECONDS = 9;
const SECONDS_MAX = 3_600;

/** Who asks may not, or asks wrongly: that tells nothing of the cluster. */
const UNKNOWN: ReadonlySet<string> = new Set([
  "QUORATE_FORBIDDEN",
  "QUORATE_CONFIG_INVALID",
  "QUORATE_USAGE",
]);

const HELP = `
Exit codes: 0 OK, 1 WARN, 2 CRIT or no answer, 3 UNKNOWN: it could not be asked.
CRIT and WARN are those of \`crm_mon -s\`; a node without quorum is CRIT here.`;

export function addCheckCommand(program: Command, cli: Cli): void {
  program
    .command("check")
    .description("one line about the cluster for Nagios and Icinga, with measured values")
    .option("-t, --timeout [seconds]", `how long to wait (default: ${TIMEOUT_SECONDS})`)
    // Exit codes of other commands would mean something else to Nagios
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
  if (others.length > 0) return unknown(cli, `${others.join(" ")} is not understood`);
  if (timeout === true || !(seconds > 0 && seconds <= SECONDS_MAX)) {
    return unknown(cli, `--timeout: expected seconds up to ${SECONDS_MAX}`);
  }
  const over = new AbortController();
  try {
    const status = await Promise.race([
      cli.client().then((client) => client.status()),
      sleep(seconds * 1_000, null, { signal: over.signal }),
    ]);
    if (status === null) return failed(cli, `no answer within ${seconds} s`);
    const { line, exitCode } = checkStatus(status);
    cli.print(line);
    return exitCode;
  } catch (error) {
    const why = reasonOf(error);
    return isQuorateError(error) && UNKNOWN.has(error.code) ? unknown(cli, why) : failed(cli, why);
  } finally {
    over.abort();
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
