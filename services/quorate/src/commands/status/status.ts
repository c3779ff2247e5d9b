/** `quorate status`: prints the cluster status once, or keeps it updated on the screen. */
import { type Cli, EXIT, type OutputAs, parseDuration, withOutputAs } from "@quorate/cli";
import { printStatus, watchStatus } from "@quorate/status-view";
import { type Command, InvalidArgumentError, Option } from "commander";

const WATCH_SECONDS = 5;

interface Options {
  readonly oneShot?: boolean;
  readonly inactive?: boolean;
  readonly summary?: boolean;
  readonly full?: boolean;
  readonly watch?: number | true;
  readonly outputAs: OutputAs;
}

export function addStatusCommand(program: Command, cli: Cli): void {
  withOutputAs(
    program
      .command("status")
      .description("show the cluster status; on a terminal, keep it updated"),
  )
    .option("-1, --one-shot", "print once and exit (default if the output is not a terminal)")
    .option("-r, --inactive", "also show stopped resources")
    .addOption(
      new Option(
        "--summary",
        "show problems first, and count the resources (default on the live screen of a large cluster)",
      ).conflicts(["full", "inactive"]),
    )
    .option("--full", "list the resources, also on that screen")
    .option(
      "--watch [seconds]",
      "keep running, and redraw at every change and at this interval",
      parseSeconds,
    )
    .action(cli.action((options: Options) => showStatus(cli, options)));
}

async function showStatus(
  cli: Cli,
  { oneShot = false, inactive = false, summary = false, full = false, watch, outputAs }: Options,
): Promise<number> {
  const { environment } = cli;
  const watching =
    !oneShot && outputAs === "text" && (watch !== undefined || environment.isTerminal);
  if (watching) {
    const seconds = watch === undefined || watch === true ? WATCH_SECONDS : watch;
    await watchStatus({
      client: await cli.client(),
      environment,
      address: await cli.address(),
      inactive,
      summary: summary || (environment.isTerminal && !full && !inactive && "if large"),
      intervalMs: seconds * 1000,
    });
    return EXIT.ok;
  }
  await printStatus(cli, { inactive, summary, outputAs });
  return EXIT.ok;
}

function parseSeconds(text: string): number {
  const seconds = (parseDuration(text, { bareUnitMs: 1_000 }) ?? 0) / 1_000;
  if (!(seconds >= 0.2 && seconds <= 86_400))
    throw new InvalidArgumentError("Expected 0.2 to 86400 seconds.");
  return seconds;
}
