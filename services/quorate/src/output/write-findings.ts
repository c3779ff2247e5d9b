/** Prints the errors and warnings of a change that has no input file to cite. */
import { type Cli, columnsOf } from "@quorate/cli";
import type { Issue } from "@quorate/core";
import { foldText, visibleLine } from "@quorate/terminal";

export function writeFindings(cli: Cli, issues: readonly Issue[]): void {
  const { environment } = cli;
  for (const { severity, message } of issues) {
    const line = visibleLine(`${severity}: ${message}`);
    environment.writeError(`${foldText(line, columnsOf(environment))}\n`);
  }
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) cli.note({ errors: errors.map(({ message }) => message) });
}
