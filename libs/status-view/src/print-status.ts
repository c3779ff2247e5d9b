/**
 * Prints the status once (`quorate status -1`). Used by the CLI, and by the executor, which can
 * answer that command without starting a new process.
 */
import { type Cli, type OutputAs, columnsOf } from "@quorate/cli";
import { LOCAL_TIMES, foldText } from "@quorate/terminal";
import { hasColours, paintStatus } from "./status-colours.ts";
import { withDeviceChecks } from "./render-device-checks.ts";
import { renderStatus } from "./render-status.ts";
import { renderSummary } from "./render-summary.ts";
import { fetchView } from "./fetch-status.ts";

export interface StatusOptions {
  /** If true, inactive resources are shown too. */
  readonly inactive: boolean;
  /** If true, the text is the summary. Never the default, since scripts read this output. */
  readonly summary?: boolean;
  readonly outputAs: OutputAs;
}

export async function printStatus(
  cli: Cli,
  { inactive, summary = false, outputAs }: StatusOptions,
): Promise<void> {
  const { environment } = cli;
  const { status, moves } = await fetchView(await cli.client());
  if (outputAs === "json") {
    // Report the Quorate version of the node that answered, not the version of this CLI
    const version = status.nodes.find(({ name }) => name === status.node)?.version ?? null;
    cli.printJson({ ...withDeviceChecks(status), version, moves });
    return;
  }
  const fold = hasColours(environment.env, environment.isTerminal) ? paintStatus : foldText;
  const render = summary ? renderSummary : renderStatus;
  const text = render(status, { inactive, moves, ...LOCAL_TIMES });
  environment.write(fold(text, columnsOf(environment)));
}
