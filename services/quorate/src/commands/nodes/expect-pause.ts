/**
 * `quorate node expect-pause`: tells the cluster that a node is about to pause, for example for a
 * VM snapshot or a live migration.
 */
import { type Cli, CommandFailure, EXIT, addChangeAction, parseDuration } from "@quorate/cli";
import type { Command } from "commander";

interface Options {
  readonly for?: string;
  readonly cancel?: boolean;
}

const HELP =
  "\nFor the given duration, the node is not declared lost for being silent, unless\n" +
  "its fence device reports it off. Its resources stay where they are, so they are\n" +
  "unavailable during the pause. Repeating the command can only extend it.";

export function addExpectPauseCommand(node: Command, cli: Cli): void {
  const command = node
    .command("expect-pause <node>")
    .description("announce a snapshot or a live migration, so that the node is not fenced for it")
    .option("--for <duration>", "how long to tolerate its silence: 90s, 2min, at most 1h")
    .option("--cancel", "cancel the announcement")
    .addHelpText("after", HELP);
  addChangeAction(cli, command, (on, name: string, { for: duration, cancel = false }: Options) => {
    if (cancel === (duration !== undefined)) {
      throw new CommandFailure(EXIT.usage, "give either --for DURATION, such as 2min, or --cancel");
    }
    return duration === undefined ? cancelPause(on, name) : announcePause(on, name, duration);
  });
}

async function announcePause(cli: Cli, node: string, duration: string): Promise<number> {
  // The unit is required: a bare 2 could mean seconds or minutes
  const durationMs = parseDuration(duration);
  if (durationMs === null) {
    const expected = "a number with a unit, such as 90s or 2min";
    throw new CommandFailure(EXIT.usage, `--for: expected ${expected}, got "${duration}"`);
  }
  const { expectPause } = await import("@quorate/client");
  await expectPause(await cli.client(), { node, durationMs });
  cli.note({ node, durationMs });
  cli.printText(`${node} may pause during the next ${duration} without being fenced.`);
  cli.print(`To end that earlier: quorate node expect-pause ${node} --cancel`);
  return EXIT.ok;
}

async function cancelPause(cli: Cli, node: string): Promise<number> {
  const { cancelExpectedPause } = await import("@quorate/client");
  await cancelExpectedPause(await cli.client(), { node });
  cli.note({ node, durationMs: null });
  cli.printText(`No pause of ${node} is expected; pause-tolerance applies to it again.`);
  return EXIT.ok;
}
