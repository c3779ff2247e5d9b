/**
 * The help of every command as one Markdown page, which this program prints. The package converts
 * it to `man quorate`, and the release's site shows it in place of the index of commands.
 */
import { processEnvironment } from "@quorate/cli";
import type { Command } from "commander";
import { listedCommands, pathOf } from "../../services/quorate/src/commands/help/command-tree.ts";
import { EXAMPLES } from "../../services/quorate/src/commands/help/examples.ts";
import { SUPERSEDED, TASKS } from "../../services/quorate/src/commands/help/tasks.ts";
import {
  helpTextOf,
  wholeProgram,
} from "../../services/quorate/src/commands/help/whole-program.ts";

export function commandHelpPage(): string {
  const program = wholeProgram(processEnvironment());
  return [
    "# Commands\n\nThe help of every `quorate` command, also installed as `man quorate`.\n",
    blockOf(helpTextOf(program)),
    ...commandsByTask(program).flatMap(({ title, commands }) => [
      `## ${title}\n`,
      ...commands.map(sectionOf),
    ]),
    otherSpellings(),
  ].join("\n");
}

/** Returns the listed commands and their subcommands, grouped as in `quorate --help`. */
export function commandsByTask(
  program: Command,
): readonly { readonly title: string; readonly commands: readonly Command[] }[] {
  const all = listedCommands(program);
  return TASKS.map(({ title, commands: names }) => ({
    title,
    commands: all.filter((command) => Object.hasOwn(names, pathOf(command).split(" ")[0]!)),
  }));
}

export function otherSpellings(): string {
  const lines = Object.entries({ "fence NODE": "fence node NODE", ...SUPERSEDED }).map(
    ([other, preferred]) => `- \`quorate ${other}\` is \`quorate ${preferred}\`.\n`,
  );
  const head = "## Other spellings\n\nThese work too, but the help does not list them.\n\n";
  return head + lines.join("");
}

function sectionOf(command: Command): string {
  const path = pathOf(command);
  const pacemaker = EXAMPLES[path]?.pacemaker;
  const known = pacemaker === undefined ? "" : `\nWith Pacemaker: \`${pacemaker}\`\n`;
  // Every command has --help, so the page mentions it only once
  const text = helpTextOf(command)
    .replace(/^ {2}-h, --help .*\n/m, "")
    .replace("Options:\n\n", "");
  return `### quorate ${path}\n\n${blockOf(text)}${known}`;
}

function blockOf(help: string): string {
  return `\`\`\`text\n${help}\`\`\`\n`;
}

if (import.meta.main) process.stdout.write(commandHelpPage());
