/** Prints the status once. Implements `quorate status -1`, both in the CLI and in the executor. */
import { type Cli, type OutputAs, columnsOf } from "@quorate/cli";
import { LOCAL_TIMES, foldText } from "@quorate/terminal";
import { hasColours, paintStatus } from "./status-colours.ts";
import { withDeviceChecks } from "./render-device-checks.ts";
import { renderStatus } from "./render-status.ts";
import { fetchView } from "./fetch-status.ts";

export interface StatusOptions {
  /** Include inactive resources. */
  readonly inactive: boolean;
  readonly outputAs: OutputAs;
}

export async function printStatus(cli: Cli, { inactive, outputAs }: StatusOptions): Promise<void> {
  const { environment } = cli;
  const { status, moves } = await fetchView(await cli.client());
  if (outputAs === "json") {
    // The version of the node that answered, not of this CLI. Nodes before 0.3.0 report none.
    const version = status.nodes.find(({ name }) => name === status.node)?.version ?? null;
    cli.printJson({ ...withDeviceChecks(status), version, moves });
    return;
  }
  const fold = hasColours(environment.env, environment.isTerminal) ? paintStatus : foldText;
  const text = renderStatus(status, { inactive, moves, ...LOCAL_TIMES });
  environment.write(fold(text, columnsOf(environment)));
}
