/** Prints a list under a heading, or nothing if it is empty. */
import type { Cli } from "@quorate/cli";

export function printList(cli: Cli, heading: string, lines: readonly string[]): void {
  if (lines.length > 0) cli.print(heading);
  for (const line of lines) cli.printLine(`  * ${line}`);
}
