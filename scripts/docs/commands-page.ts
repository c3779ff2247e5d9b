/**
 * Generates docs/reference/commands.md from the command's help. `npm run docs` writes the
 * page, and a test checks that it is current. scripts/package/man-pages.mjs converts it to
 * `man quorate`.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { processEnvironment } from "@quorate/cli";
import { listedCommands, pathOf } from "../../services/quorate/src/commands/help/command-tree.ts";
import { EXAMPLES } from "../../services/quorate/src/commands/help/examples.ts";
import { SUPERSEDED, TASKS } from "../../services/quorate/src/commands/help/tasks.ts";
import {
  helpTextOf,
  wholeProgram,
} from "../../services/quorate/src/commands/help/whole-program.ts";
import { PROJECT } from "./project-files.ts";

export const PAGE = "docs/reference/commands.md";

const HEAD = `# Commands

The help of every \`quorate\` command, also installed as \`man quorate\`. \`npm run docs\` generates this page.
`;

export function commandsPage(): string {
  const program = wholeProgram(processEnvironment());
  const commands = listedCommands(program).map((command) => ({
    path: pathOf(command),
    help: helpTextOf(command),
  }));
  const tasks = TASKS.flatMap(({ title, commands: names }) => [
    `## ${title}\n`,
    ...commands.filter(({ path }) => Object.hasOwn(names, path.split(" ")[0]!)).map(sectionOf),
  ]);
  const older = Object.entries({ "fence NODE": "fence node NODE", ...SUPERSEDED }).map(
    ([old, preferred]) => `- \`quorate ${old}\` is \`quorate ${preferred}\`.\n`,
  );
  return [
    HEAD,
    blockOf(helpTextOf(program)),
    ...tasks,
    "## Other spellings\n",
    `These work too, but the help does not list them.\n\n${older.join("")}`,
  ].join("\n");
}

function sectionOf({ path, help }: { readonly path: string; readonly help: string }): string {
  const pacemaker = EXAMPLES[path]?.pacemaker;
  const known = pacemaker === undefined ? "" : `\nWith Pacemaker: \`${pacemaker}\`\n`;
  // Every command has --help, so the page mentions it only once
  const text = help.replace(/^ {2}-h, --help .*\n/m, "").replace("Options:\n\n", "");
  return `### quorate ${path}\n\n${blockOf(text)}${known}`;
}

function blockOf(help: string): string {
  return `\`\`\`text\n${help}\`\`\`\n`;
}

if (import.meta.main) writeFileSync(join(PROJECT, PAGE), commandsPage());
